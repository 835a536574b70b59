import { SeededRandom, silentLogger, sleep } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { SchemaWorker } from './formats/schema-thread.ts';
import { RegistryLog } from './registry-log.ts';
import { MemoryStore, MemoryTopic } from './testing/memory-store.ts';
import { inlineWorker, record, startRegistry, TestRegistryWorld, type TestRegistry } from './testing/test-registry.ts';

const unavailable = { error_code: 50301, message: expect.any(String) };
const lose = (): never => {
  throw new Error('the connection was closed');
};

/** Returns a registry whose subject `s` has two versions. */
async function withTwoVersions(): Promise<TestRegistry> {
  const registry = startRegistry();
  await registry.call('POST /subjects/s/versions', record('R', 'a'));
  await registry.call('POST /subjects/s/versions', record('R'));
  return registry;
}

test('the latest version includes a registration that another broker has acknowledged', async () => {
  const { call, topic } = await withTwoVersions();
  const third = record('R', { name: 'b', type: 'int', default: 0 });
  await startRegistry({ topic }).call('POST /subjects/s/versions', third);
  expect(await call('GET /subjects/s/versions/latest')).toMatchObject({ version: 3 });
});

test('during an outage, known IDs are served and everything else gets 503', async () => {
  const { call, faults } = await withTwoVersions();
  faults.beforeSync = lose;
  expect(await call('GET /schemas/ids/2')).toMatchObject(record('R'));
  expect(await call('GET /schemas/ids/3')).toEqual(unavailable);
  expect(await call('GET /subjects/missing/versions')).toEqual(unavailable);
  expect(await call('GET /subjects')).toEqual(unavailable);
  expect(await call('POST /subjects/t/versions', record('T'))).toEqual(unavailable);
});

test('an isolated former leader does not claim that something is missing', async () => {
  const stale = await withTwoVersions();
  stale.faults.isIsolated = true;
  await startRegistry({ topic: stale.topic }).call('POST /subjects/t/versions', record('T'));
  const references = [{ name: 'T', subject: 't', version: 1 }];
  expect(await stale.call('GET /schemas/ids/3')).toEqual(unavailable);
  expect(await stale.call('DELETE /subjects/t')).toEqual(unavailable);
  expect(await stale.call('POST /subjects/u/versions', { ...record('U'), references })).toEqual(unavailable);
  const pending = stale.call('GET /schemas/ids/3');
  await sleep(stale.world, 1000);
  stale.faults.isIsolated = false;
  expect(await pending).toMatchObject(record('T'));
});

test('an isolated former leader returns no list or compatibility verdict, but serves known versions', async () => {
  const { call, faults, topic } = await withTwoVersions();
  faults.isIsolated = true;
  const current = startRegistry({ topic });
  await current.call('POST /subjects/s/versions', record('R', { name: 'b', type: 'int', default: 0 }));
  const compatible = record('R', 'b');
  const incompatible = record('R', { name: 'b', type: 'string', default: '' });
  for (const body of [compatible, incompatible]) {
    expect(await call('POST /compatibility/subjects/s/versions', body)).toEqual(unavailable);
    expect(await call('POST /subjects/s/versions', body)).toEqual(unavailable);
  }
  expect(await call('GET /subjects/s/versions')).toEqual(unavailable);
  expect(await call('GET /subjects/s/versions/2')).toMatchObject({ id: 2 });
  expect(await call('POST /subjects/s/versions', record('R'))).toMatchObject({ id: 2 });
  faults.isIsolated = false;
  expect(await call('POST /compatibility/subjects/s/versions', incompatible)).toEqual({ is_compatible: false });
  expect(await call('POST /subjects/s/versions', compatible)).toMatchObject({ version: 4 });
});

test('a version that is deleted during a check is not reported as lost', async () => {
  const run: SchemaWorker['call'] = async (name, ...args) => {
    if (name === 'compare') await deleteFirst();
    return (await inlineWorker.call(name, ...args)) as never;
  };
  const { topic } = await withTwoVersions();
  const { call } = startRegistry({ topic, worker: { ...inlineWorker, call: run } });
  await call('PUT /config', { compatibility: 'BACKWARD_TRANSITIVE' });
  const deleteFirst = async (): Promise<void> => {
    for (const query of ['', '?permanent=true']) await call(`DELETE /subjects/s/versions/1${query}`);
  };
  const body = record('R', { name: 'b', type: 'int', default: 0 });
  expect(await call('POST /compatibility/subjects/s/versions', body)).toEqual(unavailable);
});

test('requests for missing IDs share a confirmation, and confirmations are rate limited', async () => {
  const { call, topic, world } = startRegistry();
  await Promise.all(Array.from({ length: 100 }, () => call('GET /schemas/ids/1')));
  expect(topic.records).toHaveLength(1);
  for (let index = 0; index < 59; index++)
    expect(await call('GET /schemas/ids/1')).toMatchObject({ error_code: 40403 });
  expect(world.clock.monotonic()).toBe(2000);
});

test('a request does not share a confirmation that was committed before it arrived', async () => {
  const { call, topic, faults } = startRegistry();
  let late: Promise<unknown> | undefined;
  faults.onAppend = async (commit) => {
    commit();
    faults.isIsolated = true;
    await startRegistry({ topic }).call('POST /subjects/s/versions', record('R'));
    late = call('GET /schemas/ids/1');
    await new Promise((resolve) => setImmediate(resolve));
    return true;
  };
  await call('GET /schemas/ids/1');
  expect(await late).toEqual(unavailable);
});

test.each([
  ['was committed', (commit: () => boolean) => commit() && lose()],
  ['was not committed', lose],
])('a deletion takes effect once if an append that %s gets no response', async (_, onAppend) => {
  const { call, faults } = await withTwoVersions();
  faults.onAppend = (commit) => {
    delete faults.onAppend;
    return onAppend(commit);
  };
  expect(await call('DELETE /subjects/s/versions/latest')).toBe(2);
  expect(await call('GET /subjects/s/versions')).toEqual([1]);
});

test('an append that is committed after its timeout is recognized', async () => {
  const { call, faults } = await withTwoVersions();
  faults.onAppend = (first) => {
    faults.onAppend = (second) => first() && second();
    return lose();
  };
  expect(await call('DELETE /subjects/s')).toEqual([1, 2]);
});

test('a write whose outcome was compacted away gets 503 and is not repeated', async () => {
  const { call, faults, topic } = await withTwoVersions();
  faults.onAppend = async (commit) => {
    delete faults.onAppend;
    commit();
    await startRegistry({ topic }).call('PUT /config', { compatibility: 'NONE' });
    topic.compact();
    return lose();
  };
  expect(await call('DELETE /subjects/s/versions/latest')).toEqual({
    error_code: 50301,
    message: expect.stringContaining('may still take effect'),
  });
  expect(await call('GET /subjects/s/versions')).toEqual([1]);
});

test('a write that loses a race is checked against the winner', async () => {
  const { call, faults, topic } = await withTwoVersions();
  const withDefault = (type: string, value: unknown): object => record('R', { name: 'b', type, default: value });
  faults.onAppend = async (commit) => {
    delete faults.onAppend;
    await startRegistry({ topic }).call('POST /subjects/s/versions', withDefault('string', ''));
    return commit();
  };
  expect(await call('POST /subjects/s/versions', withDefault('int', 0))).toMatchObject({ error_code: 40901 });
});

test('a write that always conflicts gets 503', async () => {
  const { call, faults } = startRegistry();
  faults.onAppend = () => false;
  expect(await call('POST /subjects/s/versions', record('R'))).toEqual(unavailable);
});

test("IDs skip as far as the store's minimum rises", async () => {
  const { call, faults } = await withTwoVersions();
  faults.minNextId = 10_000;
  expect(await call('POST /subjects/t/versions', record('T'))).toMatchObject({ id: 10_002 });
  expect(await call('POST /subjects/u/versions', record('U'))).toMatchObject({ id: 10_003 });
});

test('a write is decided again if the minimum ID rises before the append', async () => {
  const { call, faults } = startRegistry();
  let syncs = 0;
  // The second sync belongs to the attempt that appends. Its decision reads the minimum just before it rises.
  faults.beforeSync = () => {
    if (++syncs !== 2) return;
    const values = [1, 1];
    Object.defineProperty(faults, 'minNextId', { get: () => values.shift() ?? 10_000 });
  };
  expect(await call('POST /subjects/s/versions', record('R'))).toMatchObject({ id: 10_000 });
});

test('a lost schema fails only its subject, keeps its ID and can be imported again', async () => {
  const { topic } = await withTwoVersions();
  topic.records[topic.records.findIndex((entry) => entry?.key === '["schema",2]')] = { key: 'corrupt', value: '' };
  const { call } = startRegistry({ topic });
  expect(await call('GET /schemas/ids/2')).toMatchObject({ error_code: 50001 });
  expect(await call('GET /schemas')).toMatchObject([{ id: 1 }]);
  expect(await call('POST /subjects/t/versions', record('T'))).toMatchObject({ id: 3 });
  await call('PUT /mode/s?force=true', { mode: 'IMPORT' });
  await call('POST /subjects/s/versions', { ...record('R'), id: 2, version: 2 });
  expect(await call('GET /subjects/s/versions/2')).toMatchObject(record('R'));
});

test('the counter keeps an ID whose whole batch is lost', async () => {
  const registry = await withTwoVersions();
  const { topic } = registry;
  const start = topic.records.length;
  await registry.call('POST /subjects/t/versions', record('T'));
  topic.records.fill(undefined, start);
  await registry.call('PUT /config', { compatibility: 'NONE' });
  expect(await startRegistry({ topic }).call('POST /subjects/u/versions', record('U'))).toMatchObject({ id: 4 });
});

/** Starts a registry whose store is slow, fails, loses responses and commits appends after their timeout. */
function startFaulty(topic: MemoryTopic, world: TestRegistryWorld, random: SeededRandom): TestRegistry {
  const registry = startRegistry({ topic, world });
  registry.faults.beforeSync = async () => {
    await sleep(world, random.below(4));
    if (random.below(30) === 0) lose();
  };
  registry.faults.onAppend = async (commit) => {
    await sleep(world, random.below(4));
    const fault = random.below(12);
    if (fault === 0) world.timers.after(random.below(20), commit);
    if (fault === 1) commit();
    return fault < 3 ? lose() : commit();
  };
  return registry;
}

test.each([1, 2, 3])('an ID never refers to two schemas (Confluent #858, #2961), seed %i', async (seed) => {
  const topic = new MemoryTopic();
  const world = new TestRegistryWorld();
  const random = new SeededRandom(seed);
  const brokers = [0, 1, 2].map(() => startFaulty(topic, world, random));
  const schemas = new Map<number, string>();
  const observe = (id: number, schema: string): void => {
    expect(schemas.get(id) ?? schema, `ID ${id}`).toBe(schema);
    schemas.set(id, schema);
  };
  await startRegistry({ topic }).call('PUT /config', { compatibility: 'NONE' });
  await startRegistry({ topic }).call('PUT /mode/imported', { mode: 'IMPORT' });
  const step = async (): Promise<void> => {
    const { call } = brokers[random.below(3)] as TestRegistry;
    const subject = `s${random.below(4)}`;
    const body = record(`R${random.below(200)}`);
    const id = 1 + random.below(150);
    const action = random.below(20);
    if (action < 11) {
      const isImport = action < 2;
      const path = `/subjects/${isImport ? 'imported' : subject}/versions`;
      const response = await call(`POST ${path}`, { ...body, id: isImport ? id : null });
      if (response.error_code === undefined) observe(response.id, body.schema);
      else expect(isImport ? [42205, 50301] : [50301]).toContain(response.error_code);
    } else if (action < 15) {
      const response = await call(`GET /schemas/ids/${id}`);
      if (response.error_code === undefined) observe(id, response.schema);
      else expect([40403, 50301]).toContain(response.error_code);
    } else if (action < 18) {
      await call(`DELETE /subjects/${subject}`);
      await call(`DELETE /subjects/${subject}?permanent=true`);
    } else if (action < 19) topic.compact();
    else brokers[random.below(3)] = startFaulty(topic, world, random);
  };
  await Promise.all(
    Array.from({ length: 6 }, async () => {
      for (let index = 0; index < 80; index++) await step();
    }),
  );
  await sleep(world, 100);
  expect(schemas.size).toBeGreaterThan(150);

  // A broker that loads the compacted records in reverse order has the same state as the others.
  topic.compact();
  const reversed = new MemoryTopic();
  reversed.records.push(...topic.records.toReversed());
  const fresh = startRegistry({ topic: reversed });
  const all: { id: number; schema: string }[] = await fresh.call('GET /schemas?deleted=true');
  for (const { id, schema } of all) observe(id, schema);
  for (const { call, faults, api } of brokers) {
    delete faults.beforeSync;
    expect(await call('GET /schemas?deleted=true')).toEqual(all);
    expect(api.stats().bytes).toBe(fresh.api.stats().bytes);
  }
});

test("a slow decision is not starved by another broker's confirmations", async () => {
  const topic = new MemoryTopic();
  const world = new TestRegistryWorld();
  const start = (): RegistryLog => new RegistryLog(new MemoryStore(topic), world, silentLogger);
  const writer = start();
  const other = start();
  const written = writer.write({ principal: 'User:a', bytes: 0 }, async () => {
    await other.confirm();
    return { result: 'written', records: [{ key: '["test"]', value: null }] };
  });
  expect(await written).toBe('written');
});
