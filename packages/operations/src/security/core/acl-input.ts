/**
 * Parses the principal and the host of a new ACL. As in Kafka, a broker stores almost any text, and a Deny entry that
 * can never match denies nothing. The console's page imports this file, so it must not use Node.js.
 */
import { parseName } from '@tidelog/base/typed-input';

const octet = /^(0|[1-9]\d{0,2})$/;

/** Accepts `User:alice`, and the shorthand `alice`. */
export function parsePrincipal(text: string): string {
  if (!text.includes(':')) return `User:${parseName(text)}`;
  const name = text.slice(text.indexOf(':') + 1);
  if (text.startsWith('User:') && name !== '') return `User:${parseName(name)}`;
  throw new Error(`The principal "${text}" matches no client. Write User:${name || 'alice'}, with a capital U`);
}

/** Accepts an IP address, a CIDR range or `*`. The controller checks the length of a range's prefix. */
export function parseHost(typed: string): string {
  const text = typed.trim();
  const address = text.replace(/\/\d{1,3}$/, '');
  const octets = address.split('.');
  const isV4 = octets.length === 4 && octets.every((one) => octet.test(one) && Number(one) <= 255);
  const [, v6] = /^([\da-f:.]+)(%\w+)?$/i.exec(address) ?? [];
  if (text === '*' || isV4 || (v6 !== undefined && URL.canParse(`http://[${v6}]`))) return text;
  throw new Error(`The host "${text}" matches no client. Expected an IP address, a range such as 10.0.0.0/8, or *`);
}
