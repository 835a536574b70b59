/** Tests how recovery uses the producer snapshot after the segment with the recovery point. */
import { must } from '@tidelog/core';
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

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
