import type { Producer } from './producer.ts';

export const network: Producer = { findings: () => [] };
