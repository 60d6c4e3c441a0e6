/** The suites that test/hosts/suite.test.ts has saved. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readSuite } from '../../src/bench/result/saved-suite.ts';
import type { SuiteResult } from '../../src/bench/result/suite.ts';
import { purchaseOf } from '../../src/checks/suite/purchase.ts';
import { judgeStep } from '../../src/checks/suite/step-criteria.ts';
import type { Requirements } from '../../src/checks/verdict.ts';

/** Unpacks it below `root`. */
export function openSavedSuite(root: string, name: string, edit = (json: string) => json) {
  const json = gunzipSync(readFileSync(`test/golden/suites/${name}.json.gz`)).toString();
  for (const [file, content] of Object.entries(JSON.parse(edit(json)) as object)) {
    mkdirSync(dirname(join(root, name, file)), { recursive: true });
    writeFileSync(join(root, name, file), JSON.stringify(content));
  }
  return readSuite(join(root, name));
}

/** The saved suites are quick ones, which size nothing. These are the values of a full suite for 100 nodes. */
export const requirements = {
  members: [],
  recommended: {
    ...{ cores: 1, memoryBytes: 2 ** 29, databaseBytes: 2 ** 31, fsyncMs: 10 },
    ...{ writeIops: 1_200, diskBytesPerSec: 23e6, networkBytesPerSec: 21e6 },
  },
};

export function purchaseFor(suite: SuiteResult, changes: Partial<Requirements['recommended']> = {}) {
  const recommended = { ...requirements.recommended, ...changes };
  return purchaseOf(suite, judgeStep('load', suite.runs.get('load')!), { ...requirements, recommended });
}
