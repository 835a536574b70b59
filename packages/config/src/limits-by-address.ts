/** Parses `max.connections.per.ip.overrides`, both for validation on the controller and for use on brokers. */
import { ConfigError } from './config-value.ts';
import { splitList } from './node/endpoints.ts';

export const overridesKey = 'max.connections.per.ip.overrides';

/** Parses a list such as `10.0.0.7:100,::1:5` into connection limits by normalized IP address. */
export function limitsByAddress(text: string): ReadonlyMap<string, number> {
  return new Map(
    splitList(text).map((entry) => {
      const [, address = '', count] = /^(.*):(\d+)$/.exec(entry) ?? [];
      if (isAddress(address)) return [normalizeAddress(address), Number(count)];
      throw new ConfigError(
        overridesKey,
        `${overridesKey}: invalid entry "${entry}": expected <address>:<limit>, for example 10.0.0.7:100`,
      );
    }),
  );
}

function isAddress(text: string): boolean {
  if (/^[\da-f.]*:[\da-f.:]+(%.+)?$/i.test(text)) return URL.canParse(`http://[${text.split('%')[0]}]`);
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
}

/** Returns the address as Node.js sockets report it: IPv6 compressed (unlike Java), and IPv4-mapped as plain IPv4. */
function normalizeAddress(address: string): string {
  if (!address.includes(':')) return address;
  const [bare, ...zone] = address.split('%');
  const shortest = new URL(`http://[${bare}]`).hostname.slice(1, -1);
  const mapped = /^::ffff:(\w+):(\w+)$/.exec(shortest);
  if (mapped === null) return [shortest, ...zone].join('%');
  const groups = mapped.slice(1).map((group) => Number.parseInt(group, 16));
  return groups.flatMap((group) => [group >> 8, group & 0xff]).join('.');
}
