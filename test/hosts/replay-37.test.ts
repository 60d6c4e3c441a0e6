/** Histories of the repair model on etcd 3.7. */
import { etcd37 } from '../tools/releases.ts';
import { replayHistories } from './replay.ts';

await replayHistories({ binary: etcd37.etcd, seed: 1 });
