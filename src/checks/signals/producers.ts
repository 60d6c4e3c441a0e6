/** The producers that follow the basic checks of a live cluster. */
import { drift } from './drift.ts';
import { flags } from './flags.ts';
import { followUps } from './follow-ups.ts';
import { network } from './network.ts';
import { tlsFiles } from './obstacles.ts';
import type { Producer } from './producer.ts';
import { resources } from './resources.ts';
import { rpcErrors } from './rpc-errors.ts';
import { separateCluster } from './separate-cluster.ts';

export const producers: readonly Producer[] = [
  resources,
  network,
  followUps,
  rpcErrors,
  drift,
  flags,
  tlsFiles,
  separateCluster,
];
