import { expect, test } from 'vitest';
import { LogOffsets } from '../core/log-offsets.ts';
import { LogSegments } from '../core/log-segments.ts';
import type { Segment } from '../segment/segment.ts';
import { LogCheckpoint } from './log-checkpoint.ts';
import { LogMaintenance } from './log-maintenance.ts';

function checkpointOfLog() {
  const log = {
    config: { flushBeforeAck: false },
    offsets: new LogOffsets(),
    segments: new LogSegments<Segment>(),
    status: { isClosed: false, confirmedEnd: (end: number) => end },
    maintenance: new LogMaintenance(),
    losses: { startToCheckpoint: 10 },
  };
  log.offsets.loaded({ start: 10, highWatermark: 80, end: 100, recoveryPoint: 90 });
  log.maintenance.onLoaded(70);
  return { log, checkpoint: new LogCheckpoint(log) };
}

test('the offsets for the checkpoint files remain valid after a pending truncation', () => {
  const { checkpoint } = checkpointOfLog();
  checkpoint.plan({ offset: 50, recoveryPoint: 40 });
  expect(checkpoint.offsets).toEqual({ start: 10, highWatermark: 80, recoveryPoint: 40, cleanPoint: 50 });
  checkpoint.endPlan();
  expect(checkpoint.offsets).toEqual({ start: 10, highWatermark: 80, recoveryPoint: 90, cleanPoint: 70 });
});

test('a truncation makes earlier views stale, and closing makes all views stale', () => {
  const { log, checkpoint } = checkpointOfLog();
  const before = checkpoint.view();
  checkpoint.onTruncated({ offset: 50, recoveryPoint: 40 });
  const after = checkpoint.view();
  expect([before.isTruncated, before.isStale, after.isStale]).toEqual([true, true, false]);
  log.status.isClosed = true;
  expect([after.isTruncated, after.isStale]).toEqual([false, true]);
});
