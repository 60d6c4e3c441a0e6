/** docs/troubles.md: all troubles, to be searched for a message. */
import { capital } from '../../src/base/figures.ts';
import { effects, type Procedure, type Trouble } from '../../src/troubles/trouble.ts';
import type { TroubleFile } from './read-troubles.ts';

const titles: Readonly<Record<Trouble['effect'], string>> = {
  'wrong-data': 'Data loss and corruption',
  'does-not-start': 'Startup failures',
  ends: 'Crashes and unexpected exits',
  'no-writes': 'Write outages',
  away: 'Unreachable members and connection failures',
  slow: 'Performance problems',
  later: 'Warnings',
  none: 'Client errors on a healthy cluster',
};

export function documentOf(troubles: readonly TroubleFile[]): string {
  const sections = effects.flatMap((effect) => {
    const own = troubles.filter(({ trouble }) => trouble.effect === effect);
    return own.length === 0 ? [] : [`## ${titles[effect]}`, ...own.map(entryOf)];
  });
  return `${[start, ...sections].join('\n\n')}\n`;
}

const start = `# Troubleshooting etcd

Every problem that \`bench\` recognizes, with its cause, how to confirm it, and how to fix it. Search this page for part of an error
message, or pass the message or a problem id to \`bench explain\`:

\`\`\`sh
bench explain 'etcdserver: mvcc: database space exceeded'
bench explain data-locked
\`\`\`

\`npm run troubles\` generates this page from the files in \`troubles\`. In messages, \`…\` matches any text.`;

function entryOf({ id, trouble: { told, why, check, remedy, procedure, log = {}, error = [] } }: TroubleFile): string {
  const words = [...error, ...(log['last-words'] ?? []), ...(log.tells ?? []), ...(log.outside ?? [])];
  const spans = words.map((each) => `\`${each.replace(/\{what([^}]*)\}/g, '…$1')}\``);
  return [
    `### ${id}`,
    `${capital(told.replace(/ ?\{what\}/g, ''))}. ${why}`,
    ...(check === undefined ? [] : [`To confirm: ${check}`]),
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
