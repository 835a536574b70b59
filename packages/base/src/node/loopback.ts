/** Returns true if the host name or IP address is a loopback address. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}

/**
 * Returns the host that Node.js must listen on to behave like Java. 0.0.0.0 becomes empty, which includes IPv6 if that
 * is available. localhost becomes 127.0.0.1, whichever address the system prefers, and `addIpv6Loopback` adds ::1.
 */
export function bindHostOf(host: string): string {
  if (host === '0.0.0.0') return '';
  return host === 'localhost' ? '127.0.0.1' : host;
}
