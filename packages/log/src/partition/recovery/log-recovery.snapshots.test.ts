/** Tests how recovery uses the producer snapshot after the segment with the recovery point. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';

test.for(['unreadable', 'corrupt', 'missing'])('an intact log recovers if a later snapshot is %s', async (fault) => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  const { disk } = fixture.world;
  const put = (baseSequence: number) =>
    fixture.put(fixture.log(), ['v'], { producerId: 7, producerEpoch: 0, baseSequence });
  for (const sequence of [0, 1]) await put(sequence);
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  for (const sequence of [2, 3, 4, 5]) await put(sequence);
  await fixture.world.run(fixture.log().flush());
  const snapshot = must(fixture.log().segments()[1]).path.replace('.log', '.snapshot');
  expect(disk.stat(snapshot)).toBeDefined();
  if (fault === 'missing') disk.remove(snapshot);
  if (fault === 'corrupt') disk.replaceFile(snapshot, Buffer.from('corrupt'));
  let hasBadSector = fault === 'unreadable';
  disk.fault = (operation, path) => {
    // Removing the file frees the bad sector.
    if (path === snapshot && operation === 'name') hasBadSector = false;
    return hasBadSector && path === snapshot && operation === 'read' ? 'EIO' : undefined;
  };
  const log = await fixture.kill();
  expect([log.offline, log.logEndOffset]).toEqual([undefined, 6]);
  expect((await put(6)).kind).toBe('accepted');
});

test('a recovery does not touch the only snapshot that lists the transactions after a lost segment', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  const { disk } = fixture.world;
  const log = fixture.log();
  const transactional = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  fixture.append(log, batch(['v'], transactional), { origin: 'replication' });
  for (let count = 0; count < 5; count++) await fixture.put(log, ['v']);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  for (let count = 0; count < 8; count++) await fixture.put(log, ['v']);
  await fixture.world.run(log.flush());
  const [, lost, next] = log.segments();
  disk.remove(must(lost).path);
  const snapshot = must(next).path.replace('.log', '.snapshot');
  const operations = new Set<string>();
  disk.fault = (operation, path) => void (path === snapshot && operations.add(operation));
  const { producers } = await fixture.kill();
  expect([operations.has('name'), operations.has('write')]).toEqual([false, false]);
  expect(producers.oldestOpen?.producerId).toBe(7);
});

test.for([
  { content: '', isReported: false },
  { content: '\0\0\0\0', isReported: false },
  { content: 'garbage', isReported: true },
])('only a snapshot that was written is reported as corrupt: %j', async ({ content, isReported }) => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  for (let baseSequence = 0; baseSequence < 6; baseSequence++)
    await fixture.put(fixture.log(), ['v'], { producerId: 7, producerEpoch: 0, baseSequence });
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  const snapshot = must(fixture.log().segments()[1]).path.replace('.log', '.snapshot');
  fixture.world.disk.replaceFile(snapshot, Buffer.from(content));
  expect((await fixture.kill()).logEndOffset).toBe(6);
  expect(fixture.warnings.some((warning) => warning.includes('.snapshot is corrupt'))).toBe(isReported);
});
