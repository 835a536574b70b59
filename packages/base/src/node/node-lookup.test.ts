import type { LookupAddress } from 'node:dns';
import { expect, test } from 'vitest';
import { addressesInHosts, NameResolver, namesToQuery } from './node-lookup.ts';
import { pause } from '../testing/loop-time.ts';

const at = (address: string): LookupAddress[] => [{ address, family: 4 }];

/** Returns a resolver that gets no response for names that start with `dead`, and the names of its system lookups. */
function resolverWithDeadNames(): { resolver: NameResolver; systemLookups: string[] } {
  const systemLookups: string[] = [];
  const resolver = new NameResolver({
    system: (host) => {
      systemLookups.push(host);
      if (host === 'unknown') return Promise.reject(new Error('ENOTFOUND'));
      return host.startsWith('dead') ? new Promise(() => {}) : Promise.resolve(at('10.0.0.1'));
    },
    direct: (host) => Promise.resolve(directResultOf(host)),
  });
  return { resolver, systemLookups };
}

function directResultOf(host: string) {
  if (host.startsWith('dead')) return undefined;
  return host === 'live' ? at('10.0.0.2') : [];
}

test('without a stall, the operating system resolves every name, and no result is cached', async () => {
  const { resolver, systemLookups } = resolverWithDeadNames();
  await expect(resolver.resolve('unknown', {})).rejects.toThrow('ENOTFOUND');
  expect(await resolver.resolve('live', {})).toEqual(at('10.0.0.1'));
  await resolver.resolve('live', {});
  expect(systemLookups).toEqual(['unknown', 'live', 'live']);
});

test('lookups that get no response hold one thread, and other names bypass them', async () => {
  const { resolver, systemLookups } = resolverWithDeadNames();
  for (const host of ['dead-1', 'dead-1', 'dead-2', 'dead-3']) void resolver.resolve(host, {});
  expect(await resolver.resolve('live', {})).toEqual(at('10.0.0.2'));
  expect(systemLookups).toEqual(['dead-1']);
});

test('during a stall, the operating system still decides on a name that DNS does not know', async () => {
  const { resolver } = resolverWithDeadNames();
  void resolver.resolve('dead', {});
  expect(await resolver.resolve('printer.local', {})).toEqual(at('10.0.0.1'));
  await expect(resolver.resolve('unknown', {})).rejects.toThrow('ENOTFOUND');
});

test('a name bypasses a queue of lookups that are slow but not stalled', async () => {
  const resolver = new NameResolver({
    system: () => pause(20).then(() => at('10.0.0.1')),
    direct: () => Promise.resolve(at('10.0.0.2')),
  });
  const results = await Promise.all(Array.from({ length: 50 }, (_, i) => resolver.resolve(`broker-${i}`, {})));
  expect(results.at(-1)).toEqual(at('10.0.0.2'));
});

test('the hosts file matches names and aliases in any case, and ignores comments', () => {
  const hosts = '# 10.0.0.9 one\r\n10.0.0.1\tone.example One # two\r\n::1 one\n10.0.0.2 two\n';
  expect(addressesInHosts(hosts, 'ONE')).toEqual([...at('10.0.0.1'), { address: '::1', family: 6 }]);
  expect(addressesInHosts(hosts, 'two')).toEqual(at('10.0.0.2'));
});

test.each([
  ['', 'a', ['a']],
  ['domain old\nsearch x y', 'a', ['a.x', 'a.y', 'a']],
  ['search x', 'a.b', ['a.b', 'a.b.x']],
  ['search x\noptions timeout:1 ndots:5', 'a.b', ['a.b.x', 'a.b']],
  ['search x', 'a.', ['a.']],
])('with the resolv.conf %j, %s is queried as %j', (resolvConf, host, names) => {
  expect(namesToQuery(resolvConf, host)).toEqual(names);
});
