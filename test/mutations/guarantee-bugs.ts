/** Each of these removes one mechanism that a property in test/checks/guarantees relies on. */
import type { PlantedBug } from './planted-bug.ts';

export const guaranteeBugs: readonly (PlantedBug & { readonly test: string })[] = [
  {
    test: 'failing-writes',
    what: 'the verdict ignores the impact',
    file: 'evidence/judge.ts',
    good: 'withFailingWrites(reported, impact)',
    bad: 'reported',
  },
  {
    test: 'failing-writes',
    what: 'a status refutes a rejected write',
    file: 'assess/impact.ts',
    good: "(failedWrites(current, members, evidence) ?? 'work')",
    bad: "'work'",
  },
  {
    test: 'failing-clients',
    what: 'the sample of errors is ignored',
    file: 'requests/rpc-failures.ts',
    good: '...sustainedFailures(samples), ',
    bad: '',
  },
  {
    test: 'cuts',
    what: 'the verdict ignores cuts',
    file: 'evidence/judge.ts',
    good: 'cuts: cutsIn(of)',
    bad: 'cuts: []',
  },
  { test: 'cuts', what: 'a bundle loses the cuts', file: 'evidence/redaction.ts', good: 'cuts: sharedCuts,', bad: '' },
  {
    test: 'long-logs',
    what: 'a flood displaces the later events',
    file: 'logs/process-log.ts',
    good: 'const name = groupOf(more);',
    bad: 'if (this.entries.length >= 15_000) return; const name = groupOf(more);',
  },
  {
    test: 'long-logs',
    what: 'fatal lines are not quoted',
    file: 'evidence/judge.ts',
    good: 'withFatalLines(advised, of)',
    bad: 'advised',
  },
  {
    test: 'secrets',
    what: 'the evidence is not redacted',
    file: 'evidence/redaction.ts',
    good: 'texts.set(value, redact(value))',
    bad: 'texts.set(value, value)',
  },
  {
    test: 'secrets',
    what: 'error messages are not redacted',
    file: 'base/failure.ts',
    good: 'super(redact(message),',
    bad: 'super(message,',
  },
  {
    test: 'secrets',
    what: 'a quotation is shortened before it is redacted',
    file: 'troubles/tell.ts',
    good: 'text.length > charsMax ? redact(text) : text',
    bad: 'text',
  },
  {
    test: 'suite-claims',
    what: 'a suite names the load of its file',
    file: 'suite/suite-verdict.ts',
    good: 'formatList(names) || null',
    bad: 'suite.load',
  },
];
