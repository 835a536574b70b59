/**
 * IP addresses and CIDR ranges as the host of an ACL. An IPv4 range matches only IPv4 clients, and an IPv6 range only
 * IPv6 clients.
 */

interface Address {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

export interface HostRange extends Address {
  readonly prefixLength: number;
}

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

/** Parses a range such as `10.0.0.0/8` or `2001:db8::/32`. Returns undefined for any other text. */
export function parseHostRange(text: string): HostRange | undefined {
  const [, host = '', length] = /^([^/]{1,39})\/(\d{1,3})$/.exec(text) ?? [];
  const address = parseAddress(host);
  const prefixLength = Number(length);
  if (address === undefined || prefixLength > address.bits) return undefined;
  // IPv4-mapped clients are authorized by their IPv4 address, so a range of mapped addresses would never match.
  const isMapped = prefixLength >= 96 && address.value >> 32n === 0xffffn;
  return isMapped ? undefined : { ...address, prefixLength };
}

/** Returns true if `range` is a CIDR range that contains the address. An IPv6 zone is ignored. */
export function isInRange(range: string, host: string): boolean {
  const parsed = range.includes('/') ? parseHostRange(range) : undefined;
  const address = parsed && parseAddress(host.split('%')[0] ?? '');
  if (parsed === undefined || address?.bits !== parsed.bits) return false;
  const hostBits = BigInt(parsed.bits - parsed.prefixLength);
  return address.value >> hostBits === parsed.value >> hostBits;
}

function parseAddress(text: string): Address | undefined {
  if (!text.includes(':')) {
    const octets = text.split('.');
    if (octets.length !== 4 || !octets.every((octet) => /^\d{1,3}$/.test(octet) && Number(octet) < 256))
      return undefined;
    return { bits: 32, value: octets.reduce((value, octet) => (value << 8n) | BigInt(Number(octet)), 0n) };
  }
  const [head = [], tail, ...more] = text.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const omitted = tail === undefined ? [] : Array<string>(Math.max(1, 8 - head.length - tail.length)).fill('0');
  const groups = [...head, ...omitted, ...(tail ?? [])];
  if (more.length > 0 || groups.length !== 8 || !groups.every((group) => /^[\da-f]{1,4}$/i.test(group)))
    return undefined;
  return { bits: 128, value: groups.reduce((value, group) => (value << 16n) | BigInt(`0x${group}`), 0n) };
}
