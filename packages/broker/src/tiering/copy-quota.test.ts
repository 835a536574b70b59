import { Chunks, crc32c, must, type Timers } from '@tidelog/core';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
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
  const bucket = new CopyQuota(world, () => 1000).throttle(memory);
  const bytes = Buffer.alloc(1000, 'x');
  const body = {
    size: bytes.length,
    crc32c: crc32c(bytes),
    async *read() {
      yield await Promise.resolve(Chunks.of(bytes));
    },
  };
  const uploads = Promise.all([bucket.put('a', body), bucket.put('b', body)]);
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
