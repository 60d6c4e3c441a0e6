/** Templates of Ansible, Helm, Go, Terraform and Puppet: what they fill in becomes one word, and their own lines disappear. */

/** None has another one within, so that a long line with many that do not end is read once. */
const tag =
  /\{\{(?:(?!\{\{).)*?\}\}|\{%(?:(?!\{%).)*?%\}|<%(?:(?!<%).)*?%>|%\{~? *(?:if|else|endif|for|endfor)\b(?:(?!%\{)[^}\n])*\}/g;
const tagAlone = new RegExp(`(${tag.source})`);
/** Comments of Jinja and Go, and Jinja's macros, whose text counts where they are called. */
const notes = /(?<!\$)\{#[^]*?#\}|\{\{-?\s*\/\*[^]*?\*\/\s*-?\}\}|\{%-?\s*macro\b[^]*?\bendmacro\s*-?%\}/g;

/** `{% if first %}new{% else %}existing{% endif %}` within a line: one of them counts, and nobody here knows which. */
function withoutChoices(line: string): string {
  if (!/\belse\b/.test(line)) return line;
  const parts: string[] = [];
  const open: { readonly at: number; readonly condition: string; hasElse: boolean }[] = [];
  for (const part of line.split(tagAlone)) {
    const [, word, condition = ''] = /^(?:\{[{%]|<%|%\{)[-~]?\s*(\w+)([^]*?)[-~]?[%}]?[>}]$/.exec(part) ?? [];
    if (/^(if|for|range|with)$/.test(word ?? '')) open.push({ at: parts.length, condition, hasElse: false });
    if (word === 'else' && open.length > 0) open.at(-1)!.hasElse = true;
    parts.push(part);
    const ended = word?.startsWith('end') === true ? open.pop() : undefined;
    if (ended?.hasElse === true) parts.splice(ended.at, Infinity, `{{${ended.condition}}}`);
  }
  return parts.join('');
}

/** Of `{% if tls %}` over several lines the first part counts: what is in both would contradict itself. */
function firstBranches(lines: readonly string[]): readonly string[] {
  const open: { readonly word: string; isOver: boolean }[] = [];
  return lines.map((line) => {
    for (const [, word = ''] of line.matchAll(/(?:\{[{%]|<%|%\{)[-~]?\s*(\w+)/g)) {
      if (/^(if|unless|for|range|with|define|block)$/.test(word)) open.push({ word, isOver: false });
      else if (/^end\w*$/.test(word)) open.pop();
      else if (/^(else|elif|elsif)$/.test(word) && open.length > 0) open.at(-1)!.isOver = true;
    }
    if (open.some(({ isOver }) => isOver)) return '{{-}}';
    const isSwitched = open.some(({ word }) => /^(if|unless|with)$/.test(word));
    return isSwitched ? line.replace(emergencyFlag, '$1={{switched_on}}').replace(fileFlag, '') : line;
  });
}

/** A template has them for somebody who asks for them. */
const emergencyFlag = /(--?(?:force-new-cluster|unsafe-no-fsync))(?:=true)?(?![\w-])/g;

/** All other settings would count for nothing. */
const fileFlag = /[ \t]--?config-file[= ]\S+/g;

export function withoutTemplates(text: string, path: string): string {
  // What makes the file of it takes two backslashes as one.
  const single = /\.(tpl|tmpl|tftpl)$/.test(path) ? text.replace(/\\\\$/gm, '\\') : text;
  if (!/\{\{|\{%|<%|%\{/.test(text)) return single;
  const plain: string[] = [];
  // A command goes on after a line of the template, and after a line that ends in a tag: Ansible removes that end.
  let goesOn = false;
  const shown = single.replace(notes, (note) => note.replace(/[^\n]/g, ''));
  for (const line of firstBranches(shown.split('\n').map(withoutChoices))) {
    const filled = line.replace(tag, asWord);
    if (line.trim() !== '' && line.replace(tag, '').trim() === '') {
      plain.push(goesOn ? '\\' : '');
      continue;
    }
    plain.push(goesOn && /%\}\r?$/.test(line) && !filled.endsWith('\\') ? `${filled} \\` : filled);
    goesOn = /\\\r?$/.test(line);
  }
  return plain.join('\n');
}

/** `{{name}}`, without signs that a shell knows; nothing for a condition. */
function asWord(part: string): string {
  const inner = part.startsWith('{{') ? part.slice(2, -2) : (/^<%=(.*)%>$/.exec(part)?.[1] ?? null);
  return inner === null ? '' : `{{${inner.trim().replace(/[^\w.[\]]+/g, '_')}}}`;
}

/** Terraform and others put whole lines where `${nodes}` or `%{ if nodes }` stands alone, unless it ends a command. */
export const filledLine = /(?<!\\\r?\n)^[ \t]*(?:\$\{\w+\}|%\{[^}]*\})[ \t]*$/gm;

/** For YAML, which takes braces for a map: `__name__` instead of `{{ name }}`. */
export function filledTemplate(text: string): string {
  return withoutTemplates(text, '')
    .replace(filledLine, '')
    .replace(/\{\{(.*?)\}\}/g, (_, name: string) => `__${name.replace(/\W+/g, '_')}__`);
}

interface MaskedTemplates {
  readonly masked: string;
  /** The text as it was typed, of a part of `masked`. */
  readonly restored: (part: string) => string;
}

/** For YAML whose values are shown again: lines of the template become comments, and other tags words. */
export function maskedTemplates(text: string): MaskedTemplates {
  const tags: string[] = [];
  const masked = text
    .replace(/^[ \t]*((\{\{.*?\}\}|\{%.*?%\})[ \t]*)+$/gm, '#')
    .replace(/\{\{.*?\}\}|\{%.*?%\}/g, (tag) => `__template${tags.push(tag) - 1}__`);
  return { masked, restored: (part) => part.replace(/__template(\d+)__/g, (all, i) => tags[Number(i)] ?? all) };
}
