/**
 * Resolves host names so that a name whose DNS server does not respond delays nothing else.
 *
 * `dns.lookup` runs getaddrinfo(3) in the thread pool. It cannot be canceled, and by default two such calls block all
 * other lookups and half of the threads for disk I/O and compression. This module therefore runs one call at a time,
 * which all callers for that name share. While that call is stalled, the waiting names are resolved from the hosts file
 * and with DNS queries that need no thread. Without a stall, every result comes from the operating system.
 */
import type * as Dns from 'node:dns';
import type { LookupAddress, LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { realTime } from './node-real-time.ts';
import type { Millis } from '../world/world.ts';

export interface NameResolverOptions {
  /** Resolves a name with getaddrinfo(3). */
  readonly system: (host: string, options: LookupOptions) => Promise<LookupAddress[]>;
  /** Resolves a name without holding a thread. Returns no address for an unknown name, and undefined on failure. */
  readonly direct: (host: string, options: LookupOptions) => Promise<LookupAddress[] | undefined>;
}

interface SystemLookup extends PromiseWithResolvers<LookupAddress[]> {
  readonly host: string;
  readonly options: LookupOptions;
  isStarted: boolean;
}

/** How long the lookups of other names may delay a lookup in total. */
const otherNameMs: Millis = 200;
/**
 * How long a caller waits for the running lookup of its own name. The wait is longer because the operating system can
 * know better than a direct query, for example with the split DNS of a VPN.
 */
const sameNameMs: Millis = 2000;

export class NameResolver {
  readonly #options: NameResolverOptions;
  /** The lookups that have no result yet, oldest first. */
  readonly #pending = new Map<string, SystemLookup>();
  #running: { readonly lookup: SystemLookup; readonly since: Millis } | undefined;

  constructor(options: NameResolverOptions) {
    this.#options = options;
  }

  async resolve(host: string, options: LookupOptions): Promise<LookupAddress[]> {
    const key = `${host} ${options.family} ${options.hints}`;
    const lookup = this.#pending.get(key) ?? {
      host,
      options,
      isStarted: false,
      ...Promise.withResolvers<LookupAddress[]>(),
    };
    this.#pending.set(key, lookup);
    this.#startNext();
    const calledAt = realTime.monotonic();
    const bypassIfStalled = (): void => {
      if (this.#running === undefined) return;
      const { lookup: running, since } = this.#running;
      const dueAt = running === lookup ? since + sameNameMs : Math.min(since, calledAt) + otherNameMs;
      const waitMs = dueAt - realTime.monotonic();
      if (waitMs > 0) timer = realTime.after(Math.min(waitMs, otherNameMs), bypassIfStalled);
      else void this.#resolveDirectly(lookup);
    };
    let timer = realTime.after(0, bypassIfStalled);
    try {
      return await lookup.promise;
    } finally {
      timer.cancel();
    }
  }

  async #resolveDirectly(lookup: SystemLookup): Promise<void> {
    const addresses = await this.#options.direct(lookup.host, lookup.options);
    if (addresses === undefined) return;
    if (addresses.length > 0) {
      this.#remove(lookup);
      lookup.resolve(addresses);
    } else if (!lookup.isStarted) {
      // The operating system may have other sources of names, such as mDNS. DNS responds, so this call will not stall.
      await this.#run(lookup);
    }
  }

  #startNext(): void {
    const lookup = [...this.#pending.values()].find(({ isStarted }) => !isStarted);
    if (this.#running !== undefined || lookup === undefined) return;
    this.#running = { lookup, since: realTime.monotonic() };
    void this.#run(lookup).finally(() => {
      this.#running = undefined;
      this.#startNext();
    });
  }

  #run(lookup: SystemLookup): Promise<void> {
    lookup.isStarted = true;
    const result = this.#options.system(lookup.host, lookup.options);
    return result.finally(() => this.#remove(lookup)).then(lookup.resolve, lookup.reject);
  }

  #remove(lookup: SystemLookup): void {
    for (const [key, one] of this.#pending) if (one === lookup) this.#pending.delete(key);
  }
}

/** Returns the addresses that a hosts(5) file lists for a name. */
export function addressesInHosts(hosts: string, host: string): LookupAddress[] {
  return wordsByLine(hosts.toLowerCase())
    .filter((words) => words.includes(host.toLowerCase(), 1))
    .map(([address = '']) => ({ address, family: address.includes(':') ? 6 : 4 }));
}

/** Returns the names to query for a host, in the order that the search list and `ndots` of resolv.conf(5) define. */
export function namesToQuery(resolvConf: string, host: string): string[] {
  if (host.endsWith('.')) return [host];
  const lines = wordsByLine(resolvConf);
  const domains = lines.findLast(([key]) => key === 'search' || key === 'domain')?.slice(1) ?? [];
  const ndots = lines.flat().findLast((word) => word.startsWith('ndots:')) ?? 'ndots:1';
  const searched = domains.filter((domain) => domain !== '.').map((domain) => `${host}.${domain}`);
  return host.split('.').length > Number(ndots.slice('ndots:'.length)) ? [host, ...searched] : [...searched, host];
}

function wordsByLine(text: string): string[][] {
  return text.split('\n').map((line) => line.replace(/[#;].*/s, '').match(/\S+/g) ?? []);
}

async function lookUpDirectly(host: string, { family = 0 }: LookupOptions): Promise<LookupAddress[] | undefined> {
  const { readFile } = process.getBuiltinModule('node:fs/promises');
  const families = [4, 6].filter((one) => family === 0 || `${family}`.endsWith(`${one}`));
  const etc = process.platform === 'win32' ? `${process.env['SystemRoot']}/System32/drivers/etc` : '/etc';
  const read = (name: string): Promise<string> =>
    readFile(`${etc}/${name}`, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return '';
      throw error;
    });
  try {
    const listed = addressesInHosts(await read('hosts'), host).filter((one) => families.includes(one.family));
    if (listed.length > 0) return listed;
    const resolver = new (nodeDns().promises.Resolver)({ timeout: 2000, tries: 2 });
    for (const name of namesToQuery(await read('resolv.conf'), host)) {
      for (const one of families) {
        const addresses = await (one === 4 ? resolver.resolve4(name) : resolver.resolve6(name)).catch(noneIfUnknown);
        if (addresses.length > 0) return addresses.map((address) => ({ address, family: one }));
      }
    }
    return [];
  } catch {
    // After a timeout or an unreadable file, a later source could name the wrong host. The system lookup decides.
    return undefined;
  }
}

function noneIfUnknown(error: NodeJS.ErrnoException): string[] {
  if (error.code === 'ENOTFOUND' || error.code === 'ENODATA') return [];
  throw error;
}

const nodeDns = (): typeof Dns => process.getBuiltinModule('node:dns');

/** The original `dns.lookup`, once `isolateAllLookups` has replaced it. */
let replacedLookup: typeof Dns.lookup | undefined;

/** The thread pool belongs to the process, so all clients and nodes in it share one resolver. */
const sharedResolver = new NameResolver({
  direct: lookUpDirectly,
  system: (host, options) =>
    new Promise((resolve, reject) => {
      (replacedLookup ?? nodeDns().lookup)(host, { ...options, all: true }, (error, addresses) =>
        error ? reject(error) : resolve(addresses),
      );
    }),
});

/** A replacement for `dns.lookup` in the `lookup` option of a socket. */
export const isolatedLookup: LookupFunction = (host, options, callback) => {
  const onResolved = (addresses: LookupAddress[]): void => {
    const [first] = addresses;
    if (options.all === true || first === undefined) callback(null, addresses);
    else callback(null, first.address, first.family);
  };
  const onFailed = (error: NodeJS.ErrnoException): void => callback(error, []);
  sharedResolver.resolve(host, options).then(onResolved, onFailed);
};

/**
 * Makes every socket of this thread use `isolatedLookup`, including those of `fetch` and the AWS SDK. This is for a
 * process or worker thread that Tidelog owns, because it replaces `dns.lookup`.
 */
export function isolateAllLookups(): void {
  const dns = nodeDns();
  const original = (replacedLookup ??= dns.lookup);
  dns.lookup = ((...args: Parameters<LookupFunction>): void => {
    Reflect.apply(args[1]?.all === true ? isolatedLookup : original, dns, args);
  }) as typeof dns.lookup;
}
