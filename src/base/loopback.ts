/** Whether a hostname, an IP address or the host of a URL is a loopback address. A URL may have a placeholder for its port. */
export function isLoopback(hostOrUrl: string): boolean {
  return /^(?:::1$|(?:https?:\/\/)?(?:localhost|127\.[\d.]+|\[::1\])(?:[:/]|$))/.test(hostOrUrl);
}
