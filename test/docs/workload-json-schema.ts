/** The JSON schema of workload files, as far as the reference tables read it. */
import { workloadJsonSchema } from '../../src/bench/workload/workload-schema.ts';

export interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: string;
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

export const workloadFileSchema = JSON.parse(workloadJsonSchema()) as Schema;
