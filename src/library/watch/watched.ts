/** What a continuous check needs from a cluster, whichever way it reaches the members. */
import type { Answer } from '../../checks/answer.ts';
import type { Profile } from '../../checks/profiles.ts';
import type { MemberBoard } from '../../collect/member-board.ts';
import type { CheckRequest, SourceContext } from '../../collect/sources/request.ts';
import type { Diagnosis } from '../pipeline.ts';

export interface RepeatedCheck {
  readonly request: CheckRequest;
  readonly context: SourceContext;
  readonly profile: Profile;
  /** Gets every sample, for a view of the members. */
  readonly board?: MemberBoard;
}

export interface Watched {
  /** A full check. Throws a Failure if no member responds, with the exit code `inconclusive` if a tunnel may be at fault. */
  check(): Promise<Diagnosis>;
  /** May be called while a check or another sample is under way. */
  look(): Promise<Look>;
  /** A separate check, with `--traffic` for this time. Throws a Failure without a client connection. */
  traffic(timeMs: number): Promise<Diagnosis>;
  close(): void | Promise<void>;
}

/** A sample, which costs the cluster next to nothing. */
export interface Look {
  /** Equal as long as nothing has changed that a member reports at once. */
  readonly seen: string;
  /** The last full check, judged again by what the members did since the previous sample; null if there was none. */
  readonly answer: Answer | null;
}
