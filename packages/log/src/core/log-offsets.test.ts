import { expect, test } from 'vitest';
import { LogOffsets } from './log-offsets.ts';

const found = { start: 10, localStart: 20, highWatermark: 40, end: 50, recoveryPoint: 30 };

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
  ['a decreasing log end offset', (offsets) => offsets.written(49)],
  ['a decreasing log start offset', (offsets) => offsets.startMoved(9)],
  ['a loaded local start below the log start offset', (offsets) => offsets.loaded({ ...found, localStart: 9 })],
])('LogOffsets rejects %s', (_, change) => {
  expect(() => change(offsetsOf(10, 40, 50))).toThrow(/cannot decrease|out of order/);
});

test.each<
  [
    Exclude<keyof LogOffsets, keyof typeof found | 'next' | 'loaded' | 'hasUnsyncedBuffers'>,
    number,
    Partial<LogOffsets>,
  ]
>([
  ['accepted', 60, {}],
  ['written', 50, {}],
  ['written', 55, { end: 55 }],
  ['lost', 0, { next: 50 }],
  ['synced', 29, {}],
  ['synced', 50, { recoveryPoint: 50 }],
  ['unsynced', 31, {}],
  ['unsynced', 29, { recoveryPoint: 29 }],
  ['committed', 40, {}],
  ['committed', 50, { highWatermark: 50 }],
  ['startMoved', 10, {}],
  ['startMoved', 40, { start: 40, localStart: 40 }],
  ['localStartMoved', 25, { localStart: 25 }],
  ['remoteAttached', 15, {}],
  ['remoteAttached', 5, { start: 5 }],
  ['truncatedTo', 45, { end: 45, next: 45 }],
  ['restartedAt', 70, { start: 70, localStart: 70, highWatermark: 70, end: 70, next: 70 }],
  ['restartedAt', 5, { start: 5, localStart: 5, highWatermark: 5, end: 5, next: 5, recoveryPoint: 5 }],
])('%s(%i) changes only %j', (event, offset, changed) => {
  const offsets = new LogOffsets();
  offsets.loaded(found);
  offsets.accepted(60);
  offsets[event](offset);
  expect(offsets).toMatchObject({ ...found, next: 60, ...changed });
});
