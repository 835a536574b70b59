import { describe, expect, test } from 'vitest';
import { offsetName } from '../core/segment-names.ts';
import { LogFixture } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

/** Returns a store whose log has the checkpointed offsets 0 to 3 in two segments. */
async function filled(): Promise<LogFixture> {
  const fixture = await LogFixture.open({ config: { segmentBytes: 160 } });
  for (const value of 'abcd') await fixture.put(fixture.log(), [value]);
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  return fixture;
}

describe('a crash at any step', () => {
  test('of a truncation leaves no gap, which would keep the truncated records in a stray directory', () =>
    atEachStep(async (step) => {
      const fixture = await filled();
      const isInterrupted = await fixture.world.interrupt(step, () => fixture.log().truncateTo(1));
      const { offline, losses } = await fixture.kill();
      const strays = fixture.world.disk.list('/data').filter((name) => name.endsWith('-stray'));
      expect([offline, losses.list(), strays]).toEqual([undefined, [], []]);
      return isInterrupted;
    }));

  test('of a restart beyond the log end leaves a segment', () =>
    atEachStep(async (step) => {
      const fixture = await filled();
      const isInterrupted = await fixture.world.interrupt(step, () => fixture.log().truncateFullyAndStartAt(10));
      const { offline, losses } = await fixture.kill();
      expect([offline, losses.list()]).toEqual([undefined, []]);
      return isInterrupted;
    }));

  test('of a restart keeps the hole and the compaction end while old records remain', () =>
    atEachStep(async (step) => {
      const fixture = await filled();
      await fixture.world.run(fixture.log().raiseCompactionEnd(4));
      fixture.world.disk.remove(`/data/t-0/${offsetName(0)}.log`);
      const log = await fixture.kill();
      const isInterrupted = await fixture.world.interrupt(step, () => log.truncateFullyAndStartAt(0));
      const { sizeInBytes, losses, compactionEnd } = await fixture.kill();
      if (sizeInBytes > 0) expect([losses.has('hole'), compactionEnd]).toEqual([true, 4]);
      if (!isInterrupted) expect([losses.list(), compactionEnd]).toEqual([[], 0]);
      return isInterrupted;
    }));

  test('of a restart at the remote end keeps the remote records in the log', () =>
    atEachStep(async (step) => {
      const fixture = await filled();
      const remote = { manifest: 'm', startOffset: 0, endOffset: 10, lastEpoch: 0, sizeInBytes: 1000, incarnation: 1 };
      const restart = () => fixture.log().tier.restartAtRemoteEnd({ remote, epochs: [], producers: [] });
      const isInterrupted = await fixture.world.interrupt(step, restart);
      expect((await fixture.kill()).logStartOffset).toBe(0);
      return isInterrupted;
    }));
});
