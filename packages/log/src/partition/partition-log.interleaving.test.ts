/**
 * Changes a log during each disk operation of each background task. The task must neither undo the change nor mistake
 * it for corruption, and the files must describe the changed log.
 */
import { Chunks, must } from '@tidelog/base';
import { batchesOf, buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { decodeSnapshot } from '../core/producers/producer-snapshot.ts';
import { LogFixture, readAll } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';
import type { PartitionLog } from './partition-log.ts';
import { SegmentChangedError } from './read/sealed-segment.ts';

/** A log with the offsets 0 to 2 in a sealed segment and 3 to 5 in the active one, and its expected content. */
class Scenario {
  readonly fixture: LogFixture;
  log: PartitionLog;
  /** The leader epoch of each offset. It also determines the size and the timestamp of the record. */
  epochs: number[] = [];
  expectedWarning: RegExp | undefined;

  private constructor(fixture: LogFixture) {
    this.fixture = fixture;
    this.log = fixture.log();
  }

  static async open(): Promise<Scenario> {
    const fixture = await LogFixture.open({
      config: { segmentBytes: 1000, indexIntervalBytes: 1, fileDeleteDelayMs: 0, retentionMs: -1 },
      store: { tailBytes: 0, cleaner: { ioBufferBytes: 1000 } },
      directories: ['/a', '/b'],
    });
    const scenario = new Scenario(fixture);
    await fixture.world.run(scenario.append(3));
    scenario.log.roll();
    await fixture.world.run(scenario.log.flush().then(() => scenario.append(3)));
    scenario.log.updateHighWatermark(6);
    return scenario;
  }

  /** Appends batches of one record in a new leader epoch. */
  async append(count: number): Promise<void> {
    const epoch = ++this.fixture.leaderEpoch;
    for (let i = 0; i < count; i++) {
      const offset = this.epochs.push(epoch) - 1;
      const records = [{ key: Buffer.of(offset), value: Buffer.alloc(epoch), timestamp: this.timestampAt(offset) }];
      const bytes = buildBatch({ records, producerId: 7, producerEpoch: 0, baseSequence: offset });
      expect(this.fixture.append(this.log, Chunks.of(bytes)).kind).toBe('accepted');
    }
    await this.log.written();
  }

  timestampAt(offset: number): number {
    return this.fixture.world.wallStart + 100 * (this.epochs[offset] ?? NaN) + offset;
  }

  truncate(offset: number): Promise<void> {
    this.epochs.splice(offset);
    return this.log.truncateTo(offset);
  }

  async restart(): Promise<void> {
    this.log = await this.fixture.restart();
  }

  async verify(): Promise<void> {
    const { log, epochs } = this;
    const { world, warnings } = this.fixture;
    const { bytes } = await readAll(world, log);
    const kept = [...epochs.keys()].slice(log.logStartOffset);
    const files = world.disk.list(log.path);
    const snapshots = files.filter((name) => name.endsWith('.snapshot') && parseInt(name, 10) > 0);
    const hasSegment = (name: string): boolean => log.segments().some((one) => one.baseOffset === parseInt(name, 10));
    expect({
      problem: log.offline ?? log.corruption,
      warnings: warnings.filter((warning) => this.expectedWarning?.test(warning) !== true),
      end: log.logEndOffset,
      records: Array.from(batchesOf(Chunks.of(bytes)), ({ header }) => header.maxTimestamp),
      epochs: kept.map((offset) => log.epochAt(offset)),
      newest: (await world.run(log.maxTimestamp()))?.offset,
      producer: log.producers.describe()[0]?.lastTimestamp,
      snapshots: snapshots.map(
        (name) => decodeSnapshot(world.disk.readFile(`${log.path}/${name}`))?.[0]?.lastTimestamp,
      ),
      orphans: files.filter((name) => /(\.log|index|\.summary)$/.test(name) && !hasSegment(name)),
    }).toEqual({
      problem: undefined,
      warnings: [],
      end: epochs.length,
      records: kept.map((offset) => this.timestampAt(offset)),
      epochs: kept.map((offset) => epochs[offset]),
      newest: kept.at(-1),
      producer: this.timestampAt(epochs.length - 1),
      snapshots: snapshots.map((name) => this.timestampAt(parseInt(name, 10) - 1)),
      orphans: [],
    });
  }
}

type Action = (scenario: Scenario) => Promise<unknown>;

const changes = {
  'an append': (scenario) => scenario.append(1),
  'a roll': async (scenario) => {
    await scenario.append(1);
    scenario.log.roll();
    await scenario.append(1);
  },
  'a short truncation': (scenario) => scenario.truncate(4).then(() => scenario.append(3)),
  'a long truncation': (scenario) => scenario.truncate(1).then(() => scenario.append(6)),
  'a truncation of a whole segment': (scenario) => scenario.truncate(3).then(() => scenario.append(4)),
  'a roll and a truncation': async (scenario) => {
    await scenario.append(1);
    scenario.log.roll();
    await scenario.truncate(4);
    await scenario.append(4);
  },
  'a compaction': ({ log, fixture }) => {
    log.reconfigure({ ...log.config, cleanupPolicy: ['compact'] });
    return fixture.store.cleaner.cleanFilthiest();
  },
  'a segment deletion': async (scenario) => {
    scenario.log.incrementLogStartOffset(3, 'test');
    await scenario.log.runRetention();
    await scenario.append(1);
  },
  'a recreation of the log': async (scenario) => {
    const deleted = scenario.fixture.store.delete('t', 0);
    scenario.log = scenario.fixture.log();
    scenario.epochs = [];
    await Promise.all([deleted, scenario.append(7)]);
  },
} satisfies Record<string, Action>;

interface Task {
  readonly prepare?: Action;
  readonly run: Action;
  /** The log's directory after the task, if it changes. */
  readonly path?: string;
  /** Defaults to all changes. */
  readonly changes?: readonly (keyof typeof changes)[];
}

async function read(scenario: Scenario, offset: number): Promise<void> {
  const { log } = scenario;
  const outcome = await log.read({ offset, maxBytes: 1000, minOneBatch: true, upTo: 6 });
  if (outcome.kind === 'error') throw new Error(outcome.detail);
  if (outcome.kind === 'outOfRange')
    return expect(log !== scenario.log || offset < log.logStartOffset || offset > log.logEndOffset).toBe(true);
  for (const { header } of batchesOf(outcome.records))
    expect([header.partitionLeaderEpoch, header.baseOffset < log.logEndOffset]).toEqual([
      log.epochAt(header.baseOffset),
      true,
    ]);
}

async function corruptActiveIndex(scenario: Scenario): Promise<void> {
  await scenario.restart();
  const path = must(scenario.log.segments().at(-1)).path.replace('.log', '.index');
  scenario.fixture.world.disk.flipBit(path, { position: 7, bit: 0 });
  // A rebuild does not sync the new summary, so a power failure restores the old one.
  scenario.expectedWarning = /\.index does not match its checksum|summary describes a segment of 213 bytes/;
}

const tasks: Record<string, Task> = {
  'a flush': { run: ({ log }) => log.flush() },
  'the sync of a sealed segment': {
    run: ({ log }) => {
      log.roll();
      return log.flush();
    },
    changes: ['a long truncation', 'a roll and a truncation', 'a recreation of the log'],
  },
  'a segment checkpoint': {
    run: async ({ log }) => (await log.beginSegmentCheckpoint())?.(),
    changes: ['an append', 'a roll', 'a short truncation', 'a long truncation', 'a recreation of the log'],
  },
  'the expiry of all segments': {
    run: async ({ log }) => {
      log.reconfigure({ ...log.config, retentionBytes: 0 });
      await log.runRetention();
    },
    changes: ['an append'],
  },
  'a truncation': {
    run: (scenario) => scenario.truncate(5),
    changes: ['a short truncation', 'a long truncation', 'a recreation of the log'],
  },
  'a read of a sealed segment': { run: (scenario) => read(scenario, 2) },
  'a read of the active segment': { run: (scenario) => read(scenario, 5) },
  'a scrub': {
    prepare: (scenario) => scenario.restart(),
    run: async ({ log }) => {
      let hasMore = true;
      while (hasMore) hasMore = await log.scrubNext();
    },
    changes: ['an append', 'a long truncation'],
  },
  'an index rebuild of the active segment': {
    prepare: corruptActiveIndex,
    run: (scenario) => read(scenario, 5),
    changes: ['an append', 'a short truncation', 'a long truncation', 'a recreation of the log'],
  },
  'an upload': {
    run: async ({ log }) => {
      const segment = must(log.tier.segmentsBetween(0, 3)[0]);
      try {
        for await (const _ of segment.batches()) expect([log.logStartOffset, log.epochAt(2)]).toEqual([0, 1]);
        expect(decodeSnapshot(await segment.producerSnapshot())).toHaveLength(1);
      } catch (error) {
        if (!(error instanceof SegmentChangedError)) throw error;
      }
    },
    changes: ['a long truncation', 'a compaction', 'a segment deletion', 'a recreation of the log'],
  },
  'a move': {
    run: ({ log, fixture: { store } }) => {
      store.moves.start();
      return store.moves.request(log, '/b');
    },
    changes: ['a long truncation', 'a truncation of a whole segment', 'a segment deletion'],
    path: '/b/t-0',
  },
};

const cases = Object.entries(tasks).flatMap(([name, task]) =>
  (task.changes ?? (Object.keys(changes) as (keyof typeof changes)[])).map((change) => [change, name, task] as const),
);

test.each(cases)('%s at any step of %s leaves the log intact', (change, _, { prepare, run, path }) =>
  atEachStep(async (step) => {
    const scenario = await Scenario.open();
    const { fixture } = scenario;
    const { world } = fixture;
    await prepare?.(scenario);
    const hasChanged = await world.interleave(
      step,
      () => run(scenario),
      () => changes[change](scenario),
    );
    if (path !== undefined) expect(scenario.log.path).toBe(path);
    await world.run(scenario.log.flush().then(() => fixture.store.checkpoint()));
    await scenario.verify();
    scenario.log = await fixture.crash();
    await scenario.verify();
    return hasChanged;
  }),
);
