/** docs/troubles.md: all troubles, to be searched for a message. */
import { capital } from '../../src/base/figures.ts';
import { effects, type Procedure, type Trouble } from '../../src/troubles/trouble.ts';
import type { TroubleFile } from './read-troubles.ts';

const titles: Readonly<Record<Trouble['effect'], string>> = {
  'wrong-data': 'Data are lost or damaged',
  'does-not-start': 'A member does not start',
  ends: 'A member ends',
  'no-writes': 'Nobody can write',
  away: 'Members or clients do not reach each other',
  slow: 'Everything is slow',
  later: 'Warnings: trouble may follow',
  none: 'A client gets an error, and etcd is well',
};

export function documentOf(troubles: readonly TroubleFile[]): string {
  const sections = effects.flatMap((effect) => {
    const own = troubles.filter(({ trouble }) => trouble.effect === effect);
    return own.length === 0 ? [] : [`## ${titles[effect]}`, ...own.map(entryOf)];
  });
  return `${[start, ...sections].join('\n\n')}\n`;
}

const start = `# Troubles of etcd

What \`bench\` knows: what a message means, what is behind it, how to make sure, and what to do. Search this page for words of the
message, or let \`bench\` do it:

\`\`\`sh
bench explain 'etcdserver: mvcc: database space exceeded'
bench explain data-locked
\`\`\`

\`npm run troubles\` makes this page of the files in \`troubles\`. In messages \`…\` is anything.`;

function entryOf({ id, trouble: { told, why, check, remedy, procedure, log = {}, error = [] } }: TroubleFile): string {
  const words = [...error, ...(log['last-words'] ?? []), ...(log.tells ?? []), ...(log.outside ?? [])];
  const spans = words.map((each) => `\`${each.replace(/\{what([^}]*)\}/g, '…$1')}\``);
  return [
    `### ${id}`,
    `${capital(told.replace(/ ?\{what\}/g, ''))}. ${why}`,
    ...(check === undefined ? [] : [`To make sure: ${check}`]),
    remedy,
    ...(procedure === undefined ? [] : procedureBlocks(procedure)),
    ...(spans.length === 0 ? [] : [`Messages: ${spans.join(', ')}`]),
  ].join('\n\n');
}

function procedureBlocks({ title, steps }: Procedure): readonly string[] {
  const blocks = steps.flatMap(({ text, commands }, i) => [
    `${i + 1}. ${text}`,
    ...(commands === undefined ? [] : [`\`\`\`sh\n${commands}\`\`\``.replace(/^/gm, '   ')]),
  ]);
  return [`#### ${title}`, ...blocks];
}
