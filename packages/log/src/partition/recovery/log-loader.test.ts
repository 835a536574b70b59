/**
 * Pins what startup makes of a log directory: its offsets, losses and remaining files. Each case edits the files of a
 * crashed log that has the synced offsets 0 to 7 in four segments.
 */
import { expect, test } from 'vitest';
import { offsetName } from '../../core/segment-names.ts';
import { LogFixture } from '../../testing/log-fixture.ts';
import { atEachStep } from '../../testing/test-world.ts';

const pathOf = (name: string): string => `/data/t-0/${name.replace(/^\d+/, (base) => offsetName(Number(base)))}`;

/** `-name` removes the files with that prefix, `+name` creates an empty file, and `from>to` renames a file. */
function edit({ world: { disk } }: LogFixture, change: string): void {
  const [from = '', to] = change.split('>');
  if (to !== undefined) return disk.rename(pathOf(from), pathOf(to));
  const path = pathOf(change.slice(1));
  if (change.startsWith('+')) return disk.replaceFile(path, Buffer.alloc(0));
  for (const name of disk.list('/data/t-0')) if (pathOf(name).startsWith(path)) disk.remove(pathOf(name));
}

async function editedLog(edits: string): Promise<LogFixture> {
  const fixture = await LogFixture.open({ config: { segmentBytes: 160, retentionMs: -1 } });
  const { world } = fixture;
  for (let count = 0; count < 8; count++) await fixture.put(fixture.log(), ['v']);
  await world.run(fixture.log().flush());
  await world.run(fixture.store.checkpoint());
  for (const change of edits.match(/\S+/g) ?? []) edit(fixture, change);
  return fixture;
}

test.for([
  { after: 'a crash', edits: '', log: '0-8', files: '0 2 4 6 local-start.0' },
  { after: 'an interrupted roll', edits: '+8.log', log: '0-8', files: '0 2 4 6 8 local-start.0' },
  {
    after: 'interrupted retention',
    edits: 'local-start.0>local-start.4 0.log>0.log.deleted',
    log: '2-8',
    files: '2 4 6 local-start.2',
  },
  { after: 'an uncommitted compaction', edits: '+0.log.cleaned', log: '0-8', files: '0 2 4 6 local-start.0' },
  { after: 'a committed compaction', edits: '2.log>2.log.swap', log: '0-8', files: '0 2 4 6 local-start.0' },
  {
    after: 'an interrupted download',
    edits: '-0. +remote-log.0 +lost-end local-start.0>local-start.2',
    log: '0-8',
    files: '2 4 6 local-start.2 lost-end remote-log.0',
  },
  { after: 'a lost segment', edits: '-2.log', log: '0-8 hole 2-4', files: '0 4 6 local-start.0 lost-segment.2-4' },
  {
    after: 'a lost first segment and start marker',
    edits: '-0. -local-start',
    log: '2-8 hole 0-2',
    files: '2 4 6 local-start.0 lost-segment.0-2',
  },
  {
    after: 'the loss of all segments',
    edits: '-0. -2. -4. -6.',
    log: '8-8 hole 0-8 all 0-8',
    files: 'local-start.8 lost-segment.0-8',
  },
  { after: 'a lost last segment', edits: '-6.', log: 'offline', files: '0 2 4 local-start.0' },
  {
    after: 'a lost segment on a full disk',
    edits: '-2.log',
    isFull: true,
    log: '0-8 hole 2-4',
    files: '0 4 6 local-start.0',
  },
])('a log after $after', async ({ edits, isFull = false, ...expected }) => {
  const fixture = await editedLog(edits);
  const { world } = fixture;
  if (isFull) world.disk.fault = (_, path) => (path.includes('lost-segment') ? 'ENOSPC' : undefined);

  const { logStartOffset, logEndOffset, losses, offline } = await fixture.kill();
  const lost = losses.list().map(({ kind, from, to }) => `${kind} ${from}-${to}`);
  const files = world.disk
    .list('/data/t-0')
    .filter((name) => !/index|summary|snapshot|epoch|metadata/.test(name))
    .toSorted()
    .map((name) => name.replace(/^0+(\d)\.log$/, '$1'));
  const log = offline === undefined ? [`${logStartOffset}-${logEndOffset}`, ...lost].join(' ') : 'offline';
  expect({ after: expected.after, log, files: files.join(' ') }).toEqual(expected);
});

test.for([
  { lost: 'the first segment', edits: '-0. -local-start', hole: { from: 0, to: 2 } },
  { lost: 'all segments', edits: '-0. -2. -4. -6.', hole: { from: 0, to: 8 } },
])('a crash at any step of the startup does not hide the loss of $lost', ({ edits, hole }) =>
  atEachStep(async (step) => {
    const fixture = await editedLog(edits);
    const isInterrupted = await fixture.world.interrupt(step, () => fixture.kill());
    expect((await fixture.kill()).losses.range('hole')).toEqual(hole);
    return isInterrupted;
  }),
);

test('a crash at any step of restarting a log that ends below its start offset is not a loss', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open();
    const { world } = fixture;
    const log = fixture.log();
    await fixture.put(log, ['synced']);
    await world.run(log.flush());
    await fixture.put(log, ['not synced']);
    log.updateHighWatermark(2);
    log.incrementLogStartOffset(2, 'DeleteRecords');
    await world.run(fixture.store.checkpoint());
    const isInterrupted = await world.interrupt(step, () => fixture.crash());
    const { logStartOffset, logEndOffset, losses } = await fixture.kill();
    expect([logStartOffset, logEndOffset, losses.list()]).toEqual([2, 2, []]);
    return isInterrupted;
  }));
