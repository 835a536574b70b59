import { Chunks } from '@tidelog/base';
import { atEachStep, TestWorld } from '@tidelog/log/testing';
import { batchesOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { VoterSet } from '../core/voters/voter-set.ts';
import { SnapshotStore } from './snapshot-store.ts';

const id = { offset: 12, epoch: 3 };
const records = [Buffer.from('record')];
const input = { id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records };

async function emptyStore() {
  const world = new TestWorld();
  world.disk.makeDirectory('/a');
  await world.disk.syncDirectory('/');
  return { world, store: new SnapshotStore(world, '/a') };
}

async function fetchInto(store: SnapshotStore): Promise<void> {
  const { store: leader } = await emptyStore();
  const size = await leader.create(input);
  const chunkBytes = 150;
  for (let position = 0; position < size; position += chunkBytes) {
    const { bytes } = await leader.readBytes(id, position, chunkBytes);
    await store.writePart(id, position, bytes);
  }
  await store.install(id, size);
}

test.for([
  ['written', (store: SnapshotStore) => store.create(input)],
  ['fetched', fetchInto],
] as const)('a power failure at any step leaves a %s snapshot complete or absent', ([, save]) =>
  atEachStep(async (step) => {
    const { world, store } = await emptyStore();
    const isInterrupted = await world.interrupt(step, () => save(store));
    // A rename can become durable before the file's content does.
    if (isInterrupted) await world.disk.syncDirectory('/a');
    world.disk.crash(world.random);
    const isListed = store.load().length > 0;
    if (isListed || !isInterrupted) expect([...(await store.reader(id)).records()]).toEqual(records);
    expect(world.disk.list('/a').filter((name) => name.endsWith('.new.part'))).toEqual([]);
    return isInterrupted;
  }),
);

test('snapshots are listed oldest first, and only those before an offset are removed', async () => {
  const { store } = await emptyStore();
  const ids = [{ offset: 11, epoch: 3 }, id, { offset: 12, epoch: 4 }, { offset: 13, epoch: 4 }];
  for (const one of ids.toReversed()) await store.create({ ...input, id: one });
  expect(store.list()).toEqual(ids);
  await store.removeBefore(12);
  expect(store.list()).toEqual(ids.slice(1));
});

test('a new transfer removes the other partial files, but no snapshot', async () => {
  const { store } = await emptyStore();
  const abandoned = { offset: 20, epoch: 3 };
  await store.create(input);
  await store.writePart(abandoned, 0, Buffer.alloc(10));
  await store.openPart({ offset: 30, epoch: 3 });
  expect([await store.openPart(abandoned), store.list()]).toEqual([0, [id]]);
});

test('a large snapshot of a static quorum has consecutive batches of a limited size', async () => {
  const { store } = await emptyStore();
  const size = await store.create({ ...input, records: Array.from({ length: 3 }, () => Buffer.alloc(128 * 1024)) });
  const { bytes } = await store.readBytes(id, 0, size);
  const batches = Array.from(batchesOf(Chunks.of(bytes)), ({ header }) => `${header.baseOffset}-${header.lastOffset}`);
  expect(batches).toEqual(['0-0', '1-2', '3-3', '4-4']);
});

test('a chunk ends at its size limit or at the end of the snapshot', async () => {
  const { store } = await emptyStore();
  const size = await store.create(input);
  const chunks = await Promise.all([0, size - 4, size, size + 1].map((position) => store.readBytes(id, position, 10)));
  expect(chunks.map(({ bytes }) => bytes.length)).toEqual([10, 4, 0, 0]);
});

test('a partial file that cannot be discarded is reported, because the next transfer would continue it', async () => {
  const { world, store } = await emptyStore();
  await store.writePart(id, 0, Buffer.alloc(10));
  world.disk.fault = () => 'EIO';
  await expect(store.discardPart(id)).rejects.toThrow('EIO');
});
