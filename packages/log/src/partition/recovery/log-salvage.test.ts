import { Chunks } from '@tidelog/base';
import { batchesOf, batchHeaderLength, buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { offsetName } from '../../core/segment-names.ts';
import { batch, LogFixture, readAll } from '../../testing/log-fixture.ts';
import { atEachStep } from '../../testing/test-world.ts';
import type { LogBackup } from './log-salvage.ts';

const pathOf = (baseOffset: number): string => `/data/t-0/${offsetName(baseOffset)}.log`;

/** `v` is a plain record. `t7` is a record of producer 7's transaction, `c7` its commit and `a7` its abort. */
function batchOf([kind, producer]: string, baseOffset: number): Chunks {
  const position = { baseOffset, partitionLeaderEpoch: 0 };
  if (kind === 'v') return batch(['v'], position);
  const transaction = { ...position, producerId: Number(producer), producerEpoch: 0 };
  if (kind === 't') return batch(['v'], { ...transaction, baseSequence: 0, isTransactional: true });
  return Chunks.of(buildEndTxnMarker({ ...transaction, committed: kind === 'c', coordinatorEpoch: 0, timestamp: 1 }));
}

/** Writes one batch for each word, with `|` between the segments. `!` corrupts a batch, and `?` loses its segment. */
async function corrupt(layout: string): Promise<LogFixture> {
  const fixture = await LogFixture.open({ syncsPerDirectory: true });
  const { world } = fixture;
  const log = fixture.log();
  const faults: (() => void)[] = [];
  for (const segment of layout.split(' | ')) {
    const path = pathOf(log.nextOffset);
    const segmentStart = log.sizeInBytes;
    for (const word of segment.split(' ')) {
      const position = log.sizeInBytes - segmentStart + batchHeaderLength;
      if (word.endsWith('!')) faults.push(() => world.disk.flipBit(path, { position, bit: 0 }));
      if (word.endsWith('?')) faults.push(() => world.disk.remove(path));
      fixture.append(log, batchOf(word, log.nextOffset), { origin: 'replication' });
      await world.run(log.written());
    }
    log.roll();
  }
  await world.run(fixture.store.close({ brokerEpoch: 1 }));
  for (const fault of faults) fault();
  await fixture.openStore();
  for (const directory of ['/', log.path]) await world.disk.syncDirectory(directory);
  return fixture;
}

/** Returns the log in the notation of `batchOf`, with `-` for each offset without a record. */
async function contentOf(fixture: LogFixture): Promise<string> {
  const log = fixture.log();
  const { bytes } = await readAll(fixture.world, log);
  const words = Array.from(batchesOf(Chunks.of(bytes)), ({ header }) => {
    const { baseOffset: from, nextOffset: to, producerId } = header;
    if (header.recordCount === 0) return '-'.repeat(to - from);
    if (!header.isControl) return header.isTransactional ? `t${producerId}` : 'v';
    const isAborted = log.abortedTransactions({ from, to }).some((one) => one.producerId === producerId);
    return `${isAborted ? 'a' : 'c'}${producerId}`;
  });
  return words.join(' ');
}

test.for([
  ['keeps an intact log', 'v t7 | c7', 'v t7 c7'],
  ['keeps the batches around a corrupt one', 'v v! v | v', 'v - v v'],
  ['does not reuse the offsets of a corrupt end', 'v | v v! v!', 'v v --'],
  ['fills a lost segment', 'v | v? v | v', 'v -- v'],
  ['fills a lost first segment', 'v? v | v', '-- v'],
  ['keeps a transaction that has ended before the loss', 't7 c7 v! v', 't7 c7 - v'],
  ['keeps a transaction that commits after the loss', 't7 v! c7', 't7 - c7'],
  ['aborts a transaction whose marker is lost', 't7 c7! v', 't7 a7 v'],
  ['does not commit a transaction whose abort marker is corrupt', 't7 a7! t7 c7', 't7 a7 t7 c7'],
  ['does not commit a transaction whose abort marker may be lost', 't7 | a7? | t7 c7', 't7 a7 t7 c7'],
  ['replaces later batches if the markers do not fit', 't7 t8 v! v v', 't7 t8 a7 a8 v'],
  ['extends the log if the markers do not fit', 't7 t8 v!', 't7 t8 a7 a8'],
] as const)('a salvage %s', async ([, layout, expected]) => {
  const fixture = await corrupt(layout);
  await fixture.world.run(fixture.store.salvage(fixture.log()));
  expect([await contentOf(fixture), fixture.log().losses.list()]).toEqual([expected, []]);
});

test('an inspection reports what a salvage would keep, lose and abort', async () => {
  const fixture = await corrupt('v t7 v! | v? | v v');
  expect(await fixture.world.run(fixture.store.inspect(fixture.log()))).toMatchObject({
    intact: [
      { from: 0, to: 2 },
      { from: 4, to: 6 },
    ],
    losses: [{ from: 2, to: 4 }],
    abortedTransactions: [{ producerId: 7, firstOffset: 1 }],
  });
});

test.for([
  ['covers the hole', 4, [], 'v v v v v'],
  ['ends inside the hole', 2, [], 'v v - v v'],
  ['is longer than the log', 6, [], 'v v v v v v'],
  ['has lost an object', 4, [{ from: 0, to: 1 }], 'v -- v v'],
] as const)('a salvage with a backup that %s', async ([, endOffset, lostObjects, expected]) => {
  const fixture = await corrupt('v | v? v | v v');
  const backup: LogBackup = {
    neededFrom: 0,
    endOffset,
    lastEpoch: 0,
    lostObjects,
    async *read(from) {
      for (let offset = from; offset < endOffset; offset++) yield batchOf('v', offset);
    },
  };
  await fixture.world.run(fixture.store.salvage(fixture.log(), backup));
  expect(await contentOf(fixture)).toBe(expected);
});

test.for(['kill', 'crash'] as const)('a %s at any step leaves the corrupt log or the salvaged one', (stop) =>
  atEachStep(async (step) => {
    const fixture = await corrupt('v? | v! v');
    const salvage = (): Promise<void> => fixture.store.salvage(fixture.log());
    const isInterrupted = await fixture.world.interrupt(step, salvage);
    const { losses } = await fixture[stop]();
    const isSalvaged = fixture.world.disk.stat(pathOf(0)) !== undefined;
    expect(losses.has('hole')).toBe(!isSalvaged);
    if (isInterrupted && !isSalvaged) await fixture.world.run(salvage());
    expect(await contentOf(fixture)).toBe('- - v');
    return isInterrupted;
  }),
);
