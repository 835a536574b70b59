import { DiskError, type DiskErrorCode, type MemoryDisk } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import type { PartitionLog } from '../partition/partition-log.ts';
import { batch, LogFixture, readAll, type FixtureOptions } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

const partition = { topic: 't', partition: 0 };

/** A log in /a with several segments, two leader epochs, an idempotent producer and deleted records. */
class Moving {
  readonly fixture: LogFixture;
  log: PartitionLog;
  #sequence = 0;

  private constructor(fixture: LogFixture) {
    this.fixture = fixture;
    this.log = fixture.log();
  }

  static async open(options: FixtureOptions = {}): Promise<Moving> {
    const config = { segmentBytes: 300, indexIntervalBytes: 1, flushBeforeAck: true, ...options.config };
    const fixture = await LogFixture.open({ directories: ['/a', '/b'], syncsPerDirectory: true, ...options, config });
    const moving = new Moving(fixture);
    for (let i = 0; i < 6; i++) {
      fixture.leaderEpoch = i < 3 ? 0 : 1;
      moving.put();
      await fixture.write();
    }
    await fixture.world.run(moving.log.flush());
    moving.log.updateHighWatermark(6);
    moving.log.incrementLogStartOffset(1, 'test');
    await fixture.world.run(fixture.store.checkpoint());
    fixture.store.moves.start();
    return moving;
  }

  get disk(): MemoryDisk {
    return this.fixture.world.disk;
  }

  get moves(): LogFixture['store']['moves'] {
    return this.fixture.store.moves;
  }

  /** The offset below which appends have been acknowledged. */
  get acknowledged(): number {
    return Math.max(
      ...this.fixture.events
        .filter((event) => event.startsWith('appended'))
        .map((event) => Number(event.split(' ')[1])),
    );
  }

  put(): void {
    const input = { producerId: 7, producerEpoch: 0, baseSequence: this.#sequence };
    const records = batch([`record ${this.#sequence}`], { timestamp: this.fixture.world.clock.wall(), ...input });
    if (this.fixture.append(this.log, records).kind === 'accepted') this.#sequence++;
    this.fixture.world.turn();
  }

  /** Runs event loop iterations until the condition holds, with a few appends in between. */
  async until(isDone: () => boolean, { appendEvery = Infinity } = {}): Promise<void> {
    const { world } = this.fixture;
    for (let step = 1; !isDone(); step++) {
      if (step > 20_000) throw new Error('the condition was not met');
      if (step % appendEvery === 0) this.put();
      if (step % 500 === 0) world.time.work(200);
      world.turn();
      // A disk operation of the log takes about this many microtasks.
      for (let tick = 0; tick < 6; tick++) await Promise.resolve();
    }
  }

  async finish(options: { appendEvery?: number } = {}): Promise<void> {
    let hasMoved = false;
    this.moves.onMoved = () => (hasMoved = true);
    await this.until(() => hasMoved, options);
    await this.fixture.write();
    await this.fixture.world.settle();
  }

  /** The partition directories in a log directory, without the IDs in their names. */
  names(directory: string): string[] {
    return this.disk
      .list(directory)
      .filter((name) => name.startsWith('t-'))
      .map((name) => name.replace(/\.[^.]+-/, '-'))
      .sort();
  }

  async values(): Promise<string[]> {
    return (await readAll(this.fixture.world, this.log)).bytes.toString('latin1').match(/record \d+/g) ?? [];
  }

  async expectRecordsUpTo(end: number): Promise<void> {
    const { log } = this;
    expect(log.offline).toBeUndefined();
    expect(log.logEndOffset).toBeGreaterThanOrEqual(end);
    const expected = Array.from(
      { length: log.logEndOffset - log.logStartOffset },
      (_, i) => `record ${log.logStartOffset + i}`,
    );
    expect(await this.values()).toEqual(expected);
    expect(log.producers.describe()).toMatchObject([{ producerId: 7, lastSequence: log.logEndOffset - 1 }]);
    expect(log.epochAt(4)).toBe(1);
  }
}

test('a log moves while it is written to, and its original is deleted once the new directory is assigned', async () => {
  const moving = await Moving.open();
  const source = moving.log.directoryId;
  expect(await moving.moves.request(partition, '/b/')).toBe(ErrorCode.NONE);
  expect(moving.moves.futureLogs()).toMatchObject([{ ...partition, sizeInBytes: 0, offsetLag: 5 }]);
  await moving.finish({ appendEvery: 8 });
  expect(moving.log.path).toBe('/b/t-0');
  expect(moving.log.logEndOffset).toBeGreaterThan(12);
  await moving.expectRecordsUpTo(moving.log.nextOffset);
  moving.moves.onAssigned(partition, source);
  await moving.fixture.world.settle();
  expect([moving.names('/a'), moving.names('/b')]).toEqual([['t-0-moved'], ['t-0']]);
  moving.moves.onAssigned(partition, moving.log.directoryId);
  await moving.fixture.world.settle();
  expect([moving.names('/a'), moving.moves.futureLogs()]).toEqual([[], []]);
  const end = moving.log.logEndOffset;
  moving.log = await moving.fixture.restart();
  await moving.expectRecordsUpTo(end);
  expect([moving.fixture.warnings, moving.fixture.store.stats.indexRebuilds]).toEqual([[], 0]);
});

/**
 * Starts a move and fails disk operation number `at` as `fail` decides. Returns false if there are fewer operations.
 */
async function moveUntilFault(
  moving: Moving,
  at: number,
  fail: (path: string) => DiskErrorCode | undefined,
): Promise<boolean> {
  let operations = 0;
  let hasMoved = false;
  moving.disk.fault = (_, path) => (operations++ >= at ? fail(path) : undefined);
  moving.moves.onMoved = () => (hasMoved = true);
  await moving.moves.request(partition, '/b');
  await moving.until(() => hasMoved || operations > at, { appendEvery: 40 });
  return operations > at;
}

test.each(['power loss', 'kill, then power loss'])(
  'no acknowledged record is lost by a %s at any disk operation',
  async (kind) => {
    const places = new Set<string>();
    for (let at = 0; ; at++) {
      const moving = await Moving.open({ seed: at });
      const { fixture } = moving;
      // From the chosen operation on, the process can no longer reach the disk.
      const wasInterrupted = await moveUntilFault(moving, at, () => 'EIO');
      for (let i = 0; i < 3; i++) await fixture.world.settle();
      await fixture.world.run(moving.moves.close());
      moving.disk.fault = undefined;
      places.add([...moving.names('/a'), ...moving.names('/b')].join());
      if (kind !== 'power loss') {
        const log = await fixture.kill();
        moving.moves.onAssigned(partition, log.directoryId);
        await fixture.world.run(moving.disk.syncDirectory('/a'));
      }
      moving.log = await fixture.crash(at % 2 === 0 ? 0 : 0.5);
      await moving.expectRecordsUpTo(moving.acknowledged);
      expect(moving.log.logStartOffset).toBe(1);
      moving.moves.start();
      if (moving.moves.futureLogs().length > 0) await moving.finish();
      moving.moves.onAssigned(partition, moving.log.directoryId);
      await fixture.world.settle();
      await moving.expectRecordsUpTo(moving.acknowledged);
      expect([...moving.names('/a'), ...moving.names('/b')]).toEqual(['t-0']);
      if (!wasInterrupted) break;
    }
    expect([...places]).toEqual(['t-0', 't-0,t-0-future', 't-0-moved,t-0-future', 't-0-moved,t-0']);
  },
);

test.each(['/a', '/b'])(
  'if %s fails at any point and is offline at a restart, no incomplete copy becomes the log',
  async (failed) => {
    for (let at = 0; ; at += 1) {
      const moving = await Moving.open({ seed: at });
      const { fixture } = moving;
      const wasInterrupted = await moveUntilFault(moving, at, (path) => (path.startsWith(failed) ? 'EIO' : undefined));
      for (let i = 0; i < 3; i++) await fixture.world.settle();
      await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
      moving.disk.killProcess();
      moving.disk.fault = (_, path) => (path.startsWith(failed) ? 'EIO' : undefined);
      const log = (await fixture.openStore()).get('t', 0);
      if (log !== undefined) {
        moving.log = log;
        await moving.expectRecordsUpTo(moving.acknowledged);
      } else if (failed === '/b') expect(moving.moves.hasMovedAway(partition)).toBe(true);
      moving.disk.fault = undefined;
      moving.log = await fixture.kill();
      await moving.expectRecordsUpTo(moving.acknowledged);
      if (!wasInterrupted) break;
    }
  },
);

test.each(['ENOSPC', 'EMFILE'] as const)('%s in the destination at any point leaves the log online', async (code) => {
  for (let at = 0; ; at += 1) {
    const moving = await Moving.open();
    let operations = 0;
    moving.disk.fault = (operation, path) => {
      const canFail = code === 'EMFILE' ? operation === 'open' : operation === 'write' || operation === 'name';
      return canFail && path.startsWith('/b') && operations++ === at ? code : undefined;
    };
    await moving.moves.request(partition, '/b');
    await moving.until(() => moving.moves.futureLogs().length === 0);
    moving.put();
    await moving.until(
      () =>
        moving.acknowledged === 7 ||
        moving.log.offline !== undefined ||
        moving.fixture.events.at(-1)?.startsWith('failed') === true,
    );
    moving.disk.fault = undefined;
    await moving.expectRecordsUpTo(moving.acknowledged);
    expect(moving.fixture.store.logDirs.hasOffline).toBe(false);
    if (operations <= at) break;
  }
});

test('the copy follows truncation, retention and epoch changes at any point of the move', async () => {
  for (let delay = 0, hasMoved = false; !hasMoved; delay += 9) {
    const moving = await Moving.open({ config: { retentionBytes: 1 } });
    const { fixture, log } = moving;
    moving.put();
    moving.put();
    moving.moves.onMoved = () => (hasMoved = true);
    await moving.moves.request(partition, '/b');
    let steps = 0;
    await moving.until(() => steps++ === delay);
    const wasLate: boolean = hasMoved;
    await fixture.world.run(log.truncateTo(7));
    log.assignEpoch(5, 7);
    await fixture.world.run(log.flush());
    await fixture.world.run(log.runRetention());
    await moving.until(() => hasMoved);
    expect(moving.disk.readFile('/b/t-0/leader-epoch-checkpoint').toString()).toContain('5 7');
    const before = { start: log.logStartOffset, values: await moving.values() };
    moving.log = await fixture.restart();
    expect({ start: moving.log.logStartOffset, values: await moving.values() }).toEqual(before);
    expect([moving.log.path, moving.log.logEndOffset]).toEqual(['/b/t-0', 7]);
    expect(fixture.warnings).toEqual([]);
    hasMoved = wasLate;
  }
});

test('deleting the log at any point of the move leaves nothing behind', async () => {
  for (let delay = 0; ; delay += 3) {
    const moving = await Moving.open({ config: { fileDeleteDelayMs: 0 } });
    const { world, store } = moving.fixture;
    const moved = vi.fn<() => void>();
    moving.moves.onMoved = moved;
    await moving.moves.request(partition, '/b');
    let steps = 0;
    await moving.until(() => steps++ === delay);
    await world.run(store.delete('t', 0));
    await world.settle();
    expect([moving.names('/a'), moving.names('/b'), store.logDirs.hasOffline]).toEqual([[], [], false]);
    expect((await moving.fixture.kill()).logEndOffset).toBe(0);
    if (moved.mock.calls.length > 0) break;
  }
});

test('a throttled move proceeds at the configured rate, restarts after a shutdown, and can be canceled', async () => {
  const moving = await Moving.open();
  const { fixture } = moving;
  const startSlowly = async (): Promise<void> => {
    moving.moves.setRate(100);
    moving.moves.start();
    for (let ms = 0; ms < 3000; ms += 100) await fixture.world.advance(100);
  };
  moving.moves.setRate(100);
  await moving.moves.request(partition, '/b');
  await startSlowly();
  expect(moving.moves.futureLogs()).toMatchObject([
    { sizeInBytes: moving.log.segments()[0]?.sizeInBytes, offsetLag: 3 },
  ]);
  moving.log = await fixture.restart();
  await startSlowly();
  expect(moving.names('/b')).toEqual(['t-0-future']);
  expect(await moving.moves.request(partition, '/a')).toBe(ErrorCode.NONE);
  await fixture.world.settle();
  expect([moving.moves.futureLogs(), moving.names('/b')]).toEqual([[], []]);
  await moving.moves.request(partition, '/b');
  await startSlowly();
  moving.moves.setRate(Infinity);
  await moving.finish();
  await moving.expectRecordsUpTo(6);
});

test('invalid destinations are rejected, and a new log is created in the requested one', async () => {
  const { fixture, moves, log } = await Moving.open({ directories: ['/a', '/b', '/meta'], explicitOnly: ['/meta'] });
  expect([await moves.request(partition, '/c'), await moves.request(partition, '/meta')]).toEqual([
    ErrorCode.LOG_DIR_NOT_FOUND,
    ErrorCode.LOG_DIR_NOT_FOUND,
  ]);
  expect(await moves.request({ topic: 't', partition: 1 }, '/a')).toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
  expect(fixture.log(1).path).toBe('/a/t-1');
  const long = { topic: 'x'.repeat(249), partition: 0 };
  fixture.store.create({ ...long, topicId: log.topicId, config: log.config });
  expect(await moves.request(long, '/a')).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
  fixture.store.logDirs.cordon(['*']);
  expect([await moves.request(partition, '/b'), await moves.request(partition, '/a')]).toEqual([
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    ErrorCode.NONE,
  ]);
});

/** Starts a move, and makes the rename of its source or its copy fail with ENOSPC until the result is called. */
async function moveUntilRename(moving: Moving, suffix: string): Promise<() => Promise<void>> {
  const { disk, fixture } = moving;
  const rename = disk.renameAsync.bind(disk);
  let hasFailed = false;
  const spy = vi.spyOn(disk, 'renameAsync').mockImplementation((from, to) => {
    if (!to.endsWith(suffix)) return rename(from, to);
    hasFailed = true;
    return Promise.reject(new DiskError('ENOSPC', from));
  });
  await moving.moves.request(partition, '/b');
  await moving.until(() => hasFailed);
  return async () => {
    await fixture.world.settle();
    spy.mockRestore();
    for (let i = 0; i < 5; i++) await fixture.world.advance(1000);
  };
}

test.each(['-moved', '/b/t-0'])('changes during a delayed rename to %s reach the destination', async (suffix) => {
  const moving = await Moving.open();
  const resume = await moveUntilRename(moving, suffix);
  moving.log.assignEpoch(5, 6);
  moving.fixture.leaderEpoch = 5;
  moving.put();
  await resume();
  moving.log = await moving.fixture.restart();
  await moving.expectRecordsUpTo(7);
  expect([moving.log.path, moving.log.epochAt(6)]).toEqual(['/b/t-0', 5]);
});

test.each(['-moved', '/b/t-0'])('a log recreated during a delayed rename to %s keeps its files', async (suffix) => {
  const moving = await Moving.open({ config: { fileDeleteDelayMs: 0 } });
  const { fixture } = moving;
  const resume = await moveUntilRename(moving, suffix);
  const deleted = fixture.store.delete('t', 0);
  fixture.append(fixture.log(), batch(['new']));
  await resume();
  await deleted;
  expect([moving.names('/a'), moving.names('/b'), fixture.store.logDirs.hasOffline]).toEqual([['t-0'], [], false]);
  expect((await fixture.restart()).logEndOffset).toBe(1);
});

test('a move that is redirected at any step ends in the new destination', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({ directories: ['/a', '/b', '/c'] });
    const { moves } = fixture.store;
    const log = fixture.log();
    await fixture.world.run(log.filesSettled());
    moves.start();
    const visited: string[] = [];
    moves.onMoved = () => void visited.push(log.path);
    let expected = ['/b/t-0'];
    const redirect = (): Promise<unknown> => {
      expected = log.path === '/a/t-0' ? ['/c/t-0'] : ['/b/t-0', '/c/t-0'];
      return moves.request(partition, '/c');
    };
    const hasChanged = await fixture.world.interleave(step, () => moves.request(partition, '/b'), redirect);
    expect(visited).toEqual(expected);
    return hasChanged;
  }));

test('a file that is rewritten at any step of a move arrives with its new content', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({ directories: ['/a', '/b'] });
    const { world, store } = fixture;
    const log = fixture.log();
    await fixture.put(log, ['a', 'b']);
    log.roll();
    await world.run(log.flush());
    log.updateHighWatermark(2);
    store.moves.start();
    const hasChanged = await world.interleave(
      step,
      () => store.moves.request(partition, '/b'),
      () => {
        log.incrementLogStartOffset(1, 'test');
        fixture.append(log, batch(['c']));
        return log.flush();
      },
    );
    expect(world.disk.readFile('/b/t-0/leader-epoch-checkpoint').toString()).toContain(`0 ${log.logStartOffset}`);
    return hasChanged;
  }));

test('a request that fails to create its directory does not cancel a later move', async () => {
  const moving = await Moving.open({ directories: ['/a', '/b', '/c'] });
  moving.disk.fault = (_, path) => (path.startsWith('/b/') ? 'ENOSPC' : undefined);
  await Promise.all(['/b', '/c'].map((path) => moving.moves.request(partition, path)));
  await moving.finish();
  expect(moving.log.path).toBe('/c/t-0');
});

test("the copy gets the log's name only once the source has durably lost it", async () => {
  const moving = await Moving.open();
  await moveUntilRename(moving, '/b/t-0');
  moving.disk.crash(moving.fixture.world.random);
  expect(moving.names('/a')).toEqual(['t-0-moved']);
});
