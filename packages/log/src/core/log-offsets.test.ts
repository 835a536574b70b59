import { expect, test } from 'vitest';
import { LogOffsets } from './log-offsets.ts';

function offsetsOf(start: number, highWatermark: number, end: number): LogOffsets {
  const offsets = new LogOffsets();
  offsets.loaded({ start, highWatermark, end, recoveryPoint: end });
  return offsets;
}

test('truncating below the high watermark lowers the high watermark and the recovery point', () => {
  const offsets = offsetsOf(10, 40, 50);
  offsets.accepted(60);
  offsets.truncatedTo(30);
  const { start, highWatermark, end, next, recoveryPoint } = offsets;
  expect({ start, highWatermark, end, next, recoveryPoint }).toEqual({
    start: 10,
    highWatermark: 30,
    end: 30,
    next: 30,
    recoveryPoint: 30,
  });
});

test.each<[string, (offsets: LogOffsets) => void]>([
  ['a high watermark above the log end offset', (offsets) => offsets.committed(51)],
  ['a decreasing high watermark', (offsets) => offsets.committed(39)],
  ['a write of records that were not accepted', (offsets) => offsets.written(51)],
  ['a recovery point above the log end offset', (offsets) => offsets.synced(51)],
  ['a log start offset above the high watermark', (offsets) => offsets.startMoved(41)],
  ['a truncation below the log start offset', (offsets) => offsets.truncatedTo(9)],
  ['an append at an offset that is already assigned', (offsets) => offsets.accepted(49)],
])('LogOffsets rejects %s', (_, change) => {
  expect(() => change(offsetsOf(10, 40, 50))).toThrow(/cannot decrease|out of order/);
});
