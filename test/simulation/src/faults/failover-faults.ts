/**
 * Staged faults around a change of leaders: the second mishap comes while a replica still deals with the first one.
 * They expect two replicas unless they say otherwise, one log directory, and the metadata log on a volume of its own.
 */
import { must } from '@tidelog/core';
import { dataVolume, loadTopic } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Volume } from '../world/sim-disk.ts';
import type { Fault } from './fault.ts';
import { elect, endOf, replicaOf, stagedFault, type Stage, type Steps } from './staged-fault.ts';

const directory = `${dataVolume}/${loadTopic}-0`;

export const electionAfterCut: Fault = stagedFault('election after a cut', function* steps(stage) {
  const { leader } = stage;
  yield* leaveBehind(stage);
  yield* depose(stage);
  volumeOf(leader).faults.delayMs = 1000;
  yield* cut(stage, leader);
  yield* elect(stage, leader);
  yield 1000;
});

/** The topic has min.insync.replicas=1. The leader's slow disk keeps it from reading that it was raised. */
export const raiseUnknownToLeader: Fault = stagedFault('raise unknown to the leader', function* steps(stage) {
  const { leader, admin, held } = stage;
  const follower = followerOf(stage);
  // The disk of the quorum's leader would hold up the raise itself.
  if (leader.node?.raft.state().role === 'leader') {
    yield* elect(stage, follower);
    return;
  }
  held.add(follower);
  leader.metadataVolume.faults.delayMs = 5000;
  admin.configure(loadTopic, { name: 'min.insync.replicas', value: '2' });
  yield () => replicaOf(follower)?.core.assignment?.isr.length === 1;
  yield 200;
  leader.kill();
  yield () => replicaOf(follower)?.role === 'leader';
  admin.configure(loadTopic, { name: 'min.insync.replicas', value: '1' });
  yield 500;
});

export const fullDiskOfNewLeader: Fault = stagedFault('full disk of a new leader', function* steps(stage) {
  const follower = followerOf(stage);
  const volume = volumeOf(follower);
  const isWriting = (): boolean => (replicaOf(follower)?.nextOffset ?? -1) > endOf(follower);
  // After writes that stall a log writes off the loop.
  Object.assign(volume.faults, { slowness: 300, delayMs: 4000 });
  yield isWriting;
  stage.leader.kill();
  yield () => replicaOf(follower)?.role === 'leader';
  volume.isFull = true;
  yield () => !isWriting();
});

/** The follower leads for a moment, and then has to replace the records of its epoch by those of an older one. */
export const powerLossAfterCut: Fault = stagedFault('power loss after a cut', function* steps(stage) {
  const follower = followerOf(stage);
  const volume = volumeOf(follower);
  yield* leaveBehind(stage);
  const common = endOf(follower);
  yield* depose(stage);
  yield () => endOf(follower) > common;
  yield* elect(stage, stage.leader);
  yield 1000;
  yield* cut(stage, follower);
  volume.writeBack(filesOf(volume));
  volume.writeBackNames();
  yield () => endOf(follower) > common;
  volume.writeBack(segmentsOf(volume));
  follower.losePower(0);
});

/**
 * What is cut off was synced, and what replaces it is not. All reaches the disk by itself, except that a segment has
 * become shorter.
 */
export const syncErrorAtCut: Fault = stagedFault('sync error at a cut', function* steps(stage) {
  const { leader, held, admin } = stage;
  const follower = followerOf(stage);
  const volume = volumeOf(leader);
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'true' });
  yield* leaveBehind(stage);
  yield () => checkpointOf(volume) > endOf(follower);
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'false' });
  yield* depose(stage);
  yield () => endOf(follower) >= checkpointOf(volume);
  const old = segmentsOf(volume);
  leader.excuses++;
  volume.faults.syncError = true;
  held.clear();
  yield 1000;
  volume.writeBack(filesOf(volume).filter((path) => !old.includes(path)));
  volume.writeBackNames();
  leader.losePower(0);
});

/** The topic has one replica and flush.before.ack. A file loses its last batches, and an operator restores it. */
export const shortenedSegment: Fault = stagedFault('shortened segment', function* steps({ leader, cluster }) {
  const volume = volumeOf(leader);
  const { disk } = volume;
  const path = must(segmentsOf(volume).at(-1));
  const short = disk.readFile(path);
  const end = endOf(leader);
  yield () => checkpointOf(volume) > end;
  leader.kill();
  const whole = disk.readFile(path);
  disk.replaceFile(path, short);
  leader.start();
  // Also when the time of faults is over by then.
  cluster.scheduler.after(4000, undefined, 'operator', () => {
    leader.kill();
    disk.replaceFile(path, whole);
    leader.start();
  });
  yield 5000;
});

/** The follower is in sync and lacks records. The answer to its last fetch has brought some that are not committed. */
function* leaveBehind(stage: Stage): Steps {
  const follower = followerOf(stage);
  stage.held.add(follower);
  yield 1000;
  yield () => endOf(stage.leader) > endOf(follower);
}

/** The follower leads, and the former leader does not learn yet where their logs part. */
function* depose(stage: Stage): Steps {
  stage.held.add(stage.leader);
  yield* elect(stage, followerOf(stage));
}

function* cut({ held }: Stage, node: SimNode): Steps {
  const end = endOf(node);
  held.clear();
  yield () => endOf(node) < end;
}

function followerOf({ followers }: Stage): SimNode {
  return must(followers[0], 'a fault that needs a follower');
}

function volumeOf({ dataVolumes }: SimNode): Volume {
  return must(dataVolumes[0]);
}

function filesOf({ disk }: Volume): string[] {
  return disk.list(directory).map((name) => `${directory}/${name}`);
}

function segmentsOf(volume: Volume): string[] {
  return filesOf(volume)
    .filter((path) => path.endsWith('.log'))
    .toSorted();
}

/** The recovery point that a restart would find. */
function checkpointOf({ disk }: Volume): number {
  const path = `${dataVolume}/recovery-point-offset-checkpoint`;
  const lines = disk.stat(path) === undefined ? [] : disk.readFile(path).toString().split('\n');
  return Number(lines.find((line) => line.startsWith(`${loadTopic} 0 `))?.split(' ')[2] ?? 0);
}
