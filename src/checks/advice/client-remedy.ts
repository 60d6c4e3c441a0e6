/** The remedy for a problem that only a client's error shows. The catalogue's remedies may presume evidence from the server. */
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import { filled } from '../../troubles/tell.ts';
import { text } from '../../troubles/text/saved-clients.gen.ts';

const { ca, name, use, server, defrag } = text.remedy;
const remedies: Readonly<Partial<Record<TroubleId, string>>> = {
  'certificate-ca': ca,
  'certificate-name': name,
  'certificate-use': use,
  'data-permission': server,
  'disk-failed': server,
  removed: server,
  'removed-data': server,
  'unequal-clusters': server,
  'unequal-data': server,
};

export function clientRemedy(trouble: TroubleId, what?: string): string {
  return remedies[trouble] ?? filled(troubles[trouble].remedy, what === undefined ? {} : { what });
}

/** Null unless the message is etcdctl's timeout of a defragmentation. */
export function defragRemedy(message: string): string | null {
  return /Failed to defragment .{0,300}deadline exceeded/.test(message) ? defrag : null;
}
