/**
 * Redacts passwords, tokens and private keys from text (docs/reference/reports-and-bundles.md). All evidence and the
 * message of every Failure pass through this file. Code that truncates or splits input must redact it first, because a
 * fragment may lack the name that identifies a value as a secret.
 */
import { matchAt } from './match-at.ts';
import { blockMarker, endOfBlock, endOfContinuation, plainScalarEnd } from './yaml-extent.ts';

export const hidden = 'xxxxx'; // the placeholder that Go uses for a password in a URL

/** A name that may introduce a secret, as in `"password": `. */
interface Label {
  /** The quote or slash that precedes the name, if any. */
  readonly before: string;
  readonly name: string;
  readonly separator: string;
  /** The index after the separator. */
  readonly end: number;
}

/** The text after a label. It starts after its quote, and after a prefix that is kept, such as `Bearer ` or `root:`. */
interface Value {
  readonly from: number;
  readonly openingQuote: string | undefined;
}

/** A login is `user:password`. A key may be given as the path of its file, which is not a secret. */
type SecretKind = 'password' | 'login' | 'key';

/** Secrets that are recognizable by their format alone, without a preceding name. */
const shapes = new RegExp(
  [
    String.raw`-----BEGIN [^]*?(?:-----END [^-]*-----|$)|\bLS0tLS1CRUdJTi[\w+/=]*`, // PEM, also in base64
    String.raw`eyJ[\w-]{8}[\w.=-]*|\bK10[0-9a-f]{64}::\S+`, // JWTs and k3s tokens
    String.raw`\b(?=[a-z]{0,22}\.?[a-z]{0,16}\d)[a-z0-9]{6}\.[a-z0-9]{16}\b(?![.:-]\w)`, // kubeadm's bootstrap tokens
    String.raw`\b(?=\w[a-z]{0,14}[A-Z])[A-Za-z]{16}\.\d+\b(?!\.\w)`, // etcd's simple tokens
  ].join('|'),
  'g',
);

/** Secrets that are recognizable by their context. The first capture group is the context, which is kept. */
const places = [
  // A password in a URL may contain an unencoded slash. An ssh user name is kept, so that the command can be repeated.
  /(:\\?\/\\?\/)(?:[^\s/:"[]*:(?!\d+[/,])(?:(?!:\\?\/\\?\/|",)\S)*|(?<!ssh:..)[^\s/"]+)(?=@)/g,
  /([?&](?:key|sig|signature|auth)=)[^\s&"'\\]+/gi,
  // The path of a discovery URL is its token. The host, or etcd's request for the size, identifies such a URL.
  /((?:discovery\.etcd\.io|\/\/discovery\.[\w.:-]{1,260})\/)(?!new\b)[^\s&"'\\]+/gi,
  /(\/)[^\s/"']{1,200}(?=\/_config\/size)/g,
  // A URL, or a path in parentheses, that closely follows the word `discovery` also counts as a token. There are two
  // exceptions: etcd logs `discovery failed` for every startup error, and bench's own advice contains HOST:PORT.
  /(discovery(?! failed)[^/]{1,80}(?:(?<=https?:)\/\/(?!HOST:PORT)[^\s/"']{1,300}|\()\/)(?!new\b|,)[^\s"'\\)]+/gi,
  /(\b(?:stringData|data)(?:\\{0,7}": ?\{|:map\[))[^}\]]+/g, // the data of a Kubernetes Secret
];

const quote = String.raw`\\{0,7}["'“”‘’]`;
/** White space, also if it is escaped, or if it was not valid in the file's encoding. */
const space = String.raw`(?:[\s\ufffd]|\\{1,4}[nr])`;
const separators = [
  // A variable of a pod. In an environment file, systemd removes the backslash from an escaped newline.
  String.raw`,?(?:${space}|[nr]){0,40}(?:${quote})?value(?:${quote})?:\s{0,40}`,
  String.raw`:${space}{0,8}(?:\n|\\{1,4}n) {1,40}(?!\s|- |[\w.-]{1,80}:(?:\s|$))`, // a YAML value on the next line
  String.raw`(?<=--[\w-]{1,60}(?:${quote})?)(?:,\s{0,40}|\s{1,40}[-\\]\s{1,40})`, // a list of arguments
  String.raw`[^\S\n]{0,40}(?:=>|:[=-](?! )|[=:])[^\S\n]{0,40}`,
  String.raw`(?<=user) add(?: -\S{1,40}){0,3} |[^\S\n]{1,40}|(?<=\s-u)`,
];
/**
 * Matches a name that may precede a secret. It searches for the end of the name, which is much faster than testing
 * every word.
 */
const directLabels = new RegExp(
  String.raw`(?:(?:pass(?:word|wd|phrase)?|pwd|secret|token|credential|key)s?(?:[_-]?(?:\d{1,3}|data|value|hash))?` +
    String.raw`|authorization|cookie|bearer|basic|user|-u)(?<=(?<before>["'/]?)(?<name>[\w.–—-]{1,80}))` +
    String.raw`(?<separator>(?:${quote})?(?:${separators.join('|')}))`,
  'gi',
);

const secretName =
  /pass(?:word|wd|phrase)|secret|token|credential|authorization|cookie|^bearer$|(?:^|[_.-])pass$|[_-]pwd$/i;
/** A bare `key` refers to an etcd key, and `server.key` to a file, so neither marks a secret. */
const keyName = /(?:\w[_-]|api|access|private)(?<!(?:pub|public|range|start|end|prev|of|from|topology)[_-])key(?!s)/i;
const userName = /^-u$|[_-]user$/i;
/**
 * Uses of these words that do not introduce a secret, as in `secret "etcd" not found` and `rejected the credentials:
 * …`.
 */
const notLabel = /^(?:secrets? |(?:secrets|credentials|pass):? |--[\w-]+: )/i;
/**
 * A name inside a sentence, as in `the token provider`. The next word counts as a secret only if it is not an ordinary
 * word.
 */
const inSentence = /^(?!Bearer|Basic)[A-Za-z][a-z-]+["']?\s+$/;

/** When one of these words follows a name, it continues a sentence or an error chain, and is not a secret. */
const proseWords = `a and applies are at auth authentication bad can cannot contains context could crypto/\\w+ dial does environment EOF
error etcdserver exec expired failed file flag for from has if illegal in invalid is key may missing must needs no not of on open or
parse permission read realm refers requires rpc set should signature takes the tls to token unable unexpected unknown variable was
when will with without write x509`;
const prose = new RegExp(String.raw`(?<=\s)(?:${proseWords.replace(/\s/g, '|')})(?::? |$)`, 'y');
/** Empty values, references and placeholders. */
const harmless = new RegExp(
  String.raw`${hidden}|jwt,|\$\(|\$\{\w+\}|\{\{|` +
    String.raw`(?:|true|false|null|simple|jwt|\$[A-Z_][A-Z\d_]*|<[\w .-]{1,40}>|\*+|…|PASSWORD|TOKEN|NAME|VALUE)(?:${quote})?[,;:.)\]}]{0,3}(?:\s|$|",)`,
  'y',
);
/** The next option of a command. After a colon or an equals sign, two dashes start a value instead. */
const nextOption = /(?=--)(?<=\s)(?<![:=]\s{1,80})/y;
/** The URL of a member, whose name may contain `secret`. Any other URL can be a secret itself, as that of a webhook is. */
const memberUrl = /https?:\/\/[\w.@:[\]-]{1,260}:\d{1,5}\/?(?![^\s,"'\\])/y;
const keyFile = /(?:[~.]{0,2}\/|[A-Z]:\\)[\w./\\@-]{0,200}(?![\w+=/])|[^\s"']{1,200}\.(?:key|pem|crt)\b/y;
/** Matches `user:password`, but not a container's `1000:1000` or a Kubernetes user that starts with `system:`. */
const login = new RegExp(String.raw`(${quote})?(?!\d+:\d+\b|system:)[^\s:"'=]{1,100}:(${quote}(?=[^\s,\]]))?`, 'y');
const opening = new RegExp(String.raw`\[?(${quote})?(?:(?:Bearer|Basic|Token|Negotiate) +)?`, 'iy');
const unlikeWord = /[a-z]{0,40}[A-Z\d]\S{3}|[a-z]{3,40}\d/y;
const port = /\d{2,5}\b/y;
const wordEnd = /(?<!\\)\s|\\{0,7}["'][,}\]]|[,;:)\]}"'\\]{0,8}(?:(?<!\\)\s|$)/g;
/** In an environment file or a Compose file, a value with spaces needs no quotes. A mistake can join two of their lines. */
const assignment = /(?<=(?:^|\n)(?:export )?[A-Z\d_]{1,80}[ =]{1,3}|\b[A-Z][A-Z\d_]{0,80}=)/y;
/** The next option, variable or line, or the end of the JSON string that contains the assignment. */
const assignmentEnd = / [-\\#]| \w+=|: |\n|\\{0,7}"(?:, ?\\{0,7}"|[}\]]{1,8}(?:\s|$))|$/g;
const quoteEnd = /(\\*)["'“”‘’](?=[\s,;:.)\]}>]|\\{0,7}["n]|$)|\\+|\n/g;

/** A separator that YAML uses: the colon after a key, or the dash of a list. */
const yamlSeparator = new RegExp(`[:-]${space}+$`);
/** A message does not use these separators: a pod's `value:`, or a line break before the value. */
const occursOnlyInYaml = (separator: string): boolean =>
  yamlSeparator.test(separator) && /value|\n|\\n/.test(separator);
/** A YAML key starts its line. Later in a line, `name: value` is part of a message, which continues after the value. */
const afterYamlKey = /(?<=(?:^|\n|\\n)[ \t-]{0,80}["']?[\w.-]{1,80}["']?: {1,40})/y;

/** Names that do not directly precede their YAML values, for example because of a comment. */
const detachedLabels = [
  // A variable of a pod.
  /\bname: +["']?(?<name>[\w.-]{1,80})(?![\w.-])(?:(?!\bname:)[^])*?\b(?<separator>value:\s{0,40})/g,
  // A variable of a pod that lists its value first. A quotation may omit the name, so the name defaults to `secret`.
  /- (?<separator>value:\s{1,40})/g,
  // A list of arguments.
  /- ["']?(?<name>--[\w-]{1,60})["']?(?:[ \t].{0,500})?(?:\r?\n *(?:#.*)?){0,40}(?<separator>\r?\n *- +)(?!["']?--)/g,
];

/** Only the end of a value is searched again, which keeps the time linear. */
const overlapChars = 40;

/** Replaces the secrets in a text with `hidden`, in linear time. A second call changes nothing. */
export function redact(given: string): string {
  let text = given.replace(shapes, hidden);
  for (const place of places) text = text.replace(place, `$1${hidden}`);
  return [...detachedLabels, directLabels].reduce(redactAfter, text);
}

/** Redacts the secrets that follow the matches of `labels`. */
function redactAfter(text: string, labels: RegExp): string {
  let [shown, copied] = ['', 0];
  for (let found = matchAt(labels, text, 0); found !== null; found = labels.exec(text)) {
    // What looks like a value may end in the next name, as in `token=a,password: b`.
    const isWithinValue = found.index < copied;
    const span = isWithinValue && !/[=:]/.test(found[0]) ? null : secretAfter(found, text);
    if (span === null || span.to <= copied) continue;
    if (span.from > copied) shown += text.slice(copied, span.from) + hidden;
    copied = span.to;
    labels.lastIndex = Math.max(span.from, copied - overlapChars);
  }
  return shown + text.slice(copied);
}

/**
 * Redacts fragments that a parser has extracted from `source`. The returned function hides every word that occurs in
 * `source` only inside secrets.
 */
export function fragmentRemover(source: string): (part: string) => string {
  const word = /[\p{L}\p{N}][\p{L}\p{N}_-]{2,}/gu;
  const wordsIn = (text: string): string[] => text.replaceAll('\\n', ' ').toLowerCase().match(word) ?? [];
  const fragments = new Set(wordsIn(source));
  for (const each of wordsIn(redact(source))) fragments.delete(each);
  return (part) => part.replace(word, (each) => (fragments.has(each.toLowerCase()) ? hidden : each));
}

/** The span of the secret that follows a label. Null if the name or the value shows that there is none. */
function secretAfter(found: RegExpExecArray, text: string): { from: number; to: number } | null {
  const { before = '', name = 'secret', separator = '' } = found.groups!;
  const label: Label = { before, name, separator, end: found.index + found[0].length };
  const kind = kindOfSecret(label);
  if (kind === null) return null;
  if (yamlSeparator.test(separator) && matchAt(blockMarker, text, label.end) !== null)
    return { from: label.end, to: endOfBlock(text, label.end) };

  const start = matchAt(kind === 'login' ? login : opening, text, label.end);
  if (start === null) return null;
  const value: Value = { from: start.index + start[0].length, openingQuote: start[2] ?? start[1] };
  return isOrdinaryText(kind, label, value, text) ? null : { from: value.from, to: endOfValue(label, value, text) };
}

function kindOfSecret({ before, name, separator }: Label): SecretKind | null {
  const isPath = before === '/' && !separator.includes('=');
  if (isPath) return null;
  if (userName.test(name) || (name === 'user' && separator.startsWith(' add'))) return 'login';
  if (secretName.test(name) || name === 'Basic') return 'password';
  return keyName.test(name.replace(/(?<=[a-z])K/g, '-k')) ? 'key' : null;
}

/** Tells whether the text after a secret's name is something else, such as a reference or the rest of a sentence. */
function isOrdinaryText(kind: SecretKind, { name, separator }: Label, value: Value, text: string): boolean {
  const startsWith = (pattern: RegExp): boolean => matchAt(pattern, text, value.from) !== null;
  if ([harmless, nextOption, memberUrl].some(startsWith) || (kind === 'key' && startsWith(keyFile))) return true;
  if (notLabel.test(name + separator) || (startsWith(prose) && !occursOnlyInYaml(separator))) return true;
  if (value.openingQuote !== undefined) return false;
  const isHostAndPort = separator === ':' && !/pass/i.test(name) && startsWith(port);
  return isHostAndPort || (kind !== 'login' && inSentence.test(name + separator) && !startsWith(unlikeWord));
}

function endOfValue(label: Label, { from, openingQuote }: Value, text: string): number {
  const { before, name, separator } = label;
  const keyAt = label.end - separator.length + separator.trimEnd().length - 1; // the colon or the dash
  // A quote may also open before the name, as in `Environment="PASSWORD=two words"`.
  const isAssignment = separator === '=' && /^(?:--|[A-Z\d_]+$)/.test(name);
  const opened = openingQuote ?? (isAssignment ? before.replace('/', '') : '');
  if (opened !== '') return endOfContinuation(text, endOfQuote(opened, text, from), keyAt);

  const endAt = (pattern: RegExp): number => matchAt(pattern, text, from + 1)!.index;
  const followsYamlKey = yamlSeparator.test(separator) && matchAt(afterYamlKey, text, label.end) !== null;
  if (followsYamlKey || occursOnlyInYaml(separator)) return endOfContinuation(text, endAt(plainScalarEnd), keyAt);
  return endAt(matchAt(assignment, text, from) === null ? wordEnd : assignmentEnd);
}

/**
 * The closing quote must be escaped as often as the opening quote. If it is missing, the value extends to the end of
 * the line.
 */
function endOfQuote(opened: string, text: string, from: number): number {
  const kindOf = (mark: string): string => mark.replace(/[“”]/, '"').replace(/[‘’]/, "'");
  for (let end = matchAt(quoteEnd, text, from); end !== null; end = quoteEnd.exec(text))
    if (end[0] === '\n' || kindOf(end[0]) === kindOf(opened)) return end.index;
  return text.length;
}
