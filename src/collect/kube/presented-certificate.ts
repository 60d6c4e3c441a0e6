/**
 * Reads the certificate of a TLS port without completing the handshake. etcd would log a completed one as "client didn't provide a
 * certificate", which a later check could mistake for a misconfigured client. An abandoned one is logged as EOF, like a TCP probe.
 */
import type { X509Certificate } from 'node:crypto';
import { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { connect, type TLSSocket } from 'node:tls';
import { type Address, type Dial, withSocket } from '../../client/dial.ts';

export function presentedCertificate(address: Address, dial: Dial, timeoutMs: number): Promise<X509Certificate> {
  return withSocket(address, { dial, tls: null, timeoutMs }, async (socket, signal) => {
    let client: TLSSocket | undefined = undefined;
    let certificate: X509Certificate | undefined;
    const relay = new Duplex({
      read() {},
      write(chunk: Buffer, _encoding, done) {
        certificate ??= client?.getPeerX509Certificate();
        if (certificate === undefined) socket.write(chunk);
        else socket.end();
        done();
      },
    });
    socket.on('data', (chunk) => relay.push(chunk));
    client = connect({ socket: relay, rejectUnauthorized: false, ALPNProtocols: ['h2', 'http/1.1'] });
    client.on('error', () => socket.end());
    await finished(socket, { readable: false, signal }).finally(() => client.destroy());
    if (certificate === undefined) throw new Error('the TLS handshake failed');
    return certificate;
  });
}
