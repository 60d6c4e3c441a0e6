/** What is found in a text of YAML, in a form that is quick to compare. */
import { Failure } from '../../src/base/failure.ts';
import type { Launch } from '../../src/config/launch.ts';
import { type Files, launchesOf } from './launches.ts';

/** `files` are those that the text may name. */
export async function launchesIn(text: string, files: Files = {}): Promise<readonly Launch[]> {
  return launchesOf('a.yaml', text, files).catch(() => []);
}

/** What a file is called that starts no etcd, and what to do: `a Kubernetes Service: give the pod that it leads to`. */
export async function kindOf(text: string): Promise<string> {
  const thrown: unknown = await launchesOf('a.yaml', text).catch((failure: unknown) => failure);
  if (!(thrown instanceof Failure)) return 'it starts one';
  return `${thrown.message.replace('a.yaml does not start etcd: it is ', '')}: ${thrown.remedy}`;
}

/** `LINE: WORD` each, with the variables of etcd as `NAME=value`. */
export function wordsOf({ args, variables }: Launch): string[] {
  return [
    ...args.map(({ text, line }) => `${line}: ${text}`),
    ...variables.flatMap(({ name, text, line }) => (name.startsWith('ETCD_') ? [`${line}: ${name}=${text}`] : [])),
  ];
}
