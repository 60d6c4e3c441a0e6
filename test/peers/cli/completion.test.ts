/** Presses Tab in real shells, on a terminal that script(1) provides, after the setup lines of docs/install.md. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { main, root, start } from '../../tools/bench.ts';

const awkwardName = `odd 'name' "$(touch ran)".log`;

/** Each line is typed and followed by Tab. `word` is the last argument that the shell then passes to the program. */
const cases = [
  { line: 'bench mon', word: 'monitor' },
  { line: 'quorumbench fix --yes bri', word: 'bring-back' },
  { line: 'bench fix restore --in', word: '--initial-cluster' },
  { line: 'bench run --endpoints=http://h:2379 leader-', word: 'leader-loss' },
  { line: "bench run --name 'a --out' my", word: 'my load.yaml' },
  // The file rolling.yaml and the workload rolling-restart both match.
  { line: 'bench run rol', word: 'rolling' },
  { line: 'bench explain data-lock', word: 'data-locked' },
  { line: 'bench check --for=x', word: '--for=xl' },
  { line: 'bench check --log=od', word: `--log=${awkwardName}` },
  { line: 'bench check "my l', word: 'my load.yaml' },
  { line: 'bench check --cacert ~/ca', word: 'HOME/ca.crt' },
  { line: 'bench run --out re', word: 'results' },
  { line: 'bench run --disk=ssd=re', word: '--disk=ssd=results' },
  { line: 'bench run --rate my', word: 'my' },
];

/** These are completed and then discarded, so the file `ran` exists only if Tab has run a command. */
const discarded = ['bench run $(touch ran) "$(touch ran)" l', "bench check '$(touch ran)/", './bench r'];
/** zsh itself expands a substitution in the word under the cursor, for every program. */
const discardedExceptInZsh = ['bench run $(touch ran)', 'bench check "$(touch ran)"/'];

/** Ctrl-U cannot discard a line here: the terminal would apply it before the shell has read the Tab. */
const [controlA, controlK] = ['\x01', '\x0b'];

describe.concurrent.each([
  { shell: 'bash', command: 'bash --norc' },
  { shell: 'zsh', command: 'zsh --no-rcs' },
  { shell: 'fish', command: 'fish' },
])('tab completion in $shell', ({ shell, command }) => {
  let home: string;
  let words: string[];

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'qb-completion-'));
    // Without its directory of generated completions, fish starts to parse all man pages in the background.
    for (const name of ['bin', 'results', '.local/share/fish/generated_completions'])
      mkdirSync(join(home, name), { recursive: true });
    for (const name of ['bench', 'quorumbench']) symlinkSync(main, join(home, 'bin', name));
    for (const name of [awkwardName, 'my load.yaml', 'rolling.yaml', 'readme', 'ca.crt'])
      writeFileSync(join(home, name), '');
    writeFileSync(join(home, 'bench'), '#!/bin/sh\ntouch ran\n', { mode: 0o755 });
    writeFileSync(join(home, 'bin/last'), '#!/bin/sh\nfor word; do :; done\necho "$word" >> words\n', { mode: 0o755 });

    const manual = readFileSync(join(root, 'docs/install.md'), 'utf8').split('\n');
    const keys = [
      manual.find((line) => line.includes(`bench completion ${shell}`)),
      ...[...discarded, ...(shell === 'zsh' ? [] : discardedExceptInZsh)].map(
        (line) => `${line}\t${controlA}${controlK}`,
      ),
      ...cases.map(({ line }) => `${line}\t${controlA}last `),
      'exit\n',
    ];
    const PATH = [join(home, 'bin'), dirname(process.execPath), process.env['PATH']].join(':');
    const env = { HOME: home, TERM: 'xterm', PATH };
    await start(['-qec', command, '/dev/null'], { program: ['script'], env, cwd: home, input: keys.join('\n') }).ended;
    words = readFileSync(join(home, 'words'), 'utf8').replaceAll(home, 'HOME').split('\n');
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  it.each(cases.map((each, i) => ({ ...each, i })))(
    'on the line $line leaves $word as the last word',
    ({ word, i }) => {
      // The shells differ in whether a directory keeps its final slash.
      expect(words[i]?.replace(/\/$/, '')).toBe(word);
    },
  );

  it('executes nothing that was typed or listed', () => expect(existsSync(join(home, 'ran'))).toBe(false));
});
