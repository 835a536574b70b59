/**
 * Handles AcceptLoss. The broker finds what the last copy of a partition has lost, commits that, and repairs the log.
 *
 *    the log has a hole or is corrupt      ─▶ salvage: the log becomes its backup and the intact batches after it
 *    only objects in the bucket are lost   ─▶ skip: fetches and downloads continue after those objects
 */
import { BucketError, DiskError, sleep, zeroUuid } from '@tidelog/base';
import { LogOfflineError, type LostRange, type PartitionLog } from '@tidelog/log';
import { localLossKey } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { AcceptLoss, CommitLoss, ErrorCode, ProtocolError, type RequestOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import { noLeader } from './core/partition-events.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';
import type { ReplicasDeps } from './replication-deps.ts';

interface Deps extends Pick<ReplicasDeps, 'world' | 'logger' | 'store' | 'controller' | 'brokerEpoch'> {
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

const nothing = { intact: [], losses: [], abortedTransactions: [] };
const metadataPollMs = 20;

export const acceptLoss = handler(AcceptLoss, [0, 0], async (deps: Deps, request, context) => {
  if (!deps.authorizer.authorize(context, 'ALTER', clusterResource))
    return { ...nothing, errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED };
  try {
    return { ...(await accept(deps, request)), errorCode: ErrorCode.NONE };
  } catch (error) {
    if (error instanceof ProtocolError) return { ...nothing, errorCode: error.code, errorMessage: error.detail };
    if (!(error instanceof DiskError || error instanceof LogOfflineError || error instanceof BucketError)) throw error;
    return { ...nothing, errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: error.message };
  }
});

async function accept(deps: Deps, { topic, partition, validateOnly, takesOver, copies }: RequestOf<typeof AcceptLoss>) {
  const { world, logger, store, controller, replicas } = deps;
  const replica = replicas.get(topic, partition);
  const log = store.get(topic, partition);
  if (replica === undefined || log?.topicId !== replica.topicId)
    throw new ProtocolError(replicas.errorOf(topic, partition), 'the broker has no log of this partition');
  const { topicId, directoryId } = log;
  const { localId: brokerId, leaderEpoch } = replica;
  const { backup, objects, report } = await planRepair(deps, replica, log, { takesOver });
  checkNoCopy(report.losses, copies);
  if (validateOnly || report.repair === '') return report;

  const commit = async (directory: string): Promise<void> => {
    const request = { brokerId, brokerEpoch: deps.brokerEpoch(), topicId, partitionIndex: partition, leaderEpoch };
    const { errorCode } = await controller
      .send(CommitLoss, { ...request, directoryId: directory, objects })
      .catch(() => ({ errorCode: ErrorCode.NETWORK_EXCEPTION }));
    const problem =
      'the controller has not confirmed the last copy (docs/operate/troubleshooting-storage.md#accepting-a-loss)';
    if (errorCode !== ErrorCode.NONE) throw new ProtocolError(errorCode as ErrorCode, problem);
  };
  if (report.repair === 'skip') await commit(zeroUuid);
  else {
    await replicas.whileClosed(replica, async (isCanceled) => {
      await commit(directoryId);
      // The repaired log must not lead in the epoch in which it had other records.
      while (!isCanceled() && replicas.image.topics.partition(topicId, partition)?.leaderEpoch === leaderEpoch)
        await sleep(world, metadataPollMs);
      if (isCanceled()) throw new ProtocolError(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'the replica has stopped');
      await store.salvage(log, backup);
    });
  }
  logger.warn({ topic, partition, ...report }, 'an operator has accepted the loss of records');
  return report;
}

async function planRepair({ store, replicas }: Deps, replica: Replica, log: PartitionLog, { takesOver = false }) {
  const local = await store.inspect(log);
  const isDamaged = local.losses.length > 0 || replica.isDamaged;
  const leader = replicas.image.topics.partition(log.topicId, log.partition)?.leader;
  const mayLead = leader === replica.localId || (isDamaged && (leader === noLeader || takesOver));
  const backup = mayLead && log.config.remoteStorageEnable ? await replicas.tiering?.inspect(log) : undefined;
  const isSalvaged = mayLead && (backup?.download === 'stop' || (isDamaged && backup?.download !== 'restart'));
  const { intact, losses, abortedTransactions } = isSalvaged && backup ? await store.inspect(log, backup) : local;
  // A leader uploads a lost object again if it has the records.
  const uploadable = isSalvaged || replica.role === 'leader' ? intact : [];
  const objects = (backup?.lostObjects ?? []).filter(
    (lost) => !uploadable.some(({ from, to }) => from <= lost.from && lost.to <= to),
  );
  const lost = objects.flatMap(({ from, to, isAccepted }) => (isAccepted ? [] : { from, to }));
  const report = isSalvaged
    ? { repair: 'salvage', losses: [...lost, ...losses], abortedTransactions }
    : { repair: lost.length > 0 ? 'skip' : '', losses: lost, abortedTransactions: [] };
  const lastEpoch = log.epochAt((local.intact.at(-1)?.to ?? 0) - 1);
  const onDisk = isSalvaged ? losses.map(({ from, to }) => ({ key: localLossKey, from, to })) : [];
  return { backup, objects: [...objects, ...onDisk], report: { ...report, intact: local.intact, lastEpoch } };
}

function checkNoCopy(losses: readonly LostRange[], copies: RequestOf<typeof AcceptLoss>['copies']): void {
  for (const lost of losses) {
    const copy = copies.find(({ from, to }) => from < lost.to && lost.from < to);
    if (copy === undefined) continue;
    const offsets = `${Math.max(lost.from, copy.from)} to ${Math.min(lost.to, copy.to) - 1}`;
    throw new ProtocolError(
      ErrorCode.INVALID_REQUEST,
      `broker ${copy.brokerId} still has the offsets ${offsets} ` +
        '(docs/operate/troubleshooting-storage.md#accepting-a-loss)',
    );
  }
}
