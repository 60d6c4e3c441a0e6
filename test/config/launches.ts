/** What the readers find in a file, as short texts to compare. */
import { launchesIn } from '../../src/config/formats/index.ts';
import { amongFiles } from '../../src/config/text/written-files.ts';
import type { Launch } from '../../src/config/launch.ts';

export type Files = Readonly<Record<string, string>>;

export function launchesOf(path: string, text: string, others: Files = {}): Promise<readonly Launch[]> {
  const files = Object.entries(others).map(([name, content]) => ({ path: name, text: content }));
  return launchesIn(text, path, amongFiles(files));
}

/** `--name a ETCD_DATA_DIR=/d` for each launch: the arguments, then the variables of etcd by name. */
export async function startsIn(path: string, text: string, others: Files = {}): Promise<readonly string[]> {
  return (await launchesOf(path, text, others)).map(({ args, variables }) => {
    const set = variables
      .filter(({ name }) => name.startsWith('ETCD_'))
      .map(({ name, text: value }) => `${name}=${value}`);
    return [...args.map(({ text: word }) => word), ...set.sort()].join(' ');
  });
}
