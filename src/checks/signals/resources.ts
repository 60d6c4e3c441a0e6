import type { Producer } from './producer.ts';

export const resources: Producer = { findings: () => [] };
