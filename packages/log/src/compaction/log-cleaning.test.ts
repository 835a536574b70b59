import { expect, test } from 'vitest';
import { offsetName } from '../core/segment-names.ts';
import { LogFixture } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

test('a crash finds records removed only after the checkpoint, the compaction end and the snapshots allow it', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({
      config: { cleanupPolicy: ['compact'] },
      store: { cleaner: { ioBufferBytes: 2000 } },
    });
    const { world, store } = fixture;
    const log = fixture.log();
    const records = [{ key: Buffer.from('key'), value: Buffer.from('value'), timestamp: world.clock.wall() }];
    for (let offset = 0; offset < 4; offset++) {
      await fixture.put(log, [], { records });
      if (offset % 2 === 1) log.roll();
    }
    await world.run(log.flush());
    log.updateHighWatermark(4);
    log.incrementLogStartOffset(1, 'DeleteRecords');
    const uncleanedBytes = log.sizeInBytes;
    const hasOldSnapshot = (): boolean => world.disk.stat(`${log.path}/${offsetName(2)}.snapshot`) !== undefined;
    expect(hasOldSnapshot()).toBe(true);
    const isInterrupted = await world.interrupt(step, () => store.cleaner.cleanFilthiest());
    const { sizeInBytes, logStartOffset, compactionEnd } = await fixture.kill();
    if (sizeInBytes < uncleanedBytes || !isInterrupted)
      expect([logStartOffset, compactionEnd, hasOldSnapshot()]).toEqual([1, 4, false]);
    return isInterrupted;
  }));
