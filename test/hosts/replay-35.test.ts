/** Histories of the repair model on etcd 3.5. */
import { etcd35Late } from '../tools/releases.ts';
import { replayHistories } from './replay.ts';

await replayHistories({ binary: etcd35Late.etcd, seed: 2 });
