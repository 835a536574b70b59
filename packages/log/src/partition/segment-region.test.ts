/** Tests with real files and sockets that a stalled consumer receives the right bytes, whatever happens to the log. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chunks, createNodeWorld, must, randomUuid, silentLogger, type Socket } from '@tidelog/core';
import { buildBatch } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { defaultLogConfig } from '../core/log-config.ts';
import { LogStore } from '../store/log-store.ts';
import { topicId } from '../testing/log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';

const world = createNodeWorld();
const batchBytes = 100_000;
/** The first segment is larger than the socket buffers, so the send stalls. */
const batchesPerSegment = 100;

interface Logs {
  readonly store: LogStore;
  readonly log: PartitionLog;
}

/** Opens a store with a compacted log of one full segment and one more batch. All records have the same key. */
async function openLog(): Promise<Logs> {
  const path = mkdtempSync(join(tmpdir(), 'tidelog-regions-'));
  const segmentBytes = (batchesPerSegment + 0.5) * batchBytes;
  const config = { ...defaultLogConfig, cleanupPolicy: ['compact'] as const, segmentBytes, fileDeleteDelayMs: 0 };
  const store = await LogStore.open({
    world,
    logger: silentLogger,
    logDirs: [{ path, directoryId: randomUuid(world.random) }],
    config: { logDefaults: config, tailBytes: 0, sendfileMinBytes: 1024 },
  });
  onTestFinished(async () => {
    await store.close({ brokerEpoch: 1 });
    rmSync(path, { recursive: true, force: true, maxRetries: 5 });
  });
  const log = store.create({ topic: 't', topicId, partition: 0, config });
  const wallNow = world.clock.wall();
  for (let i = 0; i <= batchesPerSegment; i++) {
    const records = [{ key: Buffer.from('key'), value: Buffer.alloc(batchBytes, i + 1), timestamp: wallNow }];
    log.append(Chunks.of(buildBatch({ records })), { origin: 'client', leaderEpoch: 0, wallNow });
  }
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  await store.checkpoint();
  return { store, log };
}

/** Sends the first segment to a peer that does not read. Returns a function that then reads everything. */
async function sendToStalledPeer(log: PartitionLog): Promise<() => Promise<Buffer>> {
  const accepted = Promise.withResolvers<Socket>();
  const listener = await world.network.listen({ host: '127.0.0.1', port: 0 }, (socket) => {
    socket.handle({ onData: () => {}, onClose: () => {} });
    accepted.resolve(socket);
  });
  const peer = connect(listener.port, '127.0.0.1').pause();
  await once(peer, 'connect');
  const socket = await accepted.promise;
  const options = { offset: 0, maxBytes: 1 << 24, minOneBatch: true, upTo: batchesPerSegment, allowRegion: true };
  // A regular read loads the index. The search for a region would not wait for its file to open.
  await log.read({ ...options, maxBytes: 1024, allowRegion: false });
  const outcome = await log.read(options);
  if (outcome.kind !== 'data') throw new Error(`the read failed: ${JSON.stringify(outcome)}`);
  onTestFinished(async () => {
    peer.destroy();
    socket.destroy();
    outcome.release?.();
    await listener.close();
  });
  socket.write(outcome.records.pieces);
  socket.end();
  return async () => Buffer.concat((await peer.toArray()) as Buffer[]);
}

/** Returns true if the platform and the file system support the reads that regions require. */
function supportsRegions(directory: string): boolean {
  writeFileSync(join(directory, 'probe'), 'x');
  const file = world.disk.open(join(directory, 'probe'), 'read');
  const isSupported = must(file.readCached?.(0, Buffer.alloc(1)));
  file.close();
  return isSupported;
}

const changes: Record<string, (logs: Logs) => Promise<unknown>> = {
  'a truncation inside the bytes that were sent': ({ log }) => log.truncateTo(3),
  'a truncation inside the bytes that were not sent': ({ log }) => log.truncateTo(batchesPerSegment - 1),
  'a full truncation': ({ log }) => log.truncateFullyAndStartAt(1000),
  'the deletion of the log': ({ store }) => store.delete('t', 0),
  compaction: async ({ store }) => expect(await store.cleaner.cleanFilthiest()).toBe(true),
};

test.each(Object.entries(changes))('%s does not affect a stalled send', async (_name, change) => {
  const { store, log } = await openLog();
  const content = readFileSync(join(log.path, '00000000000000000000.log'));
  const receive = await sendToStalledPeer(log);
  expect(store.stats.bytesSentFromFiles > 0).toBe(supportsRegions(join(log.path, '..')));
  await change({ store, log });
  expect((await receive()).equals(content)).toBe(true);
});
