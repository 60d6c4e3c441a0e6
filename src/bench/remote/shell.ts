/** All that ssh and Kubernetes provide to a run: a POSIX shell on each host. preflight.ts and deploy-agent.ts do the rest. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { VolumeSurvey } from '../result/placement.ts';

export interface Shell {
  /** A valid hostname, unique among the members. */
  readonly name: string;
  /** Where other hosts reach it; null for the address at which ssh did. */
  readonly address: string | null;
  /** As the user passes it to ssh. */
  readonly destination?: string;
  /** ssh or kubectl. Its stdin and stdout are those of the shell. */
  readonly process: ChildProcessWithoutNullStreams;
}

export interface Shells {
  readonly members: readonly Shell[];
  /** It may be a member. Null if the survey chooses. */
  readonly generator: Shell | null;
  readonly volumes?: VolumeSurvey;
}

export type Ports = Record<'clientPort' | 'peerPort', number>;

/** What the set-up of a run needs from the command. */
export interface Setup {
  readonly signal: AbortSignal;
  readonly onProgress: (status: string) => void;
  readonly warn: (line: string) => void;
  /** Throws a Failure unless the user agrees. */
  readonly confirm: (statement: string) => Promise<void>;
  /** Registers a cleanup for the end of the run. The last one runs first. */
  readonly defer: (cleanup: () => Promise<void>) => void;
}

/** `node-a`, and `node-a-2` for the second one. */
export function numberDuplicates(names: readonly string[]): readonly string[] {
  return names.map((name, i) => {
    const earlier = names.slice(0, i).filter((each) => each === name).length;
    return earlier === 0 ? name : `${name}-${earlier + 1}`;
  });
}
