/** What the output of dmesg, df and fio says about a host. */
export interface HostRecord {
  readonly kind: 'kernel' | 'filesystems' | 'fio';
}
