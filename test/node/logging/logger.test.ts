/** Tests the server log: its lines have etcd's format, and reach the configured outputs. */
import { execFileSync } from 'node:child_process';
import { constants, mkdtempSync, openSync, readFileSync, readSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { LogFields } from '../../../src/node/ports.ts';
import type { LogFormat, LogLevel } from '../../../src/node/config/config.ts';
import { openLogger, type ClosableLogger } from '../../../src/node/logging/logger.ts';
import { LogSink } from '../../../src/node/logging/log-sink.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-log-'));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;
const atMs = Date.UTC(2026, 10, 22, 9, 36, 1, 717);

interface Options {
  readonly level?: LogLevel;
  readonly format?: LogFormat;
}

async function linesOf(write: (logger: ClosableLogger) => void, { level = 'info', format = 'json' }: Options = {}) {
  const path = join(folder, `${files++}.log`);
  const logger = openLogger({ level, format, outputs: [path], wallMs: () => atMs });
  write(logger);
  await logger.close();
  return readFileSync(path, 'utf8').split('\n').slice(0, -1);
}

describe('a log line', () => {
  it('is one JSON object with level, ts, caller and msg, followed by the fields in order', async () => {
    const [line] = await linesOf((logger) => logger.info('started\n"it"', { zeta: 1, alpha: ['a'], 'is-b': true }));
    expect(line).toMatch(
      /^\{"level":"info","ts":"2026-11-22T09:36:01\.717Z","caller":"logging\/logger\.test\.ts:\d+","msg":"started\\n\\"it\\"","zeta":1,"alpha":\["a"\],"is-b":true\}$/,
    );
  });

  it('names the source line that logged it, at every level', async () => {
    const lines = await linesOf(
      (logger) => {
        logger.debug('a');
        logger.info('b');
        logger.warn('c');
        logger.error('d');
        logger.fatal('e');
      },
      { level: 'debug' },
    );
    const callers = lines.map((line) => (JSON.parse(line) as { caller: string }).caller);
    expect(new Set(callers.map((caller) => caller.replace(/:\d+$/, '')))).toEqual(new Set(['logging/logger.test.ts']));
    const numbers = callers.map((caller) => Number(/\d+$/.exec(caller)![0])).sort((a, b) => a - b);
    expect(numbers.map((number) => number - numbers[0]!)).toEqual([0, 1, 2, 3, 4]);
  });

  const circular: Record<string, unknown> = {};
  circular['self'] = circular;
  it.each<[what: string, fields: LogFields, text: string]>([
    ['a 64-bit integer', { id: 0xffffffffffffffffn }, '"id":"18446744073709551615"'],
    ['an Error', { error: new Error('broken') }, '"error":"broken"'],
    ['Infinity and NaN', { quota: Infinity, share: NaN }, '"quota":"Infinity","share":"NaN"'],
    ['undefined and null', { gone: undefined, there: null }, '"there":null'],
    ['a circular object', { circular }, '"circular":"?"'],
    ['a line separator and a lone surrogate', { text: '\u2028\ud800' }, '"text":"\u2028\\ud800"'],
    ['nothing', {}, ''],
  ])('is valid JSON when its fields contain %s', async (_, fields, text) => {
    const [line] = await linesOf((logger) => logger.info('m', fields));
    expect(line!.replace(/^.*"msg":"m"/, '')).toBe(text === '' ? '}' : `,${text}}`);
    expect(JSON.parse(line!)).toMatchObject({ msg: 'm' });
  });

  it("uses zap's console format when that is configured", async () => {
    const lines = await linesOf(
      (logger) => {
        logger.info('plain');
        logger.warn('with fields', { a: 'x":"y', b: 2 });
      },
      { format: 'console' },
    );
    expect(lines.map((line) => line.replace(/test\.ts:\d+/, 'test.ts:N'))).toEqual([
      '2026-11-22T09:36:01.717Z\tinfo\tlogging/logger.test.ts:N\tplain',
      '2026-11-22T09:36:01.717Z\twarn\tlogging/logger.test.ts:N\twith fields\t{"a": "x\\":\\"y", "b": 2}',
    ]);
  });
});

describe('the log level', () => {
  it.each<[LogLevel, string]>([
    ['debug', 'dbg inf wrn err ftl'],
    ['info', 'inf wrn err ftl'],
    ['warn', 'wrn err ftl'],
    ['error', 'err ftl'],
    ['panic', 'ftl'],
    ['fatal', 'ftl'],
  ])('"%s" writes only messages of that severity or higher (%s)', async (level, shown) => {
    const lines = await linesOf(
      (logger) => {
        logger.debug('dbg');
        logger.info('inf');
        logger.warn('wrn');
        logger.error('err');
        logger.fatal('ftl');
      },
      { level },
    );
    // The fatal line is written before the call returns, and may overtake others.
    const messages = lines.map((line) => (JSON.parse(line) as { msg: string }).msg);
    expect(messages.sort()).toEqual(shown.split(' ').sort());
  });
});

describe('log outputs', () => {
  it('each receive a line once, and files are created with mode 0600', async () => {
    const [a, b] = [join(folder, 'a.log'), join(folder, 'b.log')];
    const logger = openLogger({ level: 'info', format: 'json', outputs: [a, b, a], wallMs: () => atMs });
    logger.info('one');
    await logger.close();
    logger.info('after the end');
    for (const path of [a, b]) expect(readFileSync(path, 'utf8').split('\n').length).toBe(2);
    expect(statSync(a).mode & 0o777).toBe(0o600);
  });

  it('are all disabled when one of them is /dev/null', async () => {
    const path = join(folder, 'c.log');
    const logger = openLogger({ level: 'info', format: 'json', outputs: ['/dev/null', path], wallMs: () => atMs });
    logger.info('one');
    await logger.close();
    expect(() => statSync(path)).toThrow(/ENOENT/);
  });

  it('that cannot be opened cause an error that names the path', () => {
    const path = join(folder, 'no/such');
    expect(() => openLogger({ level: 'info', format: 'json', outputs: [path], wallMs: () => atMs })).toThrow(path);
  });
});

describe('a log sink', () => {
  it('keeps the order of many lines', async () => {
    const path = join(folder, 'order.log');
    const sink = new LogSink(path, () => 'dropped\n');
    const lines = Array.from({ length: 2_000 }, (_, i) => `line ${i}\n`);
    for (const line of lines) sink.write(line);
    await sink.close();
    expect(readFileSync(path, 'utf8')).toBe(lines.join(''));
  });

  it('has written a fatal line by the time the call returns', () => {
    const path = join(folder, 'now.log');
    const sink = new LogSink(path, () => 'dropped\n');
    sink.writeNow('fatal\n');
    expect(readFileSync(path, 'utf8')).toBe('fatal\n');
  });

  it('drops lines instead of blocking on a slow reader, and reports how many it dropped', async () => {
    const path = join(folder, 'pipe');
    execFileSync('mkfifo', [path]);
    const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const writer = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    const sink = new LogSink(writer, (count) => `dropped ${count}\n`);
    const line = `${'x'.repeat(9_999)}\n`;
    for (let i = 0; i < 1_000; i++) sink.write(line);
    let text = '';
    const buffer = Buffer.alloc(1 << 20);
    while (!/dropped \d+\n$/.test(text)) {
      await new Promise((resolve) => setTimeout(resolve, 1));
      try {
        text += buffer.toString('latin1', 0, readSync(reader, buffer));
      } catch (thrown) {
        expect(thrown).toMatchObject({ code: 'EAGAIN' });
      }
    }
    const dropped = Number(/dropped (\d+)/.exec(text)![1]);
    expect(text.split('\n').filter((each) => each.length === 9_999).length + dropped).toBe(1_000);
    expect(dropped).toBeGreaterThan(500);
    await sink.close();
  });

  it('gives up on a reader that never reads', () => {
    const path = join(folder, 'stuck');
    execFileSync('mkfifo', [path]);
    openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const sink = new LogSink(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK), () => '');
    sink.writeNow('x'.repeat(1 << 20));
  });
});
