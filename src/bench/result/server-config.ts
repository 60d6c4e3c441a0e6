/** What a result records of the file of `--config`. */
import { z } from 'zod';

export const serverConfig = z.object({
  /** As typed. */
  file: z.string(),
  /** The etcd version that the file names, such as `3.6.4` or `3.6`; null if it names none. */
  version: z.string().nullable(),
  /** The flags, without dashes, and the Go variables that the members got from the file. */
  flags: z.record(z.string(), z.string()),
  env: z.record(z.string(), z.string()),
  /** The memory limit of the container or the unit; null if the file sets none. */
  memoryBytes: z.number().nullable(),
});

export type ServerConfig = Readonly<z.output<typeof serverConfig>>;
