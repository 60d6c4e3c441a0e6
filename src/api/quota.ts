/** The storage quota without --quota-backend-bytes. */
export const defaultQuotaBytes = 2 * 2 ** 30;
