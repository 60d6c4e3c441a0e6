import type { Producer } from './producer.ts';

export const rpcErrors: Producer = { findings: () => [] };
