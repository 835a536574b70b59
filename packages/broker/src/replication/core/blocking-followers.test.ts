import { expect, test } from 'vitest';
import { ErrorCode } from '@tidelog/protocol';
import { PartitionHarness, type HarnessOptions } from '../../testing/partition-harness.ts';

/** Returns the leader of a partition whose followers 2 and 3 have fetched, and lack the 10 records appended since. */
function leaderWithRecords(options: Partial<HarnessOptions> = {}): PartitionHarness {
  const leader = new PartitionHarness({ replicas: [1, 2, 3], isr: [1, 2, 3], minInsyncReplicas: 2, ...options });
  leader.fetch(2, 0);
  leader.fetch(3, 0);
  leader.append(10);
  return leader;
}

function leaderWithProbation(): PartitionHarness {
  const leader = leaderWithRecords();
  leader.fetch(2, 10);
  leader.checkProgress(4500);
  leader.commitIsr();
  return leader;
}

test('a follower that blocks commits for the timeout leaves the ISR, and the write is acknowledged', () => {
  const leader = leaderWithRecords();
  leader.fetch(2, 10);
  expect(leader.checkProgress(4000)).toBe('');
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1,2]');
  expect(leader.commitIsr()).toBe('hw 10, NONE');
});

test('a leader with a busy event loop gives a follower twice the timeout', () => {
  const leader = leaderWithRecords();
  leader.isBusy = true;
  leader.fetch(2, 10);
  expect(leader.checkProgress(8000)).toBe('');
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1,2]');
});

test('a leader removes no follower early until its own disk is no longer slow', () => {
  const leader = leaderWithRecords();
  leader.hasSlowDisk = true;
  leader.fetch(2, 10);
  expect(leader.checkProgress(20_000)).toBe('');
  leader.hasSlowDisk = false;
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1,2]');
});

test('a slow follower leaves the ISR although its offset advances', () => {
  const leader = leaderWithRecords();
  leader.fetch(2, 10);
  for (const offset of [1, 2, 3, 4]) {
    expect(leader.checkProgress(1000)).toBe('');
    leader.fetch(3, offset);
  }
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1,2]');
});

test('no follower leaves early if none makes progress', () => {
  expect(leaderWithRecords().checkProgress(20_000)).toBe('');
});

test('no follower leaves early if both are about equally slow', () => {
  const leader = leaderWithRecords();
  for (let end = 10; end < 100; end += 10) {
    expect(leader.checkProgress(3000)).toBe('');
    leader.fetch(2, end);
    expect(leader.checkProgress(3000)).toBe('');
    leader.fetch(3, end);
    leader.append(end + 10);
  }
});

test('a follower outside the ISR is not a witness', () => {
  const leader = leaderWithRecords({ isr: [1, 3], minInsyncReplicas: 1 });
  leader.fenced.add(2);
  leader.assign({ isr: [1, 3], partitionEpoch: 5 });
  leader.fetch(2, 10);
  expect(leader.checkProgress(20_000)).toBe('');
});

test('an early removal never takes the ISR below min.insync.replicas', () => {
  const leader = leaderWithRecords({ minInsyncReplicas: 3 });
  leader.fetch(2, 10);
  expect(leader.checkProgress(20_000)).toBe('');
});

test('a follower of an idle partition stays in the ISR, even before its first fetch', () => {
  const log = { logEndOffset: 10, highWatermark: 10 };
  const leader = new PartitionHarness({ replicas: [1, 2, 3], isr: [1, 2, 3], log });
  leader.fetch(2, 10);
  expect(leader.checkProgress(20_000)).toBe('');
});

test('a follower has twice the timeout for its first fetch in a leader epoch', () => {
  const leader = new PartitionHarness({ replicas: [1, 2, 3], isr: [1, 2, 3] });
  leader.append(10);
  leader.fetch(2, 10);
  expect(leader.checkProgress(8000)).toBe('');
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1,2]');
});

test('a suspect leaves after a quarter of the timeout', () => {
  const leader = leaderWithRecords();
  leader.standings.set(3, 'suspect');
  leader.fetch(2, 10);
  expect(leader.checkProgress(1000)).toBe('');
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1,2]');
});

test('the high watermark does not wait for a follower on probation', () => {
  const leader = leaderWithProbation();
  expect(leader.fetch(3, 10)).toBe('');
  leader.append(20);
  expect(leader.fetch(2, 20)).toBe('hw 20, NONE');
});

test('a follower rejoins after it has kept up for the probation time, which doubles', () => {
  const leader = leaderWithProbation();
  expect(leader.checkProgress(60_000)).toBe('');
  leader.fetch(3, 10);
  expect([leader.checkProgress(7500), leader.checkProgress(500)]).toEqual(['', 'alter isr [1,2,3]']);
  leader.commitIsr();
  leader.append(20);
  leader.fetch(2, 20);
  expect(leader.checkProgress(4500)).toBe('probation 3, alter isr [1,2]');
  leader.commitIsr();
  leader.fetch(3, 20);
  expect([leader.checkProgress(15_500), leader.checkProgress(500)]).toEqual(['', 'alter isr [1,2,3]']);
});

test('a follower on probation rejoins at once if the partition loses the other follower', () => {
  const leader = leaderWithProbation();
  leader.fetch(3, 10);
  leader.fenced.add(2);
  expect(leader.assign({ isr: [1], partitionEpoch: 9 })).toBe('alter isr [1,3]');
});

test('disabling self-healing ends probations and prevents early removals', () => {
  const leader = leaderWithProbation();
  leader.fetch(3, 10);
  leader.isHealingEnabled = false;
  expect(leader.checkProgress(500)).toBe('alter isr [1,2,3]');
  leader.commitIsr();
  leader.append(20);
  leader.fetch(2, 20);
  expect(leader.checkProgress(20_000)).toBe('');
});

test('the only follower in the ISR leaves early only if it has reported a stalled disk', () => {
  const leader = leaderWithRecords({ replicas: [1, 3], isr: [1, 3], minInsyncReplicas: 1 });
  leader.standings.set(3, 'suspect');
  expect(leader.checkProgress(10_000)).toBe('');
  leader.standings.set(3, 'diskStalled');
  expect(leader.checkProgress(500)).toBe('probation 3, alter isr [1]');
  leader.fetch(3, 0);
  expect(leader.commitIsr()).toBe('hw 10, NONE');
});

test('the high watermark stops waiting for a stalled follower that is outside the ISR', () => {
  const leader = leaderWithRecords();
  leader.fetch(2, 10);
  leader.fenced.add(3);
  expect(leader.assign({ isr: [1, 2], partitionEpoch: 5 })).toBe('hw 10, NONE');
  leader.fenced.delete(3);
  leader.append(20);
  expect(leader.fetch(2, 20)).toBe('');
  expect(leader.checkProgress(4500)).toBe('probation 3, hw 20, NONE');
});

test('a restarted follower neither delays commits nor gets a probation while it catches up', () => {
  const leader = leaderWithRecords();
  leader.fetch(2, 10);
  leader.fenced.add(3);
  leader.assign({ isr: [1, 2], partitionEpoch: 5 });
  leader.checkProgress(5000);
  leader.fenced.delete(3);
  leader.epochs.set(3, 7);
  leader.fetch(3, 0, { replicaEpoch: 7 });
  leader.append(20);
  expect(leader.fetch(2, 20)).toBe('hw 20, NONE');
  expect(leader.checkProgress(500)).toBe('');
  expect(leader.fetch(3, 20, { replicaEpoch: 7 })).toBe('alter isr [1,2,3]');
});

test('all blocking followers leave in one ISR change, which is proposed once', () => {
  const leader = leaderWithRecords({ replicas: [1, 2, 3, 4], isr: [1, 2, 3, 4] });
  leader.fetch(4, 0);
  leader.fetch(2, 10);
  expect(leader.checkProgress(6000)).toBe('probation 3, probation 4, alter isr [1,2]');
  leader.respondToAlterIsr({ error: ErrorCode.OPERATION_NOT_ATTEMPTED });
  expect(leader.checkProgress(500)).toBe('alter isr [1,2]');
});

test('two followers with stalled disks both stay in the ISR', () => {
  const leader = leaderWithRecords({ minInsyncReplicas: 1 });
  leader.standings.set(2, 'diskStalled').set(3, 'diskStalled');
  expect(leader.checkProgress(6000)).toBe('');
});
