import type { Producer } from './producer.ts';

export const followUps: Producer = { findings: () => [] };
