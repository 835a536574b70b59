/** Tests that a broker with many partitions is fenced incrementally, in several batches. */
import { expect, it } from 'vitest';
import { CoreHarness } from '../../../testing/core-harness.ts';
import { without } from '../../lists.ts';
import { decideFenceStaleBroker, isControllerIsolated } from './fence-stale-brokers.ts';

const partitions = 1200;

function silentLeader(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2, 3]);
  harness.createTopic('many', { numPartitions: partitions, replicationFactor: 3 });
  harness.now += harness.settings.current['broker.session.timeout.ms'];
  harness.heartbeat(2);
  harness.heartbeat(3);
  return harness;
}

/** Counts the topic's partitions for which the broker is the leader or an ISR member. */
function heldBy(harness: CoreHarness, topic: string, brokerId: number): number {
  const all = harness.state.image.topics.get(topic)?.partitions.values() ?? [];
  return Array.from(all).filter(({ isr, leader }) => leader === brokerId || isr.includes(brokerId)).length;
}

it('marks a broker as fenced only in the last batch of partition changes', () => {
  const harness = silentLeader();
  const parts: [records: number, fenced: boolean | undefined][] = [];
  for (;;) {
    const stale = decideFenceStaleBroker(harness.context);
    if (stale === undefined) break;
    harness.apply(stale.records);
    parts.push([stale.records.length, harness.state.image.cluster.broker(1)?.fenced]);
    expect(stale.unfinished).toBe(parts.length < 3);
    expect(harness.sessions.expired(harness.now)).toEqual(stale.unfinished ? [1] : []);
  }
  expect(parts).toEqual([
    [500, false],
    [500, false],
    [201, true],
  ]);
  expect(heldBy(harness, 'many', 1)).toBe(0);
});

it('also removes a broker from partitions that were created between two fencing batches', () => {
  const harness = silentLeader();
  const first = decideFenceStaleBroker(harness.context);
  harness.apply(first?.records ?? []);
  harness.createTopic('later', { numPartitions: 30, replicationFactor: 3 });
  expect(heldBy(harness, 'later', 1)).toBe(30);
  harness.expireSessions(1);
  expect(harness.state.image.cluster.broker(1)?.fenced).toBe(true);
  expect([heldBy(harness, 'many', 1), heldBy(harness, 'later', 1)]).toEqual([0, 0]);
});

it('stops fencing a broker that sends a heartbeat between two batches', () => {
  const harness = silentLeader();
  harness.apply(decideFenceStaleBroker(harness.context)?.records ?? []);
  harness.heartbeat(1);
  expect(decideFenceStaleBroker(harness.context)).toBeUndefined();
  expect(harness.state.image.cluster.broker(1)?.fenced).toBe(false);
});

it('reports a partly fenced broker as caught up only after it has learned of its lost leaderships', () => {
  const harness = silentLeader();
  const before = harness.nextOffset - 1;
  harness.apply(decideFenceStaleBroker(harness.context)?.records ?? []);
  expect(harness.heartbeat(1, { offset: before })).toMatchObject({ isCaughtUp: false, isFenced: false });
  expect(harness.heartbeat(1)).toMatchObject({ isCaughtUp: true, isFenced: false });
});

it.each([
  { silent: [], isNew: false, isIsolated: false },
  { silent: [1, 2], isNew: false, isIsolated: false },
  { silent: [2, 3], isNew: false, isIsolated: true },
  { silent: [2, 3], isNew: true, isIsolated: false },
  { silent: [2, 3, 4], isNew: true, isIsolated: true },
])('controller 1 suspects itself instead of fencing several of four brokers: %j', ({ silent, isNew, isIsolated }) => {
  const harness = new CoreHarness();
  for (const id of [1, 2, 3, 4]) harness.bringUp([id], { host: `host-${id}` });
  harness.commit();
  if (isNew) harness.revert();
  for (const { id, epoch } of harness.state.image.cluster.brokers.values())
    harness.sessions.connectionAccepted(id, epoch, harness.now);
  harness.now += harness.settings.current['broker.session.timeout.ms'];
  for (const id of without([1, 2, 3, 4], silent)) harness.heartbeat(id);
  expect(isControllerIsolated(harness.context, 1)).toBe(isIsolated);
});

it('ends the expired session of a fenced broker without a record', () => {
  const harness = new CoreHarness();
  harness.register(1);
  harness.now += harness.settings.current['broker.session.timeout.ms'];
  expect([decideFenceStaleBroker(harness.context), harness.sessions.expired(harness.now)]).toEqual([undefined, []]);
});
