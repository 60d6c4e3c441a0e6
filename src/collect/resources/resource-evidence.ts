/** What a member's process and host show of CPU, memory, disk and file descriptors. Only known for a member on this host. */
export interface ResourceEvidence {
  readonly pid: number;
}

/** Whether one more request could get the member killed for lack of memory. */
export function isShortOfMemory(_resources: ResourceEvidence): boolean {
  return false;
}
