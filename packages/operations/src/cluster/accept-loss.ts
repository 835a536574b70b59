/** Lets a partition continue without the records that its last copy has lost. */
import { brokerError, routeTo, throwIfError, type Cluster } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { AcceptLoss, ErrorCode, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import { readCurrentMetadata } from './current-metadata.ts';

export interface AcceptLossOptions {
  /** Reports the loss without accepting it. */
  readonly isDryRun?: boolean | undefined;
  /** Continues although another replica is unavailable or has some of the lost records. */
  readonly isForced?: boolean | undefined;
}

type Report = ResponseOf<typeof AcceptLoss>;

/** `losses` has the offsets [from, to). */
export interface AcceptedLoss extends Pick<Report, 'losses' | 'abortedTransactions'> {
  readonly brokerId: number;
  readonly repair: 'salvage' | 'skip';
}

/** A broker reads the whole partition before it responds. */
const requestTimeoutMs = 24 * 3_600_000;

/**
 * Repairs the leader, or the longest corrupt replica of a partition without a leader. If another corrupt replica has
 * the same records and some of the lost ones, that replica becomes the leader and is repaired instead.
 *
 * @throws {KafkaError} `INVALID_REQUEST` if nothing is lost or another replica has the records, or
 *   `REPLICA_NOT_AVAILABLE` if a replica cannot be checked.
 */
export async function acceptLoss(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  { isDryRun = false, isForced = false }: AcceptLossOptions = {},
): Promise<AcceptedLoss> {
  const action = `Accepting the loss of ${topic}-${partition}`;
  const { brokers, topics } = await readCurrentMetadata(cluster);
  const state = topics.find(({ name }) => name === topic)?.partitions[partition];
  if (state === undefined) throw brokerError(action, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const send = async (brokerId: number, request: Partial<RequestOf<typeof AcceptLoss>> = {}) => {
    if (!brokers.some(({ nodeId }) => nodeId === brokerId)) {
      const problem = `broker ${brokerId} is down and may have the records. Start it, or use --force`;
      throw brokerError(action, ErrorCode.REPLICA_NOT_AVAILABLE, problem);
    }
    const report = await cluster.requestOnce(
      routeTo.broker(brokerId),
      AcceptLoss,
      { topic, partition, validateOnly: true, copies: [], ...request },
      { requestTimeoutMs },
    );
    throwIfError(`${action} on broker ${brokerId}`, report.errorCode, report.errorMessage);
    return { ...report, brokerId };
  };

  const followers = state.replicas.filter((id) => id !== state.leaderId);
  const checks = followers.map((id) => send(id));
  const reports = (await Promise.all(isForced ? checks.map((check) => check.catch(() => [])) : checks)).flat();
  const [longest] = reports.filter(({ repair }) => repair !== '').sort((a, b) => endOf(b) - endOf(a));
  let target = state.leaderId >= 0 ? state.leaderId : longest?.brokerId;
  let best = target === undefined || reports.length === 0 ? undefined : await send(target);
  for (const other of reports) {
    if (best === undefined || !hasLostLess(other, best)) continue;
    const plan = await send(other.brokerId, { takesOver: true });
    if (plan.repair === 'salvage') {
      best = plan;
      target = plan.brokerId;
    }
  }
  const others = isForced ? [] : reports.filter(({ brokerId }) => brokerId !== target);
  const copies = others.flatMap(({ brokerId, intact }) => intact.map((range) => ({ ...range, brokerId })));
  const request = { validateOnly: isDryRun, takesOver: target !== state.leaderId, copies };
  const report = target === undefined ? undefined : await send(target, request);
  if (report === undefined || report.repair === '')
    throw brokerError(action, ErrorCode.INVALID_REQUEST, 'found no lost records that need to be accepted');
  const { brokerId, repair, losses, abortedTransactions } = report;
  return { brokerId, repair: repair as AcceptedLoss['repair'], losses, abortedTransactions };
}

/** Logs that end in the same leader epoch have the same records at their common offsets (KIP-101). */
function hasLostLess({ intact, lastEpoch }: Report, than: Report): boolean {
  if (than.repair !== 'salvage' || lastEpoch < 0 || lastEpoch !== than.lastEpoch) return false;
  const hasAll = than.intact.every((kept) => intact.some(({ from, to }) => from <= kept.from && kept.to <= to));
  return hasAll && than.losses.some((lost) => intact.some(({ from, to }) => from < lost.to && lost.from < to));
}

function endOf({ intact }: Report): number {
  return intact.at(-1)?.to ?? 0;
}
