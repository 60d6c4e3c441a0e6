/**
 * A look at a cluster that costs it next to nothing: one status and one list of each member. It only tells whether something is
 * different from before, and then a whole check says what.
 *
 * Promises: it writes nothing, and nothing that it asks goes through the log. Each look connects anew, as clients do: a member that
 * takes no connections, or has another certificate, is different.
 */
import { answerAt } from './ask-servers.ts';
import { hex, type Place, type ServerCalls } from './server-calls.ts';

/** Equal texts: who answers and leads, the members and the alarms are as before. */
export async function quickLook(places: readonly Place[], calls: ServerCalls): Promise<string> {
  const states = await Promise.all(places.map((place) => stateAt(place, calls).catch(() => 'no answer')));
  return states.join('\n');
}

/** Without who answers: behind a load balancer that is another one each time. */
async function stateAt(place: Place, calls: ServerCalls): Promise<string> {
  const { status, errors, list } = await answerAt(place, calls);
  const members = (list ?? []).map(
    ({ ID, name, isLearner }) => `${hex(ID)}${name === '' ? '?' : ''}${isLearner ? '-' : ''}`,
  );
  return [status.value?.leaderId, status.value?.version, ...errors.toSorted(), ...members.toSorted()].join(' ');
}
