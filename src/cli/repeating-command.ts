/** The user's command line, as reports and bundles may show it. */
import { withoutPrometheusSecrets } from './prometheus-options.ts';

/**
 * The command that repeats the run, without the password. `npmCommand` is the variable npm_command: `exec` under npx, where
 * the shell does not know `bench`. Outside a clone, npx without --no-install would fetch somebody else's package.
 */
export function repeatingCommand(words: readonly string[], npmCommand: string | undefined): string[] {
  const program = npmCommand === 'exec' ? ['npx', '--no-install', 'bench'] : ['bench'];
  const kept = withoutPrometheusSecrets(words);
  return [...program, ...kept.map((word, at) => withoutPassword(word, kept[at - 1] ?? ''))];
}

/** `--user name:secret` and `--user=name:secret`. */
function withoutPassword(word: string, before: string): string {
  if (before === '--user') return word.replace(/:.*$/s, '');
  return word.replace(/^(--user=[^:]*):.*$/s, '$1');
}
