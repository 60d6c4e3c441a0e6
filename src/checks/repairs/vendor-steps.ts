/** The steps for a distribution that no test runs: preserve the data, then follow the vendor's procedure. */
import { shellLine } from '../../base/shell-line.ts';
import type { Vendor } from './distribution.ts';
import { type Task, vendorGuides } from './distributions/vendors.ts';
import { byHand, on } from './plain.ts';
import type { HandStep, NamedMember } from './repair.ts';

export interface VendorTask {
  readonly task: Task;
  /** The members whose data the vendor's procedure deletes or overwrites. */
  readonly affected: readonly NamedMember[];
  /** The member to replace, or to recover from. */
  readonly member: NamedMember;
  /** The absolute path of the snapshot, for a restore. */
  readonly file?: string;
}

export const vendorProcedure = 'vendor procedure';

export function vendorSteps(vendor: Vendor, { task, affected, member, file = '' }: VendorTask): readonly HandStep[] {
  const { where, preserve, [task]: guide } = vendorGuides[vendor.id];
  const { title, url = vendor.source, command, traps } = guide;
  const preserving =
    where === null
      ? [byHand(on(...affected.map(({ name }) => name)), preserve(member))]
      : [byHand(where, affected.flatMap(preserve))];
  const host = where === null ? ` ${on(member.name)}` : '';
  return [
    ...preserving,
    byHand(vendorProcedure, [
      `# follow "${title}": ${url}`,
      ...(command === undefined ? [] : [`# its main command${host} is: ${shellLine(command(member, file))}`]),
      ...traps.map((trap) => `# caution: ${trap}`),
    ]),
  ];
}
