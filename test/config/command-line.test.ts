/** Tests which words of a command line, a script or a container are arguments of etcd. */
import { describe, expect, it } from 'vitest';
import { etcdCommand } from '../../src/config/start/command-line.ts';
import { etcdIn } from '../../src/config/start/container.ts';
import type { Placed } from '../../src/config/launch.ts';

function placed(words: readonly string[]): Placed[] {
  return words.map((text) => ({ text, file: 'a.yaml', line: 10 }));
}

function textsAfter(words: readonly string[], variables: Readonly<Record<string, string>> = {}): string[] | null {
  const around = Object.entries(variables).map(([name, text]) => ({ name, text, file: '', line: null }));
  return etcdCommand(placed(words), around)?.args.map(({ text }) => text) ?? null;
}

describe('a command line', () => {
  it.each([
    ['etcd --name a'],
    ['/usr/local/bin/etcd --name a'],
    ['exec -a x etcd --name a'],
    ['env -u B ETCD_DATA_DIR=/d etcd --name a'],
    ['sudo -u etcd nice -n -19 ionice -c2 -n0 etcd --name a'],
    ['tini -- etcd --name a'],
    ['dumb-init etcd --name a'],
    ['gosu etcd etcd --name a'],
    ['setpriv --reuid etcd --clear-groups /opt/etcd --name a'],
    ['timeout -s TERM 60 etcd --name a'],
    ['daemon --name etcd --delay 10 -- etcd --name a'],
    ['taskset -c 0,1 etcd --name a'],
    ['/docker-entrypoint.sh etcd --name a'],
  ])('such as "%s" is recognized as starting etcd with --name a', (line) => {
    expect(textsAfter(line.split(' '))).toEqual(['--name', 'a']);
  });

  it.each([
    ['etcdctl --name etcd'],
    ['etcd-backup --name a'],
    ['patroni --name etcd'],
    ['etcd --version'],
    ['sudo -u etcd etcdctl get a'],
    ['chown -R etcd /var/lib/etcd'],
    ['sh /start-etcd.sh'],
  ])('such as "%s" is not mistaken for starting etcd', (line) => {
    expect(textsAfter(line.split(' '))).toBeNull();
  });
});

describe('a shell script', () => {
  const script = (text: string, ...parameters: readonly string[]): string[] | null =>
    textsAfter(['/bin/bash', '-o', 'pipefail', '-ec', text, ...parameters], { PORT: '2379' });

  it.each([
    { text: 'set -x; exec etcd --name=a && echo etcd --no', args: ['--name=a'] },
    { text: 'etcd --name=a >/dev/null 2>&1 | tee log', args: ['--name=a'] },
    { text: 'etcd --name=a \\\n  --pre-vote # --no\necho', args: ['--name=a', '--pre-vote'] },
    {
      text: 'U="http://0:$PORT"\nexec etcd --listen-client-urls "$U"',
      args: ['--listen-client-urls', 'http://0:2379'],
    },
    {
      text: 'N=$(hostname)\netcd --name ${N} --data-dir "/d/$(id -u)"',
      args: ['--name', '${N}', '--data-dir', '/d/$(id -u)'],
    },
    { text: 'etcd --name ${NAME:-a} --data-dir=${PORT:+/d}', args: ['--name', 'a', '--data-dir=/d'] },
    { text: 'ARGS="--name a"; etcd $ARGS', args: ['--name', 'a'] },
    { text: 'P=; for i in 1 2; do P="$P,n$i"; done; etcd --initial-cluster=$P', args: ['--initial-cluster=$P'] },
    {
      text: 'S=new; if [ -d /d ]; then S=existing; fi; etcd --initial-cluster-state $S',
      args: ['--initial-cluster-state', '$S'],
    },
    { text: 'cat >f <<EOF\netcd --no\nEOF\netcd --config-file f', args: ['--config-file', 'f'] },
    { text: 'start() {\n  etcd --name=a "$@"\n}\nstart', args: ['--name=a'] },
    { text: 'etcd --name=first & sleep 1; kill $!; exec etcd --name=second', args: ['--name=second'] },
    { text: 'mkdir -p /var/lib/etcd; until etcdctl endpoint health; do sleep 1; done', args: null },
  ])('with the text $text is found to pass etcd the arguments $args', ({ text, args }) => {
    expect(script(text)).toEqual(args);
  });

  it('has its positional parameters expanded', () => {
    expect(script('exec etcd "$@"', 'sh', '--name', 'a b')).toEqual(['--name', 'a b']);
    expect(script('f() { echo $1; etcd --name=$1; }; f b', 'sh', 'a')).toEqual(['--name=$1']);
    expect(script('exec etcd --name=$2 --cors=$3', 'sh', 'a', 'b')).toEqual(['--name=b', '--cors=$3']);
    expect(script('exec "$@"', 'sh', 'etcd', '--name=a')).toEqual(['--name=a']);
  });

  it('passes exported and inline variables to etcd', () => {
    const text = 'export ETCD_NAME=a\nETCD_DATA_DIR=/no\nETCD_LOG_LEVEL=warn exec env ETCD_CORS=b etcd';
    const found = etcdCommand(placed(['sh', '-c', text]), []);
    expect(found?.variables.map(({ name, text: value, line }) => [name, value, line])).toEqual([
      ['ETCD_NAME', 'a', 10],
      ['ETCD_LOG_LEVEL', 'warn', 12],
      ['ETCD_CORS', 'b', 12],
    ]);
  });
});

describe('a container', () => {
  it.each([
    { image: 'quay.io/coreos/etcd:v3.5.21', version: 'v3.5.21' },
    { image: 'registry.k8s.io/etcd:3.5.21-0@sha256:0123', version: '3.5.21-0' },
    { image: 'localhost:5000/k8s/etcd-amd64', version: null },
    { image: 'rancher/mirrored-coreos-etcd:latest', version: 'latest' },
    { image: 'bitnamilegacy/etcd:3.6', version: '3.6' },
  ])('with the image $image starts etcd when its command consists only of flags', ({ image, version }) => {
    const found = etcdIn({ image, entrypoint: null, command: placed(['--name=a']), variables: [], volumes: [] });
    expect(found?.args.map(({ text }) => text)).toEqual(['--name=a']);
    expect(found?.version).toBe(version);
  });

  it.each([['quay.io/coreos/etcd-operator:v0.9'], ['etcdkeeper:1'], ['postgres:17'], ['k8s/etcd-backup']])(
    'with the image %s does not start etcd',
    (image) => {
      expect(etcdIn({ image, entrypoint: null, command: null, variables: [], volumes: [] })).toBeNull();
    },
  );

  it('does not start etcd if "etcd" is only an argument of another program', () => {
    const command = placed(['etcd', '--watch']);
    expect(etcdIn({ image: 'confd', entrypoint: null, command, variables: [], volumes: [] })).toBeNull();
  });

  it("with Bitnami's image gets the addresses that the image sets by default", () => {
    const command = placed(['/opt/bitnami/scripts/etcd/run.sh', '--name=a']);
    const found = etcdIn({ image: 'docker.io/bitnami/etcd', entrypoint: null, command, variables: [], volumes: [] });
    expect(found?.args.map(({ text }) => text)).toEqual(['--name=a']);
    expect(found?.added).toMatchObject({ 'advertise-client-urls': 'http://127.0.0.1:2379' });
  });
});
