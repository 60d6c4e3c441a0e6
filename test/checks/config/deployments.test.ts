import { describe, expect, it } from 'vitest';
import { troublesOf } from '../../../src/report/answer-words.ts';
import { launchesOf } from '../../config/launches.ts';
import { verdictOn } from '../config-cases.ts';
import { brokenDeployments, correctDeployments } from './deployment-cases.ts';

describe('the configuration check of a deployment', () => {
  it.each(Object.entries(correctDeployments))(
    'reports at most open ports and missing auto-compaction for the correct sample file %s',
    async (path, text) => {
      const ids = troublesOf(await verdictOn(text, path)).map(({ id }) => id);
      expect(ids.filter((id) => id !== 'open-ports' && id !== 'auto-compaction')).toEqual([]);
    },
  );

  it.each(brokenDeployments)(
    'lists the planted mistake as its first finding, for the sample file and mistake $what',
    async ({ text, path, first: [status, id, word] }) => {
      const [first] = troublesOf(await verdictOn(text, path));
      expect(first).toMatchObject({ status, id, evidence: expect.stringContaining(word) as string });
    },
  );

  it('is inconclusive if all settings are template placeholders', async () => {
    const { verdict } = await verdictOn('ETCD_NAME={{ name }}\nETCD_DATA_DIR={{ directory }}\n', 'etcd.env.j2');
    expect(verdict).toBe('INCONCLUSIVE');
  });

  it.each([
    ['etcd.service', '[Service]\nEnvironmentFile=/missing.env\nExecStart=/usr/bin/etcd $ARGS\n'],
    ['etcd.env.j2', 'ETCD_NAME={{ name }}\n'],
  ])('is inconclusive, and passes no check, if every setting in %s is an unresolved variable', async (path, text) => {
    const { verdict, findings } = await verdictOn(text, path);
    expect([verdict, findings.filter(({ status }) => status === 'pass').length]).toEqual(['INCONCLUSIVE', 0]);
  });

  it('keeps the command of a health check out of the evidence', async () => {
    const text = correctDeployments['milvus.yaml'].replace('etcdctl,', "etcdctl, '--user=root:hunter2',");
    expect(JSON.stringify(await launchesOf('compose.yaml', text))).not.toContain('hunter2');
  });
});
