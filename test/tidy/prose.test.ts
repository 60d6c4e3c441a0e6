/** The sentences of checks and repairs are in the catalogue (troubles/text), and not in their code. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';

const src = join(import.meta.dirname, '../../src');

/** These quote etcd, systemd or the titles of vendors' pages, or hold shell scripts, assertions or the text of an old format. */
const quoting = [
  'checks/config/start-faults.ts',
  'checks/evidence/migrate.ts',
  'checks/linearizability.ts',
  'checks/log/refusals.ts',
  'checks/profiles.ts',
  'checks/repairs/distributions/kubeadm.ts',
  'checks/repairs/distributions/systemd.ts',
  'checks/repairs/distributions/vendors.ts',
  'checks/repairs/host-commands.ts',
  'fix/restore-commands.ts',
  'fix/ssh/scripts.ts',
];

const english = /\b(the|is|are|of|and|it|to|not|a) [a-z]+ [a-z]+|[a-z]+ (the|is|are|of|and|it|to|not) [a-z]+/;

function hasProse(node: ts.Node): boolean {
  const isText = ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node);
  return (isText && english.test(node.text)) || ts.forEachChild(node, hasProse) === true;
}

it('src/checks and src/fix contain no hard-coded sentences, except in the files that quote other programs', () => {
  const files = ['checks', 'fix'].flatMap((folder) =>
    readdirSync(join(src, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  );
  const withProse = files.filter(
    (name) =>
      name.endsWith('.ts') &&
      hasProse(ts.createSourceFile(name, readFileSync(join(src, name), 'utf8'), ts.ScriptTarget.Latest)),
  );
  expect(withProse.toSorted()).toEqual(quoting);
});
