/**
 * IP addresses and CIDR ranges as the host of an ACL. An IPv4 range matches only IPv4 clients, and an IPv6 range only
 * IPv6 clients.
 */
import ipaddr from 'ipaddr.js';

const { IPv4, IPv6 } = ipaddr;
/** IPv4-mapped addresses are the range ::ffff:0:0/96. */
const mappedPrefixLength = 96;

/**
 * Normalizes an IP address for comparison. IPv6 addresses are written as in Java: eight groups without leading zeros.
 * An IPv4-mapped IPv6 address becomes the IPv4 address. Any other text is returned unchanged.
 */
export function canonicalHost(host: string): string {
  if (!host.includes(':')) return host;
  // A dual-stack listener reports every IPv4 client in this form, so it is handled without parsing the address.
  const [, plain] = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/.exec(host) ?? [];
  if (plain !== undefined) return plain;
  const [text = '', zone] = host.toLowerCase().split('%');
  if (!IPv6.isValid(text)) return host;
  const address = IPv6.parse(text);
  if (address.isIPv4MappedAddress()) return address.toIPv4Address().toString();
  return address.toNormalizedString() + (zone === undefined ? '' : `%${zone}`);
}

/** Returns true for a range such as `10.0.0.0/8` or `2001:db8::/32`. */
export function isHostRange(text: string): boolean {
  // IPv4.isValidCIDR also accepts the octal and short forms of inet_aton, in which `010.1/8` is not the network 10.
  if (IPv4.isValidCIDRFourPartDecimal(text)) return true;
  if (text.includes('%') || !IPv6.isValidCIDR(text)) return false;
  // IPv4-mapped clients are authorized by their IPv4 address, so a range of mapped addresses would never match.
  const [address, prefixLength] = IPv6.parseCIDR(text);
  return prefixLength < mappedPrefixLength || !address.isIPv4MappedAddress();
}

/** Returns true if `range` is a CIDR range that contains the address. An IPv6 zone is ignored. */
export function isInRange(range: string, host: string): boolean {
  if (!range.includes('/') || !isHostRange(range)) return false;
  const [text = ''] = host.split('%');
  if (!ipaddr.isValid(text)) return false;
  const address = ipaddr.parse(text);
  const cidr = ipaddr.parseCIDR(range);
  return address.kind() === cidr[0].kind() && address.match(cidr);
}
