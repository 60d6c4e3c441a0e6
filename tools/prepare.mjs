// Builds the checkout for `npm ci`, `npm install` and `npm pack`. Four cases need more care:
// - npx prepares a checkout again when it links the checkout's own command into its cache. Building again takes ten silent seconds.
// - npm 10 runs this script even for `npm pack --ignore-scripts`. A build would replace dist/ while tests are using it.
// - Up to npm 11, `npm install -g .` prepares a clone without installing its dependencies. `npm ci` installs them, and builds. npm passes
//   `--global` and `--prefix` on in variables, and both would make it install somewhere else. npm 12 does not run this script then.
// - `npm install -g` of a Git URL leaves links to a directory that npm removes: https://github.com/npm/cli/issues/4148
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const { npm_command, npm_config_global, npm_config_ignore_scripts, _PACOTE_NO_PREPARE_: clonedByNpm } = process.env;
if (clonedByNpm && npm_config_global === 'true') {
  console.error(
    'npm cannot install a Git URL globally. Run "npm pack --allow-git=all" with the URL, then "npm install -g" with the tarball.',
  );
  process.exit(1);
}
const linkedByNpx = npm_command === 'exec' && existsSync('dist/cli/main.js');
const command = existsSync('node_modules/rolldown')
  ? 'npm run build'
  : 'npm ci --global=false --prefix=. --include=dev --prefer-offline --no-audit --no-fund';
if (!linkedByNpx && npm_config_ignore_scripts !== 'true') execSync(command, { stdio: 'inherit' });
