/**
 * Makes a stopped node's metadata log the authoritative one after the quorum has lost its majority.
 *
 * The node acts as the leader of an epoch far above any that the former voters can have reached. Its log is then more
 * up-to-date than theirs, so it never follows or votes for one of them. A former voter that returns follows this node,
 * or stops if it has committed records that this node lacks (core/log-conflict.ts).
 */
import type { World } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';
import type { BatchPayload, ControlRecord } from '../core/log-batch.ts';
import { recoveryEpochGap } from '../core/log-conflict.ts';
import type { ReplicaKey } from '../core/voters/replica-key.ts';
import { VoterSet, type Voter } from '../core/voters/voter-set.ts';
import { encodeBatch } from './batch-codec.ts';
import { ConflictMarker } from './conflict-marker.ts';
import { loadLog } from './load-log.ts';
import { QuorumStateFile } from './quorum-state-file.ts';
import { SnapshotStore } from './snapshot-store.ts';

const recordsPerBatch = 1000;

export interface RecoverLogOptions {
  readonly world: World;
  readonly log: PartitionLog;
  readonly local: ReplicaKey;
  /** The new voter set of a dynamic quorum. Undefined for a static quorum, whose voters are in the configuration. */
  readonly voters: readonly Voter[] | undefined;
  /** The latest epoch of the former quorum, if the log does not contain it. */
  readonly formerEpoch?: number;
  /** The encoded metadata records to append. */
  readonly records: readonly Buffer[];
}

/** Appends a new epoch to the log, durably, and returns that epoch. It can be repeated after an interruption. */
export async function recoverMetadataLog(options: RecoverLogOptions): Promise<number> {
  const { world, log, local, voters, records, formerEpoch = 0 } = options;
  const { disk } = world;
  const snapshots = new SnapshotStore(world, log.path);
  await log.filesSettled();
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  const stateFile = new QuorumStateFile(disk, log.path, local.id);
  const known = Math.max(stateFile.read()?.leaderEpoch ?? 0, log.latestEpoch, initial.baseEpoch, formerEpoch);
  // Add a random amount, so that two separate recoveries from the same log are unlikely to use the same epochs.
  const epoch = known + 2 * recoveryEpochGap + world.random.below(recoveryEpochGap);
  const append = (count: number, controls: ControlRecord[], payload: BatchPayload): void => {
    const baseOffset = log.nextOffset;
    const wallNow = world.clock.wall();
    const bytes = encodeBatch({ baseOffset, lastOffset: baseOffset + count - 1, epoch, controls, payload }, wallNow);
    const outcome = log.append(bytes, { origin: 'raft', leaderEpoch: epoch, wallNow });
    if (outcome.kind === 'rejected') throw new Error(`failed to append to ${log.path}: ${outcome.detail}`);
  };
  const appendControl = (control: ControlRecord): void => append(1, [control], { kind: 'controls' });
  const electors = [local];
  appendControl({
    kind: 'leaderChange',
    offset: log.nextOffset,
    leaderId: local.id,
    voters: electors,
    grantingVoters: electors,
  });
  for (let at = 0; at < records.length; at += recordsPerBatch) {
    const values = records.slice(at, at + recordsPerBatch);
    append(values.length, [], { kind: 'values', values });
  }
  if (voters !== undefined) appendControl({ kind: 'voters', offset: log.nextOffset, voters: new VoterSet(voters) });
  const endOffset = log.nextOffset;
  await log.flush();
  if (log.logEndOffset !== endOffset) throw new Error(`failed to write to ${log.path}: check the free disk space`);
  new ConflictMarker(disk, log.path).remove();
  const state = { leaderId: local.id, leaderEpoch: epoch, voted: local, isAuthoritative: voters === undefined };
  await stateFile.write(state, { kraftVersion: voters === undefined ? 0 : 1, voterIds: [local.id] });
  return epoch;
}
