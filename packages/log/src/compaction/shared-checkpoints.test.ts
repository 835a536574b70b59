import { must } from '@tidelog/base';
import { expect, test, vi } from 'vitest';
import { LogState } from '../partition/log-state.ts';
import { LogFixture } from '../testing/log-fixture.ts';
import { SharedCheckpoints } from './shared-checkpoints.ts';

/** Saves the checkpoints of a log with the offsets 0 to 3. `writesFor` counts the writes of a further save. */
async function openSaved({ synced = 4, stable = 3 } = {}) {
  const fixture = await LogFixture.open({ directories: ['/a', '/b'] });
  const { world } = fixture;
  // The store does not expose the state of its logs.
  using configure = vi.spyOn(LogState.prototype, 'configure');
  const log = fixture.log();
  const state = must(configure.mock.contexts.find((context) => context instanceof LogState));
  for (let end = 1; end <= 4; end++) {
    await fixture.put(log, ['x']);
    if (end === synced) await world.run(log.flush());
  }
  log.updateHighWatermark(stable);
  const checkpoints = new SharedCheckpoints([state]);
  await world.run(checkpoints.save(state, 2));
  const writesFor = async (endOffset: number): Promise<number> => {
    const save = vi.fn<() => Promise<void>>(must(state.directory.saveCheckpoints));
    state.directory.saveCheckpoints = save;
    await world.run(checkpoints.save(state, endOffset));
    return save.mock.calls.length;
  };
  return { fixture, log, writesFor };
}

test.each([{ synced: 2 }, { stable: 2 }])('a write covers only synced and stable records: %o', async (ends) => {
  const { writesFor } = await openSaved(ends);
  expect(await writesFor(2)).toBe(0);
  expect(await writesFor(3)).toBe(1);
});

test('a new log start offset needs another write', async () => {
  const { log, writesFor } = await openSaved();
  log.incrementLogStartOffset(1, 'DeleteRecords');
  expect(await writesFor(2)).toBe(1);
});

test('a truncation needs another write', async () => {
  const { fixture, log, writesFor } = await openSaved();
  await fixture.world.run(log.truncateTo(3));
  expect(await writesFor(2)).toBe(1);
});

test('a move to another directory needs another write', async () => {
  const { fixture, log, writesFor } = await openSaved();
  fixture.store.moves.start();
  const moved = new Promise((resolve) => (fixture.store.moves.onMoved = resolve));
  await fixture.store.moves.request(log, '/b');
  await fixture.world.run(moved);
  expect(log.path).toBe('/b/t-0');
  expect(await writesFor(2)).toBe(1);
});
