/**
 * Normalizes an IP address for comparison. IPv6 addresses are written as in Java: eight groups without leading zeros.
 * An IPv4-mapped IPv6 address becomes the IPv4 address.
 */
export function canonicalHost(host: string): string {
  if (!host.includes(':')) return host;
  const [, plain] = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(host) ?? [];
  if (plain !== undefined) return plain;
  const [address = '', zone] = host.toLowerCase().split('%');
  const [head = '', tail] = address.split('::');
  const first = groupsOf(head);
  const last = groupsOf(tail ?? '');
  const missing = tail === undefined ? 0 : Math.max(0, 8 - first.length - last.length);
  const groups = [...first, ...Array<string>(missing).fill('0'), ...last];
  return groups.join(':') + (zone === undefined ? '' : `%${zone}`);
}

function groupsOf(part: string): string[] {
  return part === '' ? [] : part.split(':').map((group) => group.replace(/^0+(?=.)/, ''));
}
