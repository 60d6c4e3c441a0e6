/**
 * Checks the HTTP/2 engine against RFC 9113, RFC 7541 and the gRPC over HTTP/2 specification. Each rule has one table
 * row, named after its section. Every row is delivered twice, in one piece and octet by octet, because it must not
 * matter where a socket splits the bytes.
 */
import { describe, expect, it, vi } from 'vitest';
import type { Metadata } from '../../../src/wire/contract.ts';
import { codeName } from '../../../src/wire/status.ts';
import { Flag, headers } from '../frames.ts';
import { clientCallRows, clientConnectionRows, clientGrpcRows } from './client-rows.ts';
import { ClientRig, type Rig, type RigOptions, ServerRig } from './rig.ts';
import type { ClientRow, ServerRow } from './row.ts';
import { flowRows } from './server-flow.ts';
import {
  dataRows,
  frameRows,
  headersRows,
  prefaceRows,
  settingsRows,
  smallFrameRows,
  streamRows,
} from './server-frames.ts';
import { grpcRows, malformedRows } from './server-messages.ts';

const serverRows: readonly ServerRow[] = [
  ...prefaceRows,
  ...frameRows,
  ...streamRows,
  ...dataRows,
  ...headersRows,
  ...smallFrameRows,
  ...settingsRows,
  ...flowRows,
  ...malformedRows,
  ...grpcRows,
];
const clientRows: readonly ClientRow[] = [...clientConnectionRows, ...clientCallRows, ...clientGrpcRows];

const pieces = [
  ['in one piece', 'whole'],
  ['byte by byte', 'octets'],
] as const;

function check(rig: Rig, row: ServerRow | ClientRow): void {
  expect(rig.lines).toEqual(row.expect);
  expect(rig.alive).toBe(row.alive ?? !row.expect.some((line) => line.startsWith('GOAWAY')));
}

function nameOf(row: ServerRow | ClientRow): string {
  return `${row.section}: ${row.says}`;
}

/** The errors and statuses among the lines that a row expects, in words. */
function outcomesOf(row: ServerRow | ClientRow): string[] {
  const outcomes = row.expect.flatMap((line) => {
    const [kind, first, second] = line.split(' ');
    if (kind === 'GOAWAY') return [`GOAWAY with ${first!}`];
    if (kind === 'RST_STREAM') return [`RST_STREAM with ${second!}`];
    if (kind === 'call') return [`call status ${second!}`];
    if (line === 'SETTINGS ACK') return [line];
    const status = / grpc (\d+)/.exec(line)?.[1];
    return status === undefined ? [] : [`gRPC status ${codeName(Number(status))}`];
  });
  return [...new Set(outcomes)];
}

function titleOf(row: ServerRow | ClientRow): string {
  const outcomes = outcomesOf(row);
  const expected = outcomes.length === 0 ? '' : `; expects ${outcomes.join(', ')}`;
  return `${row.says} (${row.section.replace(/^(\d{4}) /, 'RFC $1, section ')})${expected}`;
}

describe.each(pieces)('protocol conformance of our HTTP/2 server (input arrives %s)', (_delivery, how) => {
  it.each(serverRows.map((row) => [titleOf(row), row] as const))('%s', (_, row) => {
    const rig = new ServerRig({ ...row.rig, pieces: how } satisfies RigOptions);
    if (typeof row.send === 'function') row.send(rig);
    else rig.send(row.send);
    check(rig, row);
  });
});

describe.each(pieces)('protocol conformance of our HTTP/2 client (input arrives %s)', (_delivery, how) => {
  it.each(clientRows.map((row) => [titleOf(row), row] as const))('%s', (_, row) => {
    const rig = new ClientRig({ ...row.rig, pieces: how } satisfies RigOptions);
    for (let i = row.calls ?? 1; i > 0; i--) rig.call();
    if (row.rig?.handshake !== false) rig.reset();
    if (typeof row.send === 'function') row.send(rig);
    else rig.send(row.send);
    check(rig, row);
  });
});

it('the conformance tables have at least 140 rows, with unique names on each side', () => {
  expect(serverRows.length + clientRows.length).toBeGreaterThanOrEqual(140);
  for (const rows of [serverRows, clientRows]) expect(new Set(rows.map(nameOf)).size).toBe(rows.length);
});

describe('a plain HTTP request on a gRPC connection', () => {
  const get: Metadata = [
    [':method', 'GET'],
    [':scheme', 'http'],
    [':path', '/health'],
    [':authority', 'a'],
  ];

  it('is passed to the HTTP handler', async () => {
    const rig = new ServerRig({ http: true });
    rig.send(headers(1, get, Flag.END_HEADERS | Flag.END_STREAM));
    await vi.waitFor(() => {
      rig.collect();
      expect(rig.lines).toEqual(['HEADERS 1 200', "DATA 1 '/health'", "DATA 1 '' END"]);
    }, 10_000);
  });

  it('gets status 415 when there is no HTTP handler', () => {
    const rig = new ServerRig();
    rig.send(headers(1, get, Flag.END_HEADERS | Flag.END_STREAM));
    expect(rig.lines).toEqual(['HEADERS 1 415 grpc 13 END']);
  });
});
