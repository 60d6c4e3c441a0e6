/**
 * Tests the prediction of whether etcd starts with a given configuration. test/peers/checks/start-faults.test.ts checks
 * the remaining cases against real etcd binaries.
 */
import { describe, expect, it } from 'vitest';
import type { Launch } from '../../../src/config/launch.ts';
import { settingsOf } from '../../../src/collect/settings.ts';
import { type StartFault, startFaults } from '../../../src/checks/config/start-faults.ts';

interface Given {
  readonly words?: string;
  readonly variables?: Readonly<Record<string, string>>;
  readonly yaml?: string;
  readonly version?: string;
  readonly partOf?: string;
}

function faultsOf({ words = '', variables = {}, yaml, version, partOf }: Given): readonly StartFault[] {
  const place = { file: 'etcd', line: 1 };
  const launch: Launch = {
    ...{ format: 'a unit', what: null, file: 'etcd', added: {}, ofKubernetes: false, unread: [], dropped: [] },
    args: words.split(' ').flatMap((text) => (text === '' ? [] : [{ text, ...place }])),
    variables: Object.entries(variables).map(([name, text]) => ({ name, text, ...place })),
    configFile: yaml === undefined ? null : { text: yaml, ...place },
    version: version ?? null,
    partOf: partOf ?? null,
  };
  return startFaults(settingsOf(launch));
}

const all = ['3.4', '3.5', '3.6', '3.7'];

describe('the check predicts that etcd does not start', () => {
  it.each([
    // A backslash too many in a unit: the next line belongs to the command.
    {
      what: 'a systemd directive that an extra backslash joins to the command',
      words: '--name=a --client-cert-auth Restart=on-failure',
      at: 'Restart=on-failure',
      message: /is not a valid flag/,
    },
    { what: 'a stray word after the flags', words: '--name=a new', at: 'new', message: /is not a valid flag/ },
    // After a hardening of TLS: etcd starts, cannot serve, and ends.
    {
      what: '--cipher-suites that lack the cipher that HTTP/2 requires',
      words: '--cert-file=a --key-file=b --cipher-suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
      at: '--cipher-suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
      message: /missing an HTTP\/2-required AES_128_GCM_SHA256 cipher/,
    },
    // Listening at the name of a machine.
    {
      what: 'a hostname in --listen-peer-urls',
      words: '--listen-peer-urls http://one.example.com:2380',
      at: '--listen-peer-urls=http://one.example.com:2380',
      message: /expected IP in URL for binding/,
    },
    {
      what: 'ETCD_LISTEN_CLIENT_URLS but no advertised client URL',
      variables: { ETCD_LISTEN_CLIENT_URLS: 'http://localhost:4001' },
      at: 'ETCD_LISTEN_CLIENT_URLS=http://localhost:4001',
      message: /--advertise-client-urls is required/,
    },
    {
      what: 'an unquoted number for auto-compaction-retention in the YAML file',
      yaml: 'auto-compaction-retention: 1',
      at: 'auto-compaction-retention: 1',
      message: /cannot unmarshal number/,
    },
    // Certificates have to stand below client-transport-security.
    {
      what: 'an https client URL whose cert-file is outside client-transport-security',
      yaml: 'listen-client-urls: https://[::1]:1\nadvertise-client-urls: https://[::1]:1\ncert-file: a\nkey-file: b',
      at: 'listen-client-urls: https://[::1]:1',
      message: /must be provided for client url/,
    },
    {
      what: 'the same URL in --listen-client-urls and --listen-client-http-urls',
      words:
        '--listen-client-urls=http://10.0.0.1:1,http://127.0.0.1:1 --advertise-client-urls=http://10.0.0.1:1 --listen-client-http-urls=http://10.0.0.1:1',
      at: '--listen-client-http-urls=http://10.0.0.1:1',
      message: /cannot bind both .* on the same url http:\/\/10.0.0.1:1$/,
    },
    {
      what: 'an election timeout of 60 s',
      words: '--election-timeout=60000',
      at: '--election-timeout=60000',
      message: /is too long/,
    },
    {
      what: 'the misspelled flag --snapshot-cuont',
      words: '--snapshot-cuont=1',
      at: '--snapshot-cuont',
      message: /provided but not defined/,
    },
  ])('with $what', ({ at, message, ...given }) => {
    const faults = faultsOf(given);
    expect(faults).toMatchObject([{ at: { text: at, file: 'etcd', line: 1 }, releases: all }]);
    expect(faults[0]!.message).toMatch(message);
  });

  it('in only those versions that reject the setting', () => {
    const releasesOf = (given: Given): unknown => faultsOf(given).map(({ releases }) => releases);
    expect(releasesOf({ words: '--enable-v2=false' })).toEqual([['3.6', '3.7']]);
    expect(releasesOf({ yaml: 'auto-compaction-retention: 1h' })).toEqual([['3.4', '3.5']]);
    // The flag tells that it is 3.6 at least.
    expect(releasesOf({ words: '--max-learners=2' })).toEqual([]);
    expect(releasesOf({ words: '--max-learners=2 --enable-v2' })).toEqual([['3.6', '3.7']]);
  });

  it.each([
    [
      '--experimental-warning-apply-duration=1s --warning-apply-duration=1s',
      /please use --warning-apply-duration only/,
    ],
    ['--experimental-initial-corrupt-check --feature-gates=InitialCorruptCheck=true', /cannot specify both flags/],
    ['--compact-hash-check-time=0s', /must be >0/],
    ['--max-learners=-1', /too many learner members/],
    ['--auth-token=jwt,pub-key=/k', /invalid auth options/],
    ['--enable-distributed-tracing --distributed-tracing-sampling-rate=1000001', /must be less than 1000000/],
  ])('in version 3.6 with %s', (words, message) => {
    const [fault, ...others] = faultsOf({ words, version: '3.6.4' });
    expect(others).toEqual([]);
    expect(fault?.message).toMatch(message);
  });

  it.each(['3.5.31', '3.6.12'])(
    'in version %s with a --v2-deprecation value that the next patch version introduces',
    (version) => {
      const words = '--v2-deprecation=write-only-skip-check';
      expect(faultsOf({ words, version })).toHaveLength(1);
      const next = version.replace(/\d+$/, (patch) => String(Number(patch) + 1));
      expect(faultsOf({ words, version: next })).toEqual([]);
    },
  );

  it('with a flag of a later version', () => {
    const words = '--next-cluster-version-compatible';
    expect(faultsOf({ words, version: 'v3.4.30' })).toHaveLength(1);
    expect(faultsOf({ words, version: 'v3.4.31' })).toEqual([]);
  });

  it('as a new member if its name is missing from --initial-cluster', () => {
    const faults = faultsOf({ words: '--name=a --initial-cluster=b=http://10.0.0.5:2380' });
    expect(faults).toMatchObject([{ isOfFirstStart: true, names: ['initial-cluster', 'name'] }]);
  });
});

describe('the check predicts no startup failure', () => {
  it.each<[string, Given]>([
    ['a negative --quota-backend-bytes', { words: '--quota-backend-bytes -1' }],
    ['a misspelled key in the YAML file', { yaml: 'listen-client-urls: http://10.0.0.5:2379\nnmae: a' }],
    ['an unknown ETCD_ variable and an empty one', { variables: { ETCD_IMAGE: 'a', ETCD_NAME: '' } }],
    // What something else fills in, or sets.
    [
      'a member name that Kubernetes fills in from a variable',
      { words: '--name=$(POD_NAME) --initial-cluster=a=http://10.0.0.5:2380' },
    ],
    [
      'an election timeout that Kubernetes fills in from a variable',
      { words: '--election-timeout=$(ELECTION) --heartbeat-interval=500' },
    ],
    [
      'no advertised client URL, if $ETCD_OPTS may add one',
      { words: '--listen-client-urls=http://10.0.0.5:2379 $ETCD_OPTS' },
    ],
    ['a flag whose name is a variable', { words: '--$(FLAG)=1' }],
    [
      'an https listen URL in an environment file, whose unit may set the rest',
      { variables: { ETCD_LISTEN_CLIENT_URLS: 'https://10.0.0.5:2379' }, partOf: 'the unit that reads this file' },
    ],
    // Host names may be the same machine.
    [
      'a hostname in --initial-cluster that may resolve to the advertised peer address',
      { words: '--name=a --initial-cluster=a=http://a.lan:2380 --initial-advertise-peer-urls=http://10.0.0.5:2380' },
    ],
  ])('with %s', (_, given) => {
    expect(faultsOf(given)).toEqual([]);
  });

  it('unless a known value is invalid, even in a partial configuration', () => {
    const given = { variables: { ETCD_ELECTION_TIMEOUT: '10s' }, partOf: 'the unit that reads this file' };
    expect(faultsOf(given)).toMatchObject([{ names: ['election-timeout'], releases: all }]);
  });
});
