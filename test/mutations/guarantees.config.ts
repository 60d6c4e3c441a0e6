/** Runs the guarantees on source that has the bug whose name is in PLANTED_BUG. */
import { defineConfig } from 'vitest/config';
import { guaranteeBugs } from './guarantee-bugs.ts';

const bug = guaranteeBugs.find(({ what }) => what === process.env['PLANTED_BUG'])!;

export default defineConfig({
  plugins: [
    {
      name: 'bug',
      enforce: 'pre',
      transform: (code, id) => (id.endsWith(bug.file) ? code.replace(bug.good, () => bug.bad) : null),
    },
  ],
  test: {
    include: [`test/checks/guarantees/${bug.test}.test.ts`],
    setupFiles: ['test/tools/property-seed.ts'],
    testTimeout: 120_000,
    bail: 1,
  },
});
