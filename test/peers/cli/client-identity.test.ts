/** Which private keys `--endpoints local` and `--ssh` read. Each test has a host of its own, made of namespaces. */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { benchFunction } from '../../tools/bench.ts';
import { etcd37 } from '../../tools/releases.ts';
import { Sshd } from '../sshd.ts';

const sshd = new Sshd();
sshd.alias('direct');
sshd.alias('sudoer', {
  server: ['ForceCommand exec setpriv --reuid 65534 --regid 65534 --clear-groups sh -c "$SSH_ORIGINAL_COMMAND"'],
});
afterAll(() => rmSync(sshd.directory, { recursive: true }));

/** The output of `script` next to a running etcd, followed by the keys that were read, according to their access times. */
async function onHost(script: string, url = 'https://127.0.0.1:2379'): Promise<string> {
  const all = `
    set -e
    ip link set lo up; hostname localhost
    mount -t tmpfs -o strictatime tmpfs /mnt; cd /mnt; mkdir pki own
    mount -t tmpfs -o mode=755 tmpfs /etc/sudoers.d
    sudoers() { printf 'Defaults iolog_dir=/mnt/io,!syslog,%s\\nnobody ALL=NOPASSWD:%s ALL\\n' "$1" "$2" >/etc/sudoers.d/test; }
    issue() { at=$1; shift; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 99 -subj /CN=$(basename $at) -keyout $at.key -out $at.crt "$@" 2>/dev/null; }
    issue pki/ca
    for name in pki/root pki/server own/me; do
      issue $name -CA pki/ca.crt -CAkey pki/ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
    done
    ${etcd37.etcd} --data-dir /mnt/data --listen-client-urls ${url} --advertise-client-urls ${url.replace('localhost', '127.0.0.1')} \
      ${url.startsWith('https') ? '--trusted-ca-file /mnt/pki/ca.crt --cert-file /mnt/pki/server.crt --key-file /mnt/pki/server.key' : ''} >log 2>&1 &
    until grep -qs 'serving client traffic' log; do sleep 0.1; done
    touch -a -d 2001-01-01 */*.key
    ${benchFunction}
    set +e; exec 2>&1
    ${script}
    echo read: $(find own pki -name '*.key' -atime -1 ! -name server.key)`;
  const words = ['--mount', '--net', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc', 'sh', '-c', all];
  const { stdout } = await promisify(execFile)('unshare', words, {
    env: { ...process.env, PATH: sshd.path, BENCH_TEST_PAUSE_MS: '100' },
    timeout: 120_000,
  });
  return stdout.replace(/\s+/g, ' ').trim();
}

const commands = ['check --endpoints local', 'check --ssh direct', 'ctl --endpoints local member list'];
const connected = /default leads|started, default/;

it.each(commands)("bench %s does not read the CA's key", async (command) => {
  const output = await onHost(`bench ${command}`);
  expect(output).toMatch(connected);
  expect(output).toMatch(/read: pki\/root.key$/);
});

it.each(
  commands.flatMap((command) => [
    `ETCDCTL_CERT=own/me.crt ETCDCTL_KEY=own/me.key bench ${command}`,
    `bench ${command} --cert own/me.crt --key=own/me.key`,
  ]),
)('%s reads only the client key that it was given', async (line) => {
  const output = await onHost(line);
  expect(output).toMatch(connected);
  expect(output).toMatch(/read: own\/me.key$/);
});

it('the check skips a client URL whose hostname is not in the certificate', async () => {
  expect(await onHost('bench check --endpoints local', 'https://localhost:2379')).toMatch(connected);
});

it.each(['log_output', 'use_pty LOG_OUTPUT:'])(
  'bench check --ssh leaks no private key into the I/O log of sudo with the sudoers options "%s"',
  async (policy) => {
    // The log also has the command line of this script, so the pattern must not match itself.
    const decoded = `zcat -f io/*/*/*/stdout | while read -r id data rest; do echo $data | base64 -d 2>/dev/null; done`;
    const output = await onHost(`
    sudoers ${policy}; bench check --ssh sudoer; echo "exit $?"
    ${decoded} | grep -aoE 'PRIVATE[ ]KEY|--key-file' | sort -u | xargs echo logged:`);
    expect(output).toMatch(/logged: --key-file read:$/);
    expect(output).toMatch(/log_output.* exit 2 /);
  },
);

it.each([
  ['use_pty,log_input', 'https'],
  ['log_output', 'http'],
])('bench check --ssh works through sudo with the sudoers options "%s" if etcd uses %s', async (policy, scheme) => {
  expect(await onHost(`sudoers ${policy}; bench check --ssh sudoer`, `${scheme}://127.0.0.1:2379`)).toMatch(connected);
});
