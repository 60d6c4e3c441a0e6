/** The timeline as reports and `--json` see it. */
import type { MemberLog } from '../../logs/story.ts';

export interface ToldOutage extends ToldSpan {
  readonly seconds: number;
  /** It was longer: the logs begin or end inside of it, or do not say when it began or was over. */
  readonly isAtLeast: boolean;
  /** The id of one of the causes. */
  readonly cause: string;
  readonly member: string | null;
}

export interface ToldMember extends Pick<MemberLog, 'name' | 'id' | 'version' | 'lines'> {
  /** What each of its processes has written. */
  readonly lives: readonly ToldSpan[];
  /** When it was the leader. */
  readonly leads: readonly ToldSpan[];
}

export interface ToldSpan {
  readonly from: string;
  readonly to: string;
}

export interface TimelineRow {
  readonly at: string;
  readonly to: string;
  readonly member: string;
  readonly kind: string;
  readonly words: string;
}
