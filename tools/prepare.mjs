// `npm ci` builds the checkout. Three ways of npm need more care:
// - npx prepares a checkout once more when it links the checkout's own command into its cache. That took ten silent seconds
//   before the first run, for a build that is there already.
// - `npm install -g .` prepares a clone without having installed its packages. `npm ci` does that, and builds. npm hands down
//   `--global` and `--prefix` in variables, and both would make it install somewhere else.
// - `npm install -g` of a repository's address leaves links to a folder that npm removes: https://github.com/npm/cli/issues/4148
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const { npm_command, npm_config_global, _PACOTE_NO_PREPARE_: clonedByNpm } = process.env;
if (clonedByNpm && npm_config_global === 'true') {
  console.error('npm cannot install a Git URL globally. Clone the repository, then run in the clone: npm install -g .');
  process.exit(1);
}
const linkedByNpx = npm_command === 'exec' && existsSync('dist/cli/main.js');
const command = existsSync('node_modules/rolldown')
  ? 'npm run build'
  : 'npm ci --global=false --prefix=. --include=dev --prefer-offline --no-audit --no-fund';
if (!linkedByNpx) execSync(command, { stdio: 'inherit' });
