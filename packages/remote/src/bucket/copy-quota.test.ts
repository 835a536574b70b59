import { Chunks, crc32c, must, type Timers } from '@tidelog/base';
import { expect, test } from 'vitest';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { CopyQuota } from './copy-quota.ts';

test('concurrent uploads share the rate, and none of them stays silent for long', async () => {
  let now = 0;
  const timersSet: { readonly at: number; readonly callback: () => void }[] = [];
  const delays: number[] = [];
  const after: Timers['after'] = (delayMs, callback) => {
    delays.push(delayMs);
    timersSet.push({ at: now + delayMs, callback });
    return { cancel: () => undefined };
  };
  const world = { clock: { monotonic: () => now, wall: () => now }, timers: { after, endOfTurn: () => undefined } };
  const memory = new MemoryBucket();
  const quota = new CopyQuota(world, () => 1000);
  const bytes = Buffer.alloc(1000, 'x');
  const body = {
    size: bytes.length,
    crc32c: crc32c(bytes),
    async *read() {
      yield await Promise.resolve(Chunks.of(bytes));
    },
  };
  const uploads = Promise.all([
    memory.put('a', quota.throttle(body)),
    memory.put('b', quota.throttle(Chunks.of(bytes))),
  ]);
  while (memory.objects.size < 2) {
    await new Promise(setImmediate);
    if (timersSet.length === 0) continue;
    const { at, callback } = must(timersSet.shift());
    now = at;
    callback();
  }
  await uploads;
  expect([now, memory.objects.get('b')]).toEqual([1950, bytes]);
  expect(Math.max(...delays)).toBeLessThanOrEqual(100);
});
