/** The cluster of an incident, with its network, its name server and its clients. It is built inside new namespaces, and ends with them. */
import { createSocket } from 'node:dgram';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Auth, Cluster, KV, Maintenance } from '../../src/api/methods.ts';
import { utf8 } from '../../src/base/bytes.ts';
import { nowMs, sleep } from '../../src/base/clock.ts';
import { createRandom, type Random } from '../../src/base/random.ts';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { defaultTls } from '../../src/client/tls.ts';
import { type KeyPair, type LeafOptions, TestCa } from '../tools/certificates.ts';
import { etcd34, etcd35, etcd36, etcd37, type Release } from '../tools/releases.ts';
import type { Incident } from './draw.ts';
import { namings } from './namings.ts';
import type { Undo } from './fault.ts';
import { Member, subnet, top } from './member.ts';
import { run } from './tools.ts';

export const releases = { '3.4': etcd34, '3.5': etcd35, '3.6': etcd36, '3.7': etcd37 };
const root = { name: 'root', password: 'incident' };
/** The keys that are there before any fault. */
export const planted = { prefix: '/planted/', count: 150, value: 'planted-value'.padEnd(500, '.') };
/** Four a second, for longer than any incident takes. */
const repeatsMax = 3_600;

export class Scene {
  readonly incident: Incident;
  readonly release: Release;
  readonly random: Random;
  readonly members: readonly Member[];
  /** The keys whose puts were acknowledged. */
  readonly acknowledged = new Set<string>();
  readonly #ca: TestCa;
  readonly #own: KeyPair;
  #hasUsers = false;

  static async build(incident: Incident): Promise<Scene> {
    run('mount', '-t', 'tmpfs', 'run', '/run');
    mkdirSync(top);
    run(
      'sh',
      '-c',
      `ip link set lo up && ip link add name lan up type bridge && ip address add ${subnet}.1/24 dev lan`,
    );
    run('ip', 'link', 'set', 'lan', 'address', '02:00:00:00:00:01'); // else it changes with each new host
    const ca = await TestCa.create('etcd-ca', { validFromDays: -400, validToDays: 3_000 });
    const scene = new Scene(incident, ca, await ca.issue({ commonName: 'root', validToDays: 365 }));
    await scene.#open();
    return scene;
  }

  private constructor(incident: Incident, ca: TestCa, own: KeyPair) {
    this.incident = incident;
    this.release = releases[incident.release];
    this.random = createRandom(incident.seed);
    this.members = Array.from({ length: incident.size }, (_, i) => this.newHost(i + 1));
    this.#ca = ca;
    this.#own = own;
  }

  newHost(number: number): Member {
    return new Member(number, namings[this.incident.naming](number), this.incident.dns);
  }

  async #open(): Promise<void> {
    const files = { 'ca.crt': this.#ca.certPem, 'client.crt': this.#own.certPem, 'client.key': this.#own.keyPem };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(top, name), text);
    this.#serveNames();
    for (const member of this.members) await this.configure(member, this.members);
    for (const member of this.members) member.start();
    await until(() => this.put('/first'));
    for (const member of this.members)
      member.id = (
        await until(() => this.ask([member], (c) => c.unary(Maintenance.Status, {})))
      ).header!.member_id.toString(16);
    await this.ask(this.members, async (client) => {
      for (let i = 0; i < planted.count; i++) await this.put(`${planted.prefix}${i}`, planted.value, client);
      if (!this.incident.users) return;
      await client.unary(Auth.UserAdd, root);
      await client.unary(Auth.RoleAdd, { name: 'root' });
      await client.unary(Auth.UserGrantRole, { user: 'root', role: 'root' });
      await client.unary(Auth.AuthEnable, {});
      this.#hasUsers = true;
    });
    for (const member of this.incident.loaded ? this.members : [])
      this.repeat(member, (client, count) => this.put(`/load/${member.name}/${count}`, 'x', client));
  }

  /** Gives it the flags of a member of `cluster`. */
  async configure(member: Member, cluster: readonly Member[]): Promise<void> {
    const { tls, users } = this.incident;
    const url = (host: string, port: number): string => `${tls ? 'https' : 'http'}://${host}:${port}`;
    const trust = { 'trusted-ca-file': join(top, 'ca.crt'), 'peer-trusted-ca-file': join(top, 'ca.crt') };
    const secured = { ...trust, 'client-cert-auth': 'true', 'peer-client-cert-auth': 'true' };
    const flags = {
      name: member.name,
      'data-dir': member.dataDirectory,
      'listen-client-urls': `${url(member.address, 2379)},${url('127.0.0.1', 2379)}`,
      'advertise-client-urls': url(member.host, 2379),
      'listen-peer-urls': url(member.address, 2380),
      'initial-advertise-peer-urls': url(member.host, 2380),
      'initial-cluster': cluster.map(({ name, host }) => `${name}=${url(host, 2380)}`).join(),
      'snapshot-count': '100', // so that there are snapshots, as in a cluster that has run for a day
      ...(users && { 'bcrypt-cost': '4' }),
      ...(tls && { ...secured, ...member.certificateFlags(await this.certificate(member)) }),
    };
    member.way = { program: this.release.etcd, flags };
  }

  certificate({ name, host, address }: Member, options: LeafOptions = {}, ca = this.#ca): Promise<KeyPair> {
    const names = { dnsNames: host === address ? [] : [host], ipAddresses: [address, '127.0.0.1'] };
    return ca.issue({ commonName: name, ...names, validToDays: 365, ...options });
  }

  /** Hosts are known by /etc/hosts. The name server knows no others. */
  #serveNames(): void {
    this.publish(this.members);
    writeFileSync(join(top, 'resolv.conf'), `nameserver ${subnet}.1\n`);
    for (const file of ['hosts', 'resolv.conf']) run('mount', '--bind', join(top, file), `/etc/${file}`);
    const server = createSocket('udp4', (query, { port, address }) => {
      query.writeUInt16BE(0x8183, 2); // RFC 1035, 4.1.1: an answer, with recursion, and "no such name"
      server.send(query, port, address);
    });
    server.bind(53, `${subnet}.1`);
  }

  publish(hosts: readonly Pick<Member, 'address' | 'host'>[]): void {
    const lines = ['127.0.0.1 localhost', ...hosts.map(({ address, host }) => `${address} ${host}`)];
    writeFileSync(join(top, 'hosts'), `${lines.join('\n')}\n`);
  }

  /** The flags with which `bench` gets in. */
  get access(): readonly string[] {
    const files = { cacert: 'ca.crt', cert: 'client.crt', key: 'client.key' };
    return [
      `--endpoints=${this.members.map(({ clientUrl }) => clientUrl).join()}`,
      ...(this.incident.tls ? Object.entries(files).map(([flag, file]) => `--${flag}=${join(top, file)}`) : []),
    ];
  }

  /** The variables with which `bench` and etcdctl log in. */
  get login(): Record<string, string> {
    return this.#hasUsers ? { ETCDCTL_USER: root.name, ETCDCTL_PASSWORD: root.password } : {};
  }

  client(members: readonly Member[], timeoutMs = 5_000): Client {
    const tls = this.incident.tls ? { ...defaultTls, caPem: this.#ca.certPem, ...this.#own } : null;
    return new Client({
      endpoints: members.map(({ clientUrl }) => parseEndpoint(clientUrl)),
      channel: { ...defaultChannelSettings, transport: 'wire', tls, connectTimeoutMs: 2_000 },
      user: this.#hasUsers ? root : null,
      timeoutMs,
    });
  }

  async ask<T>(members: readonly Member[], use: (client: Client) => Promise<T>, timeoutMs?: number): Promise<T> {
    const client = this.client(members, timeoutMs);
    try {
      return await use(client);
    } finally {
      void client.close();
    }
  }

  async put(key: string, value = 'x', client?: Client): Promise<number> {
    if (client === undefined) return this.ask(this.members, (own) => this.put(key, value, own));
    const { header } = await client.unary(KV.Put, { key: utf8(key), value: utf8(value) });
    this.acknowledged.add(key);
    return header!.revision;
  }

  /** A client of this member calls again and again, whatever comes of it. */
  repeat(member: Member, call: (client: Client, count: number) => Promise<unknown>): Undo {
    const client = this.client([member], 8_000);
    const end = new AbortController();
    void (async () => {
      for (let count = 0; count < repeatsMax && !end.signal.aborted; count++) {
        call(client, count).catch(() => {});
        await sleep(250);
      }
    })();
    return () => end.abort();
  }

  others(...members: readonly Member[]): readonly Member[] {
    return this.members.filter((member) => !members.includes(member));
  }

  /** Cuts all links between the two sides; clients still reach everybody. */
  cut(one: readonly Member[], other: readonly Member[]): Undo {
    const deafen = (members: readonly Member[], to: readonly Member[]): readonly Undo[] =>
      members.map((member) => member.filter(`ip saddr ${addressesOf(to)} drop`));
    return allOf(...deafen(one, other), ...deafen(other, one));
  }

  /** etcd refuses a change until all have been connected for 5 s. */
  async remove(member: Member): Promise<void> {
    await until(() =>
      this.ask(this.others(member), async (client) => {
        const { members } = await client.unary(Cluster.MemberList, {});
        const listed = members.find(({ peerURLs }) => peerURLs.includes(member.peerUrl));
        if (listed !== undefined) await client.unary(Cluster.MemberRemove, { ID: listed.ID });
      }),
    );
  }

  async add(member: Member, isLearner = false): Promise<void> {
    const request = { peerURLs: [member.peerUrl], isLearner };
    await until(() =>
      this.ask(this.others(member), async (client) => {
        const { members } = await client.unary(Cluster.MemberList, {});
        const listed = members.find(({ peerURLs }) => peerURLs.includes(member.peerUrl));
        member.id = (listed ?? (await client.unary(Cluster.MemberAdd, request)).member!).ID.toString(16);
      }),
    );
  }

  /** As etcd's manual says. */
  async replace(member: Member): Promise<void> {
    await member.stop('SIGKILL');
    await this.remove(member);
    member.wipe();
    await this.add(member);
    member.start({ flags: { 'initial-cluster-state': 'existing' } });
  }

  /** Changes the data of a member while it is down, and starts it. One that has run on them cannot go back, and is replaced. */
  async spoil(member: Member, change: () => unknown, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<Undo> {
    await member.stop(signal);
    const putBack = member.save();
    await change();
    member.isSpoiled = true;
    member.start();
    return async () => {
      if (this.members.length > 1 && member.process !== 'ended') return this.replace(member);
      await member.stop('SIGKILL');
      putBack(member);
      member.start();
    };
  }
}

/** A set, as nftables writes it. */
export function addressesOf(members: readonly Member[]): string {
  return `{ ${members.map(({ address }) => address).join(', ')} }`;
}

export function allOf(...undos: readonly Undo[]): Undo {
  return async () => {
    for (const undo of undos) await undo();
  };
}

/** Tries again until it does not throw, for half a minute. */
export async function until<T>(attempt: () => T | Promise<T>): Promise<T> {
  for (const endMs = nowMs() + 30_000; ; await sleep(300)) {
    try {
      return await attempt();
    } catch (thrown) {
      if (nowMs() > endMs) throw thrown;
    }
  }
}
