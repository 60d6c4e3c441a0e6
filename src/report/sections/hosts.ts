/** The comparison of remote hosts. */
import { sentence } from '../answer-words.ts';
import { hostTables } from '../host-table.ts';
import { html, type Markup } from '../markup.ts';
import { answerTable, openPart } from '../page-parts.ts';
import type { ReportInput } from '../report-input.ts';

export function hostsSection({ verdict }: ReportInput): Markup | null {
  const { placement, names } = verdict;
  if (placement === undefined) return null;
  const tables = hostTables(verdict);
  return openPart(
    tables[0]!.title,
    placement.warnings.map((warning) => html`<p><strong>${sentence(warning, names)}</strong></p>`),
    placement.notes.map((note) => html`<p class="lead">${sentence(note, names)}</p>`),
    tables.map((table) => answerTable(table, 'tight wraps')),
  );
}
