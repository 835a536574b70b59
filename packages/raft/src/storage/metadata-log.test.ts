import { TestWorld } from '@tidelog/log/testing';
import { expect, test } from 'vitest';
import { batchAt } from '../testing/scripted-member.ts';
import { openStoredLog } from '../testing/stored-log.ts';
import { encodeBatch } from './batch-codec.ts';
import { MetadataLog } from './metadata-log.ts';

/** Returns a log with the synced offsets 0 and 1. `reports` waits for the disk, and returns the new events. */
async function opened() {
  const world = new TestWorld();
  const stored = await openStoredLog(world);
  const events: string[] = [];
  const log = new MetadataLog({
    world,
    log: stored,
    step: (input) => events.push('endOffset' in input ? `${input.kind} ${input.endOffset}` : input.kind),
    onProgress: () => events.push('progress'),
    onLost: (offset) => events.push(`lost ${offset}`),
    onOffline: () => events.push('offline'),
  });
  const reports = async (): Promise<string[]> => {
    await world.run(Promise.allSettled([stored.flush()]));
    return events.splice(0);
  };
  for (const offset of [0, 1]) log.append(batchAt(offset, 1));
  await reports();
  return { world, stored, log, reports };
}

test('a batch is reported when it is written, and again when it is synced', async () => {
  const { log, reports } = await opened();
  log.append(batchAt(2, 1));
  expect((await reports()).slice(0, 4)).toEqual(['written 3', 'progress', 'appended 3', 'progress']);
});

test('a batch whose sync fails is not reported as durable, and no batch follows it', async () => {
  const { world, log, reports } = await opened();
  world.disk.fault = (operation) => (operation === 'sync' ? 'EIO' : undefined);
  log.append(batchAt(2, 1));
  expect(new Set(await reports())).toEqual(new Set(['written 3', 'progress', 'offline']));
  expect(log.append(batchAt(3, 1))).toBeUndefined();
});

test('after a failed write, the queued batches are dropped instead of leaving a gap', async () => {
  const { world, log, reports } = await opened();
  world.disk.capacityBytes = 0;
  log.append(batchAt(2, 1));
  expect(await reports()).toEqual(['lost 2', 'appendFailed 2']);
  world.disk.capacityBytes = Infinity;
  expect(log.append(batchAt(3, 1))).toBeUndefined();
  expect(log.appendFailure).toBeDefined();
});

test.for([
  ['a truncation', (log: MetadataLog) => log.truncate(1), 1],
  ['a truncation beyond the end', (log: MetadataLog) => log.truncate(5), 2],
  ['a snapshot', (log: MetadataLog) => log.restartAt({ offset: 5, epoch: 1 }), 5],
] as const)('appends continue after %s', async ([, change, next]) => {
  const { world, stored, log, reports } = await opened();
  await world.run(change(log));
  log.append(batchAt(next, 2));
  await reports();
  log.commit(next + 1);
  expect([stored.highWatermark, stored.epochAt(next)]).toEqual([next + 1, 2]);
});

test('a batch that the log rejects is reported as lost, but not the batches that were queued after it', async () => {
  const { log, reports } = await opened();
  const bytes = encodeBatch(batchAt(0, 1), 0);
  log.append({ ...batchAt(2, 1), payload: { kind: 'encoded', bytes } });
  log.append(batchAt(3, 1));
  expect(await reports()).toEqual(['lost 2', 'appendFailed 2']);
});

test('a read returns a batch that exceeds its size limit', async () => {
  const { world, log } = await opened();
  const outcome = await world.run(Promise.resolve(log.read({ offset: 0, maxBytes: 1, upTo: 2 })));
  expect(outcome.kind === 'data' && outcome.records.byteLength).toBeGreaterThan(1);
});
