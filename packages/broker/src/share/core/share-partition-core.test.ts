import { DeliveryState } from '@tidelog/coordinator';
import { describe, expect, test } from 'vitest';
import { ShareCoreHarness, withDeadLetters, type CoreFetch } from '../../testing/share-core.ts';
import { acknowledgement, rangesText } from '../../testing/share-member.ts';
import { maxDeliveryCount, type SharePartitionConfig } from './delivery-policy.ts';
import { maxOffset } from './record-ranges.ts';
import { maxWaitingRecords } from './waiting-limit.ts';

const dayMs = 86_400_000;

function released(firstOffset: number, lastOffset: number, deliveryCount: number) {
  return { firstOffset, lastOffset, deliveryState: DeliveryState.AVAILABLE, deliveryCount };
}

/** Returns a share-partition whose log has batches of the given sizes. */
function partitionWith(batches: readonly number[], config: Partial<SharePartitionConfig> = {}) {
  const harness = new ShareCoreHarness(config);
  for (const size of batches) harness.append(size);
  return { harness, fetch: (options?: CoreFetch) => rangesText(harness.fetch(options)) };
}

describe('without an explicit delivery limit', () => {
  const config = { isLimitImplicit: true, 'share.retry.backoff.ms': 1000 };

  test('a record is delivered until it is rejected, and its delivery count saturates', () => {
    const { harness, fetch } = partitionWith([1], config);
    harness.stored = { startOffset: 0, stateBatches: [released(0, 0, maxDeliveryCount - 1)] };
    harness.reload();
    for (const type of ['RELEASE', 'RELEASE', 'REJECT'] as const) {
      harness.advance(dayMs);
      expect(fetch()).toBe(`0-0#${maxDeliveryCount}`);
      harness.acknowledge(acknowledgement(type, 0));
    }
    expect(harness.stored.startOffset).toBe(1);
  });

  test('setting a limit skips the failing records without waiting for their backoff', () => {
    const { harness, fetch } = partitionWith([2, 1], config);
    harness.stored = { startOffset: 0, stateBatches: [released(0, 1, 20)] };
    harness.reload();
    harness.configure({ isLimitImplicit: false });
    harness.advance(0);
    expect(fetch()).toBe('2-2#1');
    expect(harness.core.takeDropped().exhausted).toBe(2);
  });
});

describe('the lock limit', () => {
  test('counts only locked records, so one unfinished record does not stop the partition', () => {
    const { harness, fetch } = partitionWith([1], { 'share.partition.max.record.locks': 100 });
    fetch({ memberId: 'slow' });
    for (let first = 1; first < 5000; first += 99) {
      harness.append(99);
      expect(fetch()).toBe(`${first}-${first + 98}#1`);
      harness.acknowledge(acknowledgement('ACCEPT', first, first + 98));
    }
    expect(harness.stored).toMatchObject({ startOffset: 0, stateBatches: [{ firstOffset: 1, lastOffset: 5049 }] });
  });

  test('KAFKA-19808: at the limit, only offsets that were read are acquired', () => {
    const { harness, fetch } = partitionWith([50, 50, 50], { 'share.partition.max.record.locks': 100 });
    expect(fetch()).toBe('0-99#1');
    harness.acknowledge(acknowledgement('RELEASE', 40, 99));
    expect(fetch({ maxBatches: 1, isRecordLimit: false })).toBe('40-49#2');
  });

  test('KAFKA-19555: neither releases nor rollbacks lift a partition over its limit', () => {
    const { harness, fetch } = partitionWith([300], { 'share.partition.max.record.locks': 100 });
    expect(fetch({ isRecordLimit: false })).toBe('0-99#1');
    harness.submit('a', acknowledgement('RELEASE', 0, 9));
    expect(fetch()).toBe('');
    harness.write({ isPersisted: false });
    harness.acknowledge(acknowledgement('RELEASE', 0, 9));
    expect([fetch({ isRecordLimit: false }), harness.core.lockedCount]).toEqual(['0-9#2', 100]);
  });
});

describe('acknowledgements', () => {
  test("a member can acknowledge neither another member's record nor one before its own", () => {
    const { harness, fetch } = partitionWith([2]);
    fetch();
    harness.acknowledge(acknowledgement('RELEASE', 0));
    expect(harness.submit('b', acknowledgement('ACCEPT', 1))).toBe('rejected');
    expect(harness.submit('a', acknowledgement('ACCEPT', 0, 1))).toBe('rejected');
  });

  test('a lock lasts for share.record.lock.duration.ms from its latest renewal', () => {
    const { harness, fetch } = partitionWith([2]);
    fetch();
    harness.advance(29_999);
    expect([fetch(), harness.core.timeUntilDeadline(harness.now)]).toEqual(['', 1]);
    expect(harness.submit('a', acknowledgement('RENEW', 1))).toBe('applied');
    harness.advance(29_999);
    expect(fetch()).toBe('0-0#2');
    harness.advance(1);
    expect(fetch()).toBe('1-1#2');
  });

  test('only the release of an undelivered record does not count as a delivery', () => {
    const { harness, fetch } = partitionWith([3]);
    fetch();
    const isUndelivered = true;
    harness.acknowledge(
      acknowledgement('RELEASE', 0),
      { ...acknowledgement('RELEASE', 1), isUndelivered },
      { ...acknowledgement('ACCEPT', 2), isUndelivered },
    );
    expect(fetch()).toBe('0-0#2 1-1#1');
  });

  test('after a failed write, only the records of a closed session are delivered again at once', () => {
    const { harness, fetch } = partitionWith([2]);
    for (const [offset, memberId] of ['a', 'b'].entries()) {
      fetch({ memberId, maxRecords: 1 });
      harness.submit(memberId, acknowledgement('ACCEPT', offset));
    }
    harness.core.releaseMember('a');
    harness.write({ isPersisted: false });
    expect(harness.core.onTime(harness.now)).toBe(1);
    harness.write();
    expect(fetch()).toBe('0-0#2');
  });

  test('deleted records are not delivered again, even if their release was being written', () => {
    const { harness, fetch } = partitionWith([4]);
    fetch();
    harness.submit('a', acknowledgement('RELEASE', 0));
    harness.core.onLogStart(2);
    harness.write();
    expect([fetch(), harness.core.logStartOffset]).toEqual(['', 2]);
    harness.core.releaseMember('a');
    expect(fetch()).toBe('2-3#2');
  });

  test('nothing is applied if the member does not hold one of the records', () => {
    const { harness, fetch } = partitionWith([10]);
    fetch({ maxRecords: 5 });
    expect(harness.submit('a', acknowledgement('ACCEPT', 0, 1), acknowledgement('ACCEPT', 4, 5))).toBe('rejected');
    expect(harness.submit('a', acknowledgement('ACCEPT', 0, 4))).toBe('provisional');
    expect(harness.submit('a', acknowledgement('RELEASE', 0))).toBe('rejected');
  });

  test('a rolled back acknowledgement keeps the original lock deadline', () => {
    const { harness, fetch } = partitionWith([1]);
    fetch();
    harness.submit('a', acknowledgement('ACCEPT', 0));
    harness.advance(30_000);
    expect(fetch()).toBe('');
    harness.write({ isPersisted: false });
    harness.advance(0);
    harness.write();
    expect(fetch()).toBe('0-0#2');
  });

  test('repeating an acknowledgement below the start offset succeeds, but a renewal reports the lost lock', () => {
    const { harness, fetch } = partitionWith([1]);
    fetch();
    harness.acknowledge(acknowledgement('ACCEPT', 0));
    expect(harness.submit('a', acknowledgement('ACCEPT', 0))).toBe('applied');
    expect(harness.submit('a', acknowledgement('RENEW', 0))).toBe('rejected');
  });

  test('a renewal is rejected if the group disables it', () => {
    const { harness, fetch } = partitionWith([1], { 'share.renew.acknowledge.enable': false });
    fetch();
    expect(harness.submit('a', acknowledgement('RENEW', 0))).toBe('rejected');
  });

  test("KAFKA-19953: closing releases all of a member's records, also after another member's in the same batch", () => {
    const { harness, fetch } = partitionWith([9]);
    for (const memberId of ['a', 'b', 'a']) fetch({ memberId, maxRecords: 3 });
    harness.core.releaseMember('a');
    expect(fetch()).toBe('0-2#2 6-8#2');
  });
});

describe('failing records', () => {
  test('a rejected record stays unfinished across leaders until its dead letter is written', () => {
    const { harness, fetch } = partitionWith([2], withDeadLetters);
    fetch();
    harness.acknowledge(acknowledgement('REJECT', 0, 1));
    expect(harness.core.takeDropped().exhausted).toBe(0);
    harness.core.onDeadLettered(1, 1);
    harness.write();
    expect(harness.reload().ranges.archiving.toArray()).toMatchObject([{ firstOffset: 0, lastOffset: 0 }]);
    expect(fetch()).toBe('');
  });

  test('a record that exceeds a lowered delivery limit gets a dead letter', () => {
    const { harness, fetch } = partitionWith([1], withDeadLetters);
    harness.stored = { startOffset: 0, stateBatches: [released(0, 0, 5)] };
    harness.reload();
    expect([fetch(), harness.core.ranges.archiving.count, harness.core.takeDropped().exhausted]).toEqual(['', 1, 1]);
  });

  test("a new leader isolates half of a failing range, also from the partition's earlier records", () => {
    const { harness, fetch } = partitionWith([10]);
    harness.stored = { startOffset: 0, stateBatches: [released(2, 9, 3)] };
    harness.reload();
    expect([fetch(), fetch()]).toEqual(['0-1#1', '2-5#4']);
  });

  test('a record that kills every consumer is isolated, and only that record is archived', () => {
    const { harness } = partitionWith([16], withDeadLetters);
    const deliveries: string[] = [];
    for (let acquired = harness.fetch(); acquired[0] !== undefined; acquired = harness.fetch()) {
      const { firstOffset, lastOffset } = acquired[0];
      if (firstOffset <= 5 && lastOffset >= 5) {
        deliveries.push(rangesText(acquired));
        harness.core.releaseMember('a');
      } else harness.acknowledge(acknowledgement('ACCEPT', firstOffset, lastOffset));
    }
    expect(deliveries).toEqual(['0-15#1', '0-15#2', '0-15#3', '0-7#4', '5-5#5']);
    expect(harness.core.ranges.archiving.toArray()).toMatchObject([{ firstOffset: 5, lastOffset: 5 }]);
    expect(harness.core.lockedCount).toBe(0);
  });

  test('a record on its last delivery does not join a response that has other records', () => {
    const { harness, fetch } = partitionWith([1], { 'share.delivery.count.limit': 3 });
    for (let delivery = 0; delivery < 2; delivery++) {
      fetch();
      harness.advance(30_000);
    }
    harness.append(1);
    expect([fetch({ hasOtherRecords: true }), fetch(), fetch()]).toEqual(['', '0-0#3', '1-1#1']);
  });

  test('records that reach the delivery limit or are deleted unread are counted once', () => {
    const { harness, fetch } = partitionWith([1], { 'share.delivery.count.limit': 2 });
    for (let delivery = 0; delivery < 2; delivery++) {
      fetch();
      harness.advance(30_000);
    }
    harness.append(5);
    harness.core.onLogStart(4);
    expect(harness.core.takeDropped()).toEqual({ deleted: 3, exhausted: 1 });
    expect(harness.core.takeDropped()).toEqual({ deleted: 0, exhausted: 0 });
  });

  test('a lowered delivery limit applies to records that are already available', () => {
    const { harness, fetch } = partitionWith([1]);
    for (let delivery = 0; delivery < 2; delivery++) {
      fetch();
      harness.advance(30_000);
    }
    harness.configure({ 'share.delivery.count.limit': 2 });
    expect([fetch(), harness.core.ranges.nextOffset()]).toEqual(['', 1]);
  });

  test('the backoff doubles up to its maximum, with up to 20% jitter', () => {
    const config = {
      'share.retry.backoff.ms': 1000,
      'share.retry.backoff.max.ms': 3000,
      'share.delivery.count.limit': 10,
    };
    const { harness, fetch } = partitionWith([1], config);
    for (const [min, max] of [
      [1000, 1200],
      [2000, 2400],
      [3000, 3000],
    ] as const) {
      fetch();
      harness.acknowledge(acknowledgement('RELEASE', 0));
      harness.advance(min - 1);
      expect(harness.core.ranges.waitingCount).toBe(1);
      harness.advance(max - min + 1);
      expect(harness.core.ranges.waitingCount).toBe(0);
    }
  });

  test('a maximum backoff below the initial backoff does not shorten it', () => {
    const { harness, fetch } = partitionWith([1], {
      'share.retry.backoff.ms': 5000,
      'share.retry.backoff.max.ms': 1000,
    });
    fetch();
    harness.acknowledge(acknowledgement('RELEASE', 0));
    harness.advance(4999);
    expect(harness.core.ranges.waitingCount).toBe(1);
    harness.advance(1);
    expect(harness.core.ranges.waitingCount).toBe(0);
  });

  test('the next deadline is the end of a backoff, which a wall clock that steps forward shortens', () => {
    const { harness, fetch } = partitionWith([1], {
      'share.retry.backoff.ms': 5000,
      'share.retry.backoff.max.ms': 5000,
    });
    harness.now.wall += dayMs;
    fetch();
    harness.acknowledge(acknowledgement('RELEASE', 0));
    expect(harness.core.timeUntilDeadline(harness.now)).toBe(5000);
    harness.now.wall += 2000;
    expect(harness.core.timeUntilDeadline(harness.now)).toBe(3000);
  });

  test('a closed session causes no backoff, and a wall clock that steps back does not prolong one', () => {
    const { harness, fetch } = partitionWith([1], { 'share.retry.backoff.ms': 1000 });
    fetch();
    harness.core.releaseMember('a');
    expect(fetch()).toBe('0-0#2');
    harness.advance(30_000);
    expect(fetch()).toBe('');
    harness.now.wall -= dayMs;
    harness.advance(2400);
    expect(fetch()).toBe('0-0#3');
  });
});

describe('reloading', () => {
  test('nothing is delivered until a start offset from share.auto.offset.reset is persisted', () => {
    const { harness, fetch } = partitionWith([1]);
    harness.reload({ isPersisted: false });
    expect(fetch()).toBe('');
    harness.write();
    expect(fetch()).toBe('0-0#1');
  });

  test('state below the start offset or without an end is ignored', () => {
    const { harness, fetch } = partitionWith([8]);
    harness.stored = {
      startOffset: 5,
      stateBatches: [released(0, 2, 1), released(5, 5, 1), released(7, maxOffset, 1)],
    };
    harness.reload();
    expect(fetch()).toBe('5-5#2 6-7#1');
  });

  test('KAFKA-19954, KAFKA-19789: with the start offset inside a batch, no offset is acquired twice', () => {
    const { harness, fetch } = partitionWith([20]);
    const stateBatches = [
      { firstOffset: 0, lastOffset: 6, deliveryState: DeliveryState.AVAILABLE, deliveryCount: 1 },
      { firstOffset: 10, lastOffset: 11, deliveryState: DeliveryState.ACKNOWLEDGED, deliveryCount: 1 },
    ];
    harness.stored = { startOffset: 5, stateBatches };
    harness.reload();
    expect([fetch({ maxRecords: 3 }), fetch({ isRecordLimit: false, maxRecords: 1 }), fetch()]).toEqual([
      '5-6#2 7-7#1',
      '8-9#1 12-19#1',
      '',
    ]);
  });

  test('a state that was reset under the same state epoch is recognized', () => {
    const { harness, fetch } = partitionWith([10]);
    fetch();
    harness.acknowledge(acknowledgement('ACCEPT', 0, 1), acknowledgement('ACCEPT', 5, 6));
    const explains = (startOffset: number) => harness.core.changes.explains({ startOffset, stateBatches: [] });
    expect(harness.core.changes.explains(harness.stored)).toBe(true);
    expect([-1, 0, 2, 9].map(explains)).toEqual([false, false, false, false]);
  });
});

test('offsets that compaction has removed are archived, so that the start offset moves past them', () => {
  const { harness, fetch } = partitionWith([5, 5, 5, 5]);
  harness.log.splice(2, 1);
  harness.log.splice(0, 1);
  expect(fetch()).toBe('5-9#1 15-19#1');
  harness.acknowledge(acknowledgement('ACCEPT', 5, 9), acknowledgement('GAP', 15, 19));
  expect(harness.stored).toEqual({ startOffset: 20, stateBatches: [] });
});

test('reading ahead stops at the limit of waiting records, and resumes when they are due', () => {
  const { harness, fetch } = partitionWith([], { 'share.retry.backoff.ms': 1000 });
  for (let first = 0; first < maxWaitingRecords; first += 100) {
    harness.append(100);
    fetch();
    harness.acknowledge(acknowledgement('RELEASE', first, first + 99));
  }
  expect([harness.core.ranges.waitingCount, harness.core.scan.nextOffset(0)]).toEqual([maxWaitingRecords, Infinity]);
  harness.advance(dayMs);
  expect(harness.core.scan.nextOffset(maxWaitingRecords)).toBe(maxWaitingRecords);
});

test.each([
  [2, '0-1#2'],
  [3, '0-1#2 5-5#1'],
  [9, '0-1#2 5-11#1'],
])('a fetch of %i records counts only those that it acquires: %s', (maxRecords, expected) => {
  const { harness, fetch } = partitionWith([5, 5, 5]);
  fetch({ maxRecords: 5, maxBatches: 2 });
  harness.acknowledge(acknowledgement('RELEASE', 0, 1));
  expect(fetch({ maxRecords })).toBe(expected);
});
