// `npm run verify -- [AREA...]`: every test of these areas, or of all areas, with all cases and etcd versions.
import { areas, loadPlan } from './plan.mjs';
import { Runner } from './runner.mjs';

const known = Object.keys(areas);
const names = process.argv.length > 2 ? process.argv.slice(2) : known;
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  console.error(`verify: unknown area "${unknown}"; choose from ${known.join(', ')}`);
  process.exit(2);
}

const runner = new Runner({ isFull: true });
const { files, problems } = loadPlan();
for (const problem of problems) runner.fail(problem);

if (!runner.hasFailed && (await runner.step('build', ['npm', 'run', '-s', 'build:modules']))) {
  for (const name of names) {
    runner.beginArea(name);
    if (name === 'unit') await runner.checkSource();
    await runner.testSelection({ ...areas[name], files: files.filter(({ area }) => area === name) });
  }
}
runner.finish();
