import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

/** Returns a store whose log has one checkpointed record, and one that is not synced. */
async function filled(): Promise<LogFixture> {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: false, fileDeleteDelayMs: 0 } });
  const log = fixture.log();
  await fixture.put(log, ['synced']);
  log.updateHighWatermark(1);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.put(log, ['unsynced']);
  return fixture;
}

test('a shutdown counts as clean only once every record is durable', () =>
  atEachStep(async (step) => {
    const fixture = await filled();
    const isInterrupted = await fixture.world.interrupt(step, () => fixture.store.close({ brokerEpoch: 5 }));
    const { logEndOffset } = await fixture.crash();
    const { previousBrokerEpoch } = fixture.store;
    if (previousBrokerEpoch >= 0 || !isInterrupted) expect([previousBrokerEpoch, logEndOffset]).toEqual([5, 2]);
    return isInterrupted;
  }));

test('the synced epoch is written only once every record is durable', () =>
  atEachStep(async (step) => {
    const fixture = await filled();
    fixture.log().reconfigure({ ...fixture.config, flushBeforeAck: true });
    const isInterrupted = await fixture.world.interrupt(step, () => fixture.store.syncedEpoch.save(5));
    const { logEndOffset } = await fixture.crash();
    const { previous } = fixture.store.syncedEpoch;
    if (previous >= 0 || !isInterrupted) expect([previous, logEndOffset]).toEqual([5, 2]);
    return isInterrupted;
  }));

test('a crash at any step of a deletion does not make the log count as lost', () =>
  atEachStep(async (step) => {
    const fixture = await filled();
    const isInterrupted = await fixture.world.interrupt(step, () => fixture.store.delete('t', 0));
    fixture.world.disk.killProcess();
    expect((await fixture.openStore()).logDirs.lostLogs()).toEqual([]);
    return isInterrupted;
  }));

test('a checkpoint waits for the truncation that its offsets reflect', () =>
  atEachStep(async (step) => {
    const fixture = await filled();
    const { world, store } = fixture;
    const log = fixture.log();
    const { path } = must(log.segments()[0]);
    let isEarly = false;
    world.disk.fault = (_, file) => {
      isEarly ||= file.includes('log-start-offset-checkpoint') && world.disk.stat(path) !== undefined;
      return undefined;
    };
    const hasRun = await world.interleave(
      step,
      () => log.truncateFullyAndStartAt(10),
      () => store.checkpoint(),
    );
    expect(isEarly).toBe(false);
    return hasRun;
  }));

test.each(['/data', '/var/lib/tidelog'])(
  'a synced record in the new directory %s survives a power cut',
  async (path) => {
    const fixture = await LogFixture.open({ directories: [path], syncsPerDirectory: true });
    await fixture.put(fixture.log(), ['synced']);
    await fixture.world.run(fixture.log().flush());
    expect((await fixture.crash()).logEndOffset).toBe(1);
  },
);

test('a log directory opens although its parents cannot be synced', async () => {
  const path = '/home/user/data';
  const fixture = new LogFixture({ directories: [path] });
  fixture.world.disk.fault = (operation, synced) =>
    operation === 'syncDirectory' && !synced.startsWith(path) ? 'EACCES' : undefined;
  await fixture.openStore();
  await fixture.put(fixture.log(), ['a']);
  expect((await fixture.restart()).logEndOffset).toBe(1);
});
