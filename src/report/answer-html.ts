/** Renders any answer as one HTML file, in the style of a run's report, without a script. */
import { formatCount } from '../base/figures.ts';
import type { Answer, Block, Cause, Members, Remarks, Table } from '../checks/answer.ts';
import type { Finding } from '../checks/check.ts';
import type { ToldMember, ToldSpan } from '../checks/log/log-verdict.ts';
import type { TimelineRow } from '../checks/log/timeline.ts';
import type { TargetVerdict } from '../checks/verdict.ts';
import {
  capitalized,
  clocksFor,
  doubtLines,
  newCommands,
  newsOf,
  outageTable,
  ownFacts,
  remarksIn,
  sentence,
  targetsOf,
  troublesOf,
} from './answer-words.ts';
import { clientSection } from './clients.ts';
import { contentsSection } from './contents.ts';
import { statusIcon, tones, verdictIcon } from './icons.ts';
import { commandLine, html, type Markup, prose } from './markup.ts';
import { answerTable, table } from './page-parts.ts';
import { pageHead } from './style.ts';
import { trafficSection } from './traffic.ts';
import { minute, targetName } from './words.ts';

/** More do not help to understand it, and browsers get slow. */
const rowsMax = 2_000;

// The members, each over the same time.
const style = `
.lanes{margin-top:22px;display:grid;gap:10px;font-size:14px}
.lane{display:grid;grid-template-columns:minmax(90px,14em) minmax(0,1fr);gap:16px;align-items:center;overflow-wrap:anywhere}
.lane small{color:var(--ink-2);font-size:12.5px}
.track{position:relative;height:22px;background:var(--panel);border-radius:3px}
.track i{position:absolute;top:9px;height:4px;background:var(--axis)}
.track .leads{top:5px;height:12px;background:var(--c1)}
.track .wrong{top:0;height:22px;background:var(--fail);opacity:.45;min-width:3px}
.ends{display:flex;justify-content:space-between;color:var(--ink-2);font-size:12.5px}`;

function toneOf({ verdict, word, causes, exitCode }: Answer): string {
  const shown = word ?? verdict;
  if (shown !== null) return tones[shown];
  return causes.length === 0 ? 'pass' : exitCode === 0 ? 'invalid' : 'fail';
}

/** A complete document, UTF-8. `writtenBy` is the tool with its version. */
export function renderAnswerPage(answer: Answer, writtenBy: string): string {
  const { verdict, meaning, checkedAt, findings, blocks, names } = answer;
  const troubles = troublesOf(answer);
  const quiet = findings.filter((finding) => !troubles.includes(finding));
  const page = html`<html lang="en">
    ${pageHead(verdict === null ? meaning : `${verdict}: ${meaning}`, "'none'", blocks.some(({ kind }) => kind === 'members') ? style : '')}
    <body>
      <div class="bar">
        <span><b>bench check</b></span
        >${checkedAt !== null && html`<span>${minute(checkedAt)}</span>`}
      </div>
      <main>
        ${verdictSection(answer)} ${troubleSection(troubles, names)}
        ${blocks.map((block) => blockSection(block, names))} ${quiet.length > 0 && quietSection(quiet)}
      </main>
      <footer><p>Written by ${writtenBy}.</p></footer>
    </body>
  </html>`;
  return `<!doctype html>\n${page.text}\n`;
}

/** More of them are folded. */
const factsShown = 4;

/** The answer in one sentence, and what it rests on. */
export function verdictSection(answer: Answer): Markup {
  const { meaning, facts, notes, names } = answer;
  const word = answer.word ?? answer.verdict;
  const targets = targetsOf(answer);
  const told = (lines: readonly string[]): readonly Markup[] =>
    lines.map((line) => html`<p class="cause">${prose(sentence(line, names))}</p>`);
  const more = [...facts.slice(factsShown), ...notes];
  return html`<section class="verdict ${toneOf(answer)}">
    ${word !== null && html`<p class="badge">${verdictIcon(word)}${word}</p>`} ${headline(sentence(meaning, names))}
    ${told(facts.slice(0, factsShown))} ${newsOf(answer).map((cause) => causeLines(cause, told))}
    ${
      targets.length > 0 &&
      html`<ul class="each">
        ${targets.map((target) => targetItem(target, told(ownFacts(target, notes))))}
      </ul>`
    }
    ${
      more.length > 0 &&
      html`<details>
        <summary>More about this answer</summary>
        ${told(more)}
      </details>`
    }
  </section>`;
}

/** What is longer is not read at a glance. */
const boldMax = 80;
/** A shorter beginning is a name, and says nothing. */
const boldMin = 28;

/** Of a long sentence only the first part is bold. If it has none that is short enough, all of it is smaller. */
export function headline(text: string): Markup {
  const shown = (part: string): readonly (Markup | string)[] => unbrokenFlags(prose(part));
  if (text.length <= boldMax) return html`<h1>${shown(text)}</h1>`;
  const end = [/[.:;] /g, /, | (?=\()/g]
    .map((mark) => [...text.matchAll(mark)].map(({ 0: found, index }) => index + found.length))
    .map((ends) => ends.findLast((at) => at >= boldMin && at <= boldMax && !/\([^)]*$/.test(text.slice(0, at))))
    .find((at) => at !== undefined);
  if (end === undefined) return html`<h1><span class="long">${shown(text)}</span></h1>`;
  return html`<h1>${shown(text.slice(0, end))}<span class="rest">${shown(text.slice(end))}</span></h1>`;
}

/** A line may end at a hyphen, but not inside a flag. */
function unbrokenFlags(text: string): readonly (Markup | string)[] {
  return text.split(/(--[\w=-]+)/).map((each, i) => (i % 2 === 0 ? each : html`<span class="nowrap">${each}</span>`));
}

function causeLines(cause: Cause, told: (lines: readonly string[]) => readonly Markup[]): Markup {
  const { words, remedy } = cause;
  return html`${words !== '' && told([words, ...doubtLines(cause)])}
  ${remedy !== null && html`<p class="cause"><strong>${prose(remedy)}</strong></p>`}`;
}

function targetItem({ label, verdict }: TargetVerdict, facts: readonly Markup[]): Markup {
  return html`<li class="${tones[verdict]}">
    <span class="icon">${verdictIcon(verdict)}</span>
    <span><strong>${targetName(label)}</strong> <span class="word">${verdict}</span></span>
    ${facts}
  </li>`;
}

function troubleSection(findings: readonly Finding[], names: readonly string[]): Markup | null {
  if (findings.length === 0) return null;
  return html`<section>
    <h2>What to do</h2>
    ${findings.map((finding, i) => trouble(finding, { before: findings.slice(0, i), names }))}
  </section>`;
}

/** Does not repeat commands that an earlier finding (`before`) has shown. `names` are those of the members. */
function trouble(
  finding: Finding,
  { before, names }: { readonly before: readonly Finding[]; readonly names: readonly string[] },
): Markup {
  const { status, evidence, why, remedy, threshold, source } = finding;
  const commands = newCommands(finding.commands, before);
  return html`<div class="trouble">
    <h3>${statusIcon(status)} ${prose(capitalized(evidence, names))}</h3>
    <p>${prose(why)}</p>
    ${remedy !== null && html`<p><strong>${prose(remedy)}</strong></p>`}
    ${commands.length > 0 && html`<div class="commands">${commands.map(commandLine)}</div>`}
    <p class="remedy">Limit: ${prose(threshold)}. Source: ${source}.</p>
  </div>`;
}

function quietSection(findings: readonly Finding[]): Markup {
  return html`<section>
    <h2>What else was looked at</h2>
    ${findingTable(findings, 'seen')}
  </section>`;
}

/** Each check with its limit. */
export function findingTable(findings: readonly Finding[], seen: string): Markup {
  return table(
    [
      { title: '', kind: 'state' },
      { title: 'check', width: '30%' },
      seen,
      { title: 'limit', kind: 'quiet', width: '27%' },
    ],
    findings.map(({ status, title, evidence, threshold, why, remedy }) => [
      statusIcon(status),
      prose(title),
      html`${prose(evidence)}${(status === 'fail' || status === 'warn') && html`<span class="remedy">${why}</span>`}
      ${remedy !== null && html`<span class="remedy">${remedy}</span>`}`,
      prose(threshold),
    ]),
    'stack',
  );
}

function remarkSection(remarks: Remarks, names: readonly string[]): Markup {
  const { title, commands = [] } = remarks;
  return html`<section>
    <h2>${title}</h2>
    ${remarksIn(remarks, true, names).map((line) => html`<p>${prose(line)}</p>`)}
    ${commands.length > 0 && html`<div class="commands">${commands.map(commandLine)}</div>`}
  </section>`;
}

function blockSection(block: Block, names: readonly string[]): Markup | null {
  switch (block.kind) {
    case 'remarks':
      return remarkSection(block, names);
    case 'table':
      return tableSection(block);
    case 'contents':
      return contentsSection(block.contents);
    case 'traffic':
      return trafficSection(block.traffic);
    case 'clients':
      return clientSection(block.clients);
    case 'outages':
      return tableSection(outageTable(block.outages));
    case 'members':
      return lanesSection(block);
    case 'timeline':
      return tableSection(timelineTable(block.rows));
    // Only runs have these, and their page has parts of its own.
    case 'targets':
    case 'warnings':
    case 'output':
      return null;
  }
}

function timelineTable(timeline: readonly TimelineRow[]): Table {
  const clock = clocksFor(timeline.map(({ at }) => at));
  const rows = timeline.map(({ at, member, words }) => [clock(at), member, words]);
  return { kind: 'table', title: 'Timeline', of: 'settings', columns: ['time', 'member', 'event'], rows };
}

function tableSection(all: Table): Markup | null {
  const { title, rows } = all;
  if (rows.length === 0) return null;
  const left = rows.length - rowsMax;
  return html`<section>
    <h2>${title}</h2>
    ${answerTable({ ...all, rows: rows.slice(0, rowsMax) })}
    ${left > 0 && html`<p class="lead">${formatCount(left, 'more row')}: see --json.</p>`}
  </section>`;
}

function lanesSection({ members, causes }: Members): Markup | null {
  const spans = members.flatMap(({ lives }) => lives);
  if (spans.every(({ from }) => from === '')) return null; // lines without a time have no place on a lane
  const ends = [...spans.map(({ from }) => from), ...spans.map(({ to }) => to)].sort();
  const place = placeBetween(ends[0]!, ends.at(-1)!);
  const clock = clocksFor([ends[0]!, ends.at(-1)!]);
  return html`<section>
    <h2>Members</h2>
    <p class="lead">
      When each member wrote its log, and when it was the leader (thick). Red: what the answer is about.
    </p>
    <div class="lanes">
      ${members.map((member) =>
        lane(
          member,
          causes.filter((cause) => cause.members.length === 0 || cause.members.includes(member.name)),
          place,
        ),
      )}
      <div class="lane">
        <span></span><span class="ends"><span>${clock(ends[0]!)}</span><span>${clock(ends.at(-1)!)}</span></span>
      </div>
    </div>
  </section>`;
}

function lane(
  { name, version, lines, lives, leads }: ToldMember,
  wrong: readonly ToldSpan[],
  place: (span: ToldSpan) => string,
): Markup {
  const marks = (kind: string, of: readonly ToldSpan[]): Markup[] =>
    of.map((span) => html`<i class="${kind}" style="${place(span)}"></i>`);
  return html`<div class="lane">
    <span>${name} <small>${version ?? ''} ${formatCount(lines, 'line')}</small></span>
    <span class="track">${marks('life', lives)} ${marks('leads', leads)} ${marks('wrong', wrong)}</span>
  </div>`;
}

/** As CSS: the place of a span between two instants, at least a hair wide. */
function placeBetween(first: string, last: string): (span: ToldSpan) => string {
  const fromMs = Date.parse(first);
  const lengthMs = Math.max(1, Date.parse(last) - fromMs);
  const percent = (at: string): number => Math.min(100, Math.max(0, ((Date.parse(at) - fromMs) / lengthMs) * 100));
  return ({ from, to }) => {
    const width = Math.max(0.15, percent(to) - percent(from));
    return `left:${percent(from).toFixed(2)}%;width:${width.toFixed(2)}%`;
  };
}
