import { DeliveryState } from '@tidelog/coordinator';
import { expect, test } from 'vitest';
import { ShareCoreHarness } from '../../testing/share-core.ts';
import { acknowledgement, rangesText } from '../../testing/share-member.ts';

function withAcquired(): ShareCoreHarness {
  const harness = new ShareCoreHarness();
  harness.append(4);
  harness.fetch();
  return harness;
}

test.each<[string, (harness: ShareCoreHarness) => unknown]>([
  ['an acknowledgement', (harness) => harness.submit('a', acknowledgement('ACCEPT', 0))],
  ['an expired lock', (harness) => harness.advance(30_000)],
  ['a deleted record', (harness) => harness.core.onLogStart(1)],
  ['a failed write', (harness) => harness.write({ isPersisted: false })],
])('%s needs one write', (_, change) => {
  const harness = withAcquired();
  const { changes } = harness.core;
  expect(changes.needsWrite).toBe(false);
  change(harness);
  expect(changes.needsWrite).toBe(true);
  harness.write();
  expect(changes.needsWrite).toBe(false);
});

test('the delivery count of an expired lock survives a failed write and a leader change', () => {
  const harness = withAcquired();
  harness.advance(30_000);
  harness.write({ isPersisted: false });
  harness.write();
  harness.reload();
  expect(rangesText(harness.fetch())).toBe('0-3#2');
});

test.each([true, false])('a lock that expires during a write is in the next write (isPersisted=%s)', (isPersisted) => {
  const harness = withAcquired();
  const update = harness.core.changes.beginWrite();
  harness.advance(30_000);
  if (isPersisted) harness.store(update);
  harness.core.onWritten({ isPersisted }, harness.now);
  harness.write();
  harness.reload();
  expect(rangesText(harness.fetch())).toBe('0-3#2');
});

test('the retry of a failed write does not undo a later change of the same records', () => {
  const harness = withAcquired();
  harness.advance(30_000);
  harness.core.changes.beginWrite();
  harness.fetch();
  harness.advance(30_000);
  harness.core.onWritten({ isPersisted: false }, harness.now);
  harness.write();
  harness.reload();
  expect(rangesText(harness.fetch())).toBe('0-3#3');
});

test('released records do not merge with the finished records around them', () => {
  const harness = new ShareCoreHarness();
  harness.append(2, { isVisible: false });
  harness.append(2);
  harness.fetch();
  harness.core.releaseMember('a');
  harness.core.scan.archive(4, 5);
  harness.write();
  expect(harness.stored.stateBatches).toMatchObject([
    { firstOffset: 2, lastOffset: 3, deliveryState: DeliveryState.AVAILABLE },
    { firstOffset: 4, lastOffset: 5, deliveryState: DeliveryState.ARCHIVED },
  ]);
});

test.each([
  [0, false],
  [1, true],
  [2, true],
  [3, false],
])(
  'between a confirmed start offset 1 and an unconfirmed 2, the coordinator can have %i: %s',
  (startOffset, expected) => {
    const harness = withAcquired();
    harness.acknowledge(acknowledgement('ACCEPT', 0), acknowledgement('ACCEPT', 3));
    harness.submit('a', acknowledgement('ACCEPT', 1));
    harness.write({ isPersisted: false });
    expect(harness.core.changes.explains({ ...harness.stored, startOffset })).toBe(expected);
    expect(harness.core.changes.explains({ startOffset, stateBatches: [] })).toBe(false);
  },
);
