/** max.connections.per.ip.overrides, read alike by the controller that takes it and the brokers that follow it. */
import { ConfigError } from './config-value.ts';

export const overridesKey = 'max.connections.per.ip.overrides';

/** `10.0.0.7:100,::1:5` */
export function limitsByAddress(text: string): ReadonlyMap<string, number> {
  const entries = text
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
  return new Map(
    entries.map((entry) => {
      const [, address = '', count] = /^(.*):(\d+)$/.exec(entry) ?? [];
      if (isAddress(address)) return [asSocketsTell(address), Number(count)];
      throw new ConfigError(
        overridesKey,
        `${overridesKey}: "${entry}" is no address with a number, as 10.0.0.7:100 is`,
      );
    }),
  );
}

function isAddress(text: string): boolean {
  if (/^[\da-f.]*:[\da-f.:]+(%.+)?$/i.test(text)) return URL.canParse(`http://[${text.split('%')[0]}]`);
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
}

/** IPv6 in its shortest form, which is not Java's; IPv4 as such, also where it is mapped into IPv6. */
function asSocketsTell(address: string): string {
  if (!address.includes(':')) return address;
  const [bare, ...zone] = address.split('%');
  const shortest = new URL(`http://[${bare}]`).hostname.slice(1, -1);
  const mapped = /^::ffff:(\w+):(\w+)$/.exec(shortest);
  if (mapped === null) return [shortest, ...zone].join('%');
  const groups = mapped.slice(1).map((group) => Number.parseInt(group, 16));
  return groups.flatMap((group) => [group >> 8, group & 0xff]).join('.');
}
