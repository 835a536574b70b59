/** Checks that costly requests share the event loop. The tests count work instead of measuring time. */
import { Scheduler } from '@tidelog/base';
import { expect, onTestFinished, test, vi } from 'vitest';
import { change, encodeRecord, type Change, type ResolvedReference } from './core/records.ts';
import { RegistryState } from './core/registry-state.ts';
import type { SchemaWorker } from './formats/schema-thread.ts';
import {
  inlineWorker,
  record,
  startRegistry,
  tenant,
  type Caller,
  type TestRegistry,
} from './testing/test-registry.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

function schema(id: number, references: readonly ResolvedReference[] = []): Change {
  const hashes = { fingerprint: String(id), normalizedFingerprint: String(id), guid: String(id) };
  return change(['schema', id], { ...hashes, content: { type: 'AVRO', text: '"int"', references } });
}

async function withRecords(changes: readonly Change[]): Promise<TestRegistry> {
  const registry = startRegistry();
  for (const next of changes) registry.topic.records.push(encodeRecord(next, ''));
  await registry.call('GET /config');
  onTestFinished(() => void vi.restoreAllMocks());
  return registry;
}

/** Makes each call of a method take a millisecond. Returns the highest number of calls in one event loop iteration. */
function slowDown<Name extends string>(
  { world }: TestRegistry,
  target: Record<Name, (...args: never[]) => unknown>,
  name: Name,
): () => number {
  const { clock } = world;
  const original = target[name];
  const monotonic = clock.monotonic.bind(clock);
  let spent = 0;
  let calls = 0;
  let highest = 0;
  vi.spyOn(clock, 'monotonic').mockImplementation(() => monotonic() + spent);
  const yieldNow = Scheduler.prototype.yield.bind(Scheduler.of(world));
  vi.spyOn(Scheduler.of(world), 'yield').mockImplementation(() => yieldNow().then(() => void (calls = 0)));
  vi.spyOn(target as Record<string, () => unknown>, name as string).mockImplementation(function (
    this: unknown,
    ...args
  ) {
    spent++;
    highest = Math.max(highest, ++calls);
    return Reflect.apply(original, this, args);
  });
  return () => highest;
}

const sharedId = [schema(1), ...range(50).map((n) => change(['version', `s${n}`, 1], { id: 1, deleted: false }))];

test('lists are built one at a time, so that their memory is bounded', async () => {
  const registry = await withRecords(sharedId);
  const order: string[] = [];
  const callerOf = (name: string): Caller => {
    const onTopic = (): boolean => (order.push(name), registry.world.advance(1), true);
    return { principal: name, permissions: { onTopic, altersCluster: () => false } };
  };
  await Promise.all(['a', 'b'].map((name) => registry.call('GET /schemas', '', callerOf(name))));
  expect(order.join('')).toBe('a'.repeat(50) + 'b'.repeat(50));
});

test('concurrent lookups yield between their responses', async () => {
  const registry = await withRecords(sharedId);
  const highest = slowDown(registry, JSON, 'stringify');
  await Promise.all(range(50).map(() => registry.call('GET /subjects/s1/versions/1')));
  expect(highest()).toBeLessThan(10);
});

test('the lookup of an ID with many subjects yields', async () => {
  const registry = await withRecords(sharedId);
  const eve = tenant('eve');
  const highest = slowDown(registry, eve.permissions, 'onTopic');
  expect(await registry.call('GET /schemas/ids/1', '', eve)).toMatchObject({ error_code: 40301 });
  expect(highest()).toBeLessThan(10);
});

test.each(['referrersOf', 'entry'] as const)(
  'the deletion of many versions yields between calls of %s',
  async (name) => {
    const versions = range(50).map((n) => change(['version', 's', n], { id: 1, deleted: false }));
    const registry = await withRecords([schema(1), ...versions]);
    const highest = slowDown(registry, RegistryState.prototype, name);
    expect(await registry.call('DELETE /subjects/s')).toEqual(range(50));
    expect(highest()).toBeLessThan(10);
  },
);

test("a deletion does not search the referrers of the ID's other versions", async () => {
  const references = [{ name: 'C', subject: 'other', version: 1, id: 1 }];
  const versions = range(50).map((n) => change(['version', 's', n], { id: 1, deleted: false }));
  const { call } = await withRecords([schema(1), ...versions, ...range(50).map((n) => schema(n + 1, references))]);
  const lookups = vi.spyOn(RegistryState.prototype, 'schema');
  expect(await call('DELETE /subjects/s')).toEqual(range(50));
  expect(lookups.mock.calls.length).toBeLessThan(50);
});

test('a reference does not copy the versions of its subject', async () => {
  const { call } = await withRecords(sharedId);
  const copies = vi.spyOn(RegistryState.prototype, 'versions');
  const references = range(50).map((n) => ({ name: `r${n}`, subject: 's1', version: n % 2 === 0 ? 1 : -1 }));
  expect(await call('POST /subjects/t/versions', { ...record('R'), references })).toMatchObject({ id: 2 });
  expect(copies).not.toHaveBeenCalledWith('s1', expect.anything());
});

test('requests that share a confirmation do not all resume in one iteration', async () => {
  const registry = await withRecords(sharedId);
  const highest = slowDown(registry, RegistryState.prototype, 'version');
  await Promise.all(range(50).map(() => registry.call('GET /subjects/s1/versions/2')));
  expect(highest()).toBeLessThan(10);
});

test("a search by metadata parses a version's metadata once, however many keys it has", async () => {
  const { call } = await withRecords([]);
  await call('POST /subjects/s/versions', { ...record('R'), metadata: { properties: { owner: 'a' } } });
  const parse = vi.spyOn(JSON, 'parse');
  expect(await call(`GET /subjects/s/metadata?${'key=owner&value=a&'.repeat(100)}`)).toMatchObject({ version: 1 });
  expect(parse.mock.calls.length).toBeLessThan(10);
});

test('the size check stops at the first reference above the limit', async () => {
  const { call } = await withRecords([]);
  const large = record('Large', { name: 'a', type: 'int', doc: 'x'.repeat(600_000) });
  await call('POST /subjects/large/versions', large);
  const references = range(100).map((n) => ({ name: `r${n}`, subject: 'large', version: 1 }));
  const byteLength = vi.spyOn(Buffer, 'byteLength');
  expect(await call('POST /subjects/s/versions', { ...record('R'), references })).toMatchObject({ error_code: 42201 });
  expect(byteLength.mock.calls.filter(([text]) => text === large.schema)).toHaveLength(2);
});

test('the deletion of a subject does not shift its versions', async () => {
  const versions = range(50).map((n) => change(['version', 's', n], { id: 1, deleted: false }));
  const { call } = await withRecords([schema(1), ...versions]);
  const { splice } = Array.prototype;
  let shifted = 0;
  vi.spyOn(Array.prototype, 'splice').mockImplementation(function (this: unknown[], start, removed, ...added) {
    if (removed !== added.length) shifted += this.length - start;
    return splice.call(this, start, removed, ...added) as unknown[];
  });
  await call('DELETE /subjects/s');
  expect(await call('DELETE /subjects/s?permanent=true')).toEqual(range(50));
  expect(shifted).toBeLessThan(200);
});

/**
 * Starts a registration by `eve` that loses a race against new versions, and so needs the worker while it holds the
 * write queue. `onRace` runs just before it decides again.
 */
async function loseRace(versions: number, onRace: (registry: TestRegistry) => void, onJob: () => void) {
  let isRacing = false;
  const call: SchemaWorker['call'] = async (name, ...args) => {
    await new Promise(setImmediate);
    if (isRacing && name !== 'load') onJob();
    return (await inlineWorker.call(name, ...args)) as never;
  };
  const registry = startRegistry({ worker: { ...inlineWorker, call } });
  await registry.call('PUT /config', { compatibility: 'FULL_TRANSITIVE' });
  registry.faults.onAppend = async (commit) => {
    delete registry.faults.onAppend;
    const other = startRegistry({ topic: registry.topic });
    for (const n of range(versions)) {
      await other.call('POST /subjects/s/versions', record('R', { name: `f${n}`, type: 'int', default: 0 }));
    }
    isRacing = true;
    onRace(registry);
    return commit();
  };
  return (await registry.call('POST /subjects/s/versions', record('R'), tenant('eve', '*'))) as unknown;
}

test("a write does not hold the write queue while its principal's other schemas are checked", async () => {
  const checks: Promise<unknown>[] = [];
  const flood = ({ call }: TestRegistry): void => {
    const check = (): Promise<unknown> =>
      call('POST /compatibility/subjects/t/versions', record('T'), tenant('eve', '*'));
    checks.push(...range(50).map(check));
  };
  let jobs = 0;
  expect(await loseRace(2, flood, () => jobs++)).toMatchObject({ version: 3 });
  expect(jobs).toBeLessThan(10);
  await Promise.all(checks);
});

test('a write with slow comparisons releases the write queue at its deadline', async () => {
  let world: TestRegistry['world'] | undefined;
  const response = await loseRace(
    5,
    (registry) => (world = registry.world),
    () => world?.advance(9000),
  );
  expect(response).toMatchObject({ error_code: 50301 });
});

test('a purge frees the capacity of hard-deleted IDs, and none of them is assigned again', async () => {
  const hashes = (id: number) => ({ fingerprint: String(id), normalizedFingerprint: String(id), guid: String(id) });
  const deleted = range(10_001).map((n) => change(['schema', n + 2], hashes(n + 2)));
  const versions = [1, 2].map((id) => change(['version', `s${id}`, 1], { id, deleted: true }));
  const { call, api, topic } = await withRecords([schema(1), ...versions, ...deleted]);
  expect(await call('DELETE /schemas/deleted', '', tenant('eve', '*'))).toMatchObject({ error_code: 40301 });
  expect(await call('DELETE /schemas/deleted')).toEqual({ purged: 10_000, remaining: 1 });
  expect(await call('DELETE /schemas/deleted')).toEqual({ purged: 1, remaining: 0 });
  expect(api.stats().bytes).toBeLessThan(5000);

  topic.compact();
  const restarted = startRegistry({ topic });
  expect(await restarted.call('GET /schemas/ids/1')).toMatchObject({ schema: '"int"' });
  expect(await restarted.call('POST /subjects/t/versions', record('T'))).toMatchObject({ id: 10_004 });
  await restarted.call('PUT /mode?force=true', { mode: 'IMPORT' });
  const importAs = (id: number): Promise<unknown> =>
    restarted.call('POST /subjects/s2/versions', { ...record('R'), id });
  for (const id of [3, 10_003])
    expect(await importAs(id)).toMatchObject({ message: expect.stringContaining('purged') });
  // The schema with ID 2 is lost, so its import is a repair.
  for (const id of [2, 10_005]) expect(await importAs(id)).toMatchObject({ id });
});

test('a purge keeps the fingerprint of an ID whose version has outlived a lost deletion', async () => {
  const deleted = change(['schema', 1], { fingerprint: '1', normalizedFingerprint: '1', guid: '1' });
  const { call } = await withRecords([deleted, change(['version', 's', 1], { id: 1, deleted: true })]);
  await call('DELETE /schemas/deleted');
  await call('PUT /mode', { mode: 'IMPORT' });
  expect(await call('POST /subjects/t/versions', { ...record('T'), id: 1 })).toMatchObject({ error_code: 42205 });
});

test('the GUID of a purged schema is not given to the same text with another referenced schema', async () => {
  const { call } = startRegistry();
  const references = [{ name: 'Inner', subject: 'inner', version: 1 }];
  const guids = new Set();
  for (const field of ['a', 'b']) {
    await call('POST /subjects/inner/versions', record('Inner', field));
    await call('POST /subjects/outer/versions', { ...record('Outer', { name: 'inner', type: 'Inner' }), references });
    guids.add(((await call('GET /subjects/outer/versions/1')) as { guid: string }).guid);
    for (const subject of ['outer', 'inner'])
      for (const query of ['', '?permanent=true']) await call(`DELETE /subjects/${subject}${query}`);
    expect(await call('DELETE /schemas/deleted')).toEqual({ purged: 2, remaining: 0 });
  }
  expect(guids.size).toBe(2);
});
