/** Finds out which command printed a piece of output, from the shell prompt before it or from the name of its file. */
import { type Invocation, skipBlanks } from './lines.ts';
import { plain } from './values.ts';

export interface Prompt {
  readonly invocation: Invocation;
  readonly lineCount: number;
  /** The command was run, its output was not redirected, and it printed nothing. */
  readonly isSilent: boolean;
}

export const unknownInvocation: Invocation = { command: null, endpoint: null };

const commandLinesMax = 20;
const commandCharsMax = 2_000;
/** `$`, `root@cp1:~#`, `[root@cp1 ~]#`, `/ #`, `me@mac ~ %`, `➜`, and the `+` of `set -x`. */
const promptSign = /^(?:\(\S{1,40}\) )?(?:\[[^\]]{1,80}\] ?[$#]|\S{0,80}(?: [~/]\S{0,80})? ?[$#%❯](?: |$)|[➜+] )/;
const redirection = /\s(?:\||&?>|1>|2>(?!&))/;

const commands: readonly (readonly [Invocation['command'], RegExp])[] = [
  ['status', /\bendpoint(?: -\S+)* status\b|\betcd status\b|\/maintenance\/status\b/],
  ['health', /\bendpoint(?: -\S+)* health\b|\bcluster-health\b/],
  ['hashkv', /\bendpoint(?: -\S+)* hashkv\b|\/maintenance\/hashkv\b/],
  ['member', /\bmember[ /]list\b|\betcd members\b/],
  ['alarm', /\balarm list\b|\/maintenance\/alarm\b/],
];

/** For names such as `alarm_list.json`, `endpoint-health.txt` and `memberlist`. */
export function invocationOfFile(path: string): Invocation {
  const name = /(?:^|[/\\_-])(alarm|member|endpoint)[-_ ]?(list|status|health|hashkv)(?:\.\w+)?$/.exec(path);
  return name === null ? unknownInvocation : { command: commandIn(`${name[1]} ${name[2]}`), endpoint: null };
}

/** Any prompt, or a command for etcd that was pasted without one. */
export function readPrompt(lines: readonly string[], at: number): Prompt | null {
  const first = lines[at]!;
  const hasSign = promptSign.test(first);
  if (!hasSign && !/^(?!\{).{0,300}\b(?:etcdctl|talosctl|curl)(?: |$)/.test(first)) return null;
  let lineCount = 1;
  while (lineCount < commandLinesMax && lines[at + lineCount - 1]?.endsWith('\\') === true) lineCount++;
  const text = lines
    .slice(at, at + lineCount)
    .join(' ')
    .slice(0, commandCharsMax)
    .replace(/[\s\\]+/g, ' ');
  const next = lines[skipBlanks(lines, at + lineCount)];
  return {
    invocation: {
      command: /etcd|\/v3\w*\//i.test(text) ? commandIn(text) : null,
      endpoint: endpointIn(text),
      isDisarm: /\balarm disarm\b|DEACTIVATE/.test(text),
    },
    lineCount,
    isSilent: hasSign && !redirection.test(text) && (next === undefined || promptSign.test(next)),
  };
}

/** Null for several commands on one line, because their outputs cannot be told apart. */
function commandIn(text: string): Invocation['command'] {
  const found = commands.filter(([, pattern]) => pattern.test(text));
  return found.length === 1 ? found[0]![0] : null;
}

function endpointIn(text: string): string | null {
  if (text.includes('--cluster')) return null;
  const named =
    /(?:--endpoints?[= ]|ETCDCTL_ENDPOINTS=)["']?([^\s"']+)/.exec(text) ??
    /\btalosctl .*?(?:-n|--nodes)[= ](\S+)/.exec(text) ??
    /(https?:\/\/[^\s/]+)\/(?:v[23]|health)/.exec(text);
  return named === null || /[,$]/.test(named[1]!) ? null : plain(named[1]);
}
