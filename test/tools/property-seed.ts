/** Seeds the property tests (`setupFiles` in vitest.config.ts). */
import fc from 'fast-check';
import { seed } from './cases.ts';

fc.configureGlobal({ seed });
