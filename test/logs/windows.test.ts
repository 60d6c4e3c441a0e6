/** Real logs are rotated, and come from only some members. test/peers/checks/log-windows.test.ts made these recordings. */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { falseClaims, type Recording } from '../tools/log-windows.ts';

it.each(['3.4', '3.5', '3.7'])('no healthy window of etcd %s warns, and no outage is overstated', (version) => {
  const recording = JSON.parse(
    brotliDecompressSync(readFileSync(`test/logs/recorded/windows-${version}.json.br`)).toString(),
  ) as Recording;
  expect(falseClaims(recording, Number(process.env['WINDOWS'] ?? 200))).toEqual([]);
});
