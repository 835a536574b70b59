import { expect, test } from 'vitest';
import type { ReadData } from '../core/outcomes.ts';
import { LogFixture } from '../testing/log-fixture.ts';

test('a read buffer is reused only after it has been released', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const log = fixture.log();
  for (let i = 0; i < 40; i++) await fixture.put(log, [`${i % 10}`.repeat(100_000)]);
  const read = async (offset: number): Promise<ReadData> => {
    const options = { offset, maxBytes: 450_000, minOneBatch: true, upTo: log.logEndOffset };
    const outcome = await fixture.world.run(Promise.resolve(log.read(options)));
    if (outcome.kind !== 'data') throw new Error(outcome.kind);
    return outcome;
  };
  const memoryOf = ({ records }: ReadData): ArrayBufferLike | undefined => records.pieces[0]?.buffer;
  const kept = await read(0);
  const before = Buffer.from(kept.records.toBuffer());
  const used = new Set<ArrayBufferLike | undefined>();
  for (let offset = 4; offset < 40; offset += 4) {
    const given = await read(offset);
    expect(given.records.toBuffer().includes(`${offset % 10}`.repeat(1000))).toBe(true);
    used.add(memoryOf(given));
    given.release?.();
  }
  // One buffer holds the response and one holds the prefetched chunk.
  expect(used.size).toBeLessThan(4);
  expect(used.has(memoryOf(kept))).toBe(false);
  expect(kept.records.toBuffer().equals(before)).toBe(true);
});
