/**
 * Divides the files that the process may open. Each connection is one, and a node that cannot open the next file of its log
 * has to end. So clients get all but 150 of them, as in etcd. Members and scrapers have their own places among these,
 * because a member full of idle clients must still follow its leader and show its metrics.
 */
import { openFilesMax } from '../../metrics/process-metrics.ts';
import { ConnectionLimit } from '../../wire/connection-limit.ts';
import type { Logger } from '../ports.ts';

/** The log, the backend, snapshots, connections to other members, and the two below. */
const reservedFiles = 150;
/** A member needs a few connections to each other one. */
const peersMax = 50;
const scrapersMax = 30;
/** Each connection needs some KB of memory, so a higher limit of files does not raise this. */
const clientsMax = 20_000;

export interface ConnectionRoom {
  /** Each is shared by all listeners of its kind. */
  readonly clients: ConnectionLimit;
  readonly peers: ConnectionLimit;
  readonly metrics: ConnectionLimit;
}

export function connectionRoom(logger: Logger, filesMax = openFilesMax() ?? Infinity): ConnectionRoom {
  const spare = Math.max(filesMax - reservedFiles, Math.floor(filesMax / 2));
  const max = Math.min(clientsMax, spare);
  const clients = new ConnectionLimit(max, {
    onFull: () => {
      logger.warn('no more client connections are accepted until others end; new clients have to wait', {
        'open-connections': max,
        ...(max < clientsMax ? { 'open-files-limit': filesMax, advice: raise } : {}),
      });
    },
    onRoom: () => logger.info('client connections are accepted again', { 'connections-limit': max }),
  });
  return { clients, peers: new ConnectionLimit(peersMax), metrics: new ConnectionLimit(scrapersMax) };
}

const raise = 'close idle clients, or raise the open file limit: LimitNOFILE= in systemd, or ulimit -n';
