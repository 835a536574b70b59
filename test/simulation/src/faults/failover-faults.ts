/**
 * Scripted faults around a leader change. In each script, a second failure occurs while a replica is still handling the
 * first. Unless stated otherwise, the scripts require two replicas, one log directory and a separate metadata volume.
 */
import { must } from '@tidelog/base';
import { dataVolume, loadTopic } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Volume } from '../world/sim-disk.ts';
import type { Fault } from './fault.ts';
import { elect, endOf, replicaOf, stagedFault, type Stage, type FaultScript } from './staged-fault.ts';

const directory = `${dataVolume}/${loadTopic}-0`;

export const electionAfterTruncation: Fault = stagedFault('election after truncation', function* steps(stage) {
  const { leader } = stage;
  yield* makeFollowerLag(stage);
  yield* depose(stage);
  volumeOf(leader).faults.delayMs = 1000;
  yield* truncate(stage, leader);
  yield* elect(stage, leader);
  yield 1000;
});

/** Increases min.insync.replicas from 1 to 2 while a slow disk prevents the leader from reading the change. */
export const minIsrIncreaseUnknownToLeader: Fault = stagedFault(
  'min.insync.replicas increase unknown to the leader',
  function* steps(stage) {
    const { leader, admin, held } = stage;
    const follower = followerOf(stage);
    // The partition leader must not also lead the metadata quorum, because its slow disk would then delay the
    // configuration change itself.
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
  },
);

export const fullDiskOfNewLeader: Fault = stagedFault('full disk on a new leader', function* steps(stage) {
  const follower = followerOf(stage);
  const volume = volumeOf(follower);
  const isWriting = (): boolean => (replicaOf(follower)?.nextOffset ?? -1) > endOf(follower);
  // Slow down the disk, which makes the log switch to asynchronous writes.
  Object.assign(volume.faults, { slowness: 1000, delayMs: 4000 });
  yield isWriting;
  stage.leader.kill();
  yield () => replicaOf(follower)?.role === 'leader';
  volume.isFull = true;
  yield () => !isWriting();
});

/**
 * Makes the follower the leader for a short time. When it becomes a follower again, it must truncate the records that
 * it wrote and replace them with records of an older epoch. The script cuts its power right after that.
 */
export const powerLossAfterTruncation: Fault = stagedFault('power loss after truncation', function* steps(stage) {
  const follower = followerOf(stage);
  const volume = volumeOf(follower);
  yield* makeFollowerLag(stage);
  const common = endOf(follower);
  yield* depose(stage);
  yield () => endOf(follower) > common;
  // The new epoch reaches its file when its segment is sealed.
  replicaOf(follower)?.log?.roll();
  yield* elect(stage, stage.leader);
  yield 1000;
  yield* truncate(stage, follower);
  volume.writeBack(filesOf(volume));
  volume.writeBackNames();
  yield () => endOf(follower) > common;
  volume.writeBack(segmentsOf(volume));
  follower.losePower(0);
});

/**
 * Makes fsync fail while a replica truncates synced records and replaces them with unsynced records, and then cuts the
 * power. The truncation of the segment is the only change that has not reached the disk at that point.
 */
export const syncErrorDuringTruncation: Fault = stagedFault('sync error during truncation', function* steps(stage) {
  const { leader, held, admin } = stage;
  const follower = followerOf(stage);
  const volume = volumeOf(leader);
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'true' });
  yield* makeFollowerLag(stage);
  yield () => checkpointOf(volume) > endOf(follower);
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'false' });
  yield* depose(stage);
  yield () => endOf(follower) >= checkpointOf(volume);
  const old = segmentsOf(volume);
  leader.activeDiskFaults++;
  volume.faults.syncError = true;
  held.clear();
  yield 1000;
  volume.writeBack(filesOf(volume).filter((path) => !old.includes(path)));
  volume.writeBackNames();
  leader.losePower(0);
});

/** Removes the last batches from a segment file and later restores it. Requires one replica and flush.before.ack. */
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
  // Use the scheduler directly instead of `later`, so that the file is restored even if the run has stopped injecting
  // faults.
  cluster.scheduler.after(4000, undefined, 'operator', () => {
    leader.kill();
    disk.replaceFile(path, whole);
    leader.start();
  });
  yield 5000;
});

/**
 * Makes the follower lag while it stays in the ISR. The follower is left with uncommitted records from its last fetch.
 */
function* makeFollowerLag(stage: Stage): FaultScript {
  const follower = followerOf(stage);
  stage.held.add(follower);
  yield 1000;
  yield () => endOf(stage.leader) > endOf(follower);
}

/**
 * Elects the follower. Blocks the former leader's fetches, so that the former leader does not yet learn where its log
 * diverges.
 */
function* depose(stage: Stage): FaultScript {
  stage.held.add(stage.leader);
  yield* elect(stage, followerOf(stage));
}

function* truncate({ held }: Stage, node: SimNode): FaultScript {
  const end = endOf(node);
  held.clear();
  yield () => endOf(node) < end;
}

function followerOf({ followers }: Stage): SimNode {
  return must(followers[0], 'this fault requires a follower');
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

/** Returns the recovery point that the broker would read from the checkpoint file at startup. */
function checkpointOf({ disk }: Volume): number {
  const path = `${dataVolume}/recovery-point-offset-checkpoint`;
  const lines = disk.stat(path) === undefined ? [] : disk.readFile(path).toString().split('\n');
  return Number(lines.find((line) => line.startsWith(`${loadTopic} 0 `))?.split(' ')[2] ?? 0);
}
