/** Diagnoses what delays clients in a working cluster: transactions, consumer groups and quotas. */
import { counted } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { causes, finding } from './causes.ts';
import { hasQuorum, newestReport, type Examination } from './examination.ts';
import {
  maxReportedItems,
  type GroupReport,
  type HeldPartition,
  type NodeReport,
  type SkippedReport,
  type TransactionReport,
} from './node-report.ts';
import { duration, someOf } from './phrases.ts';

/** A group that rebalanced between this many recent observations rebalances repeatedly, not in one burst. */
const repeatedRebalances = 3;

/** A partition whose last stable offset has not advanced for long, with a name for the transaction. */
interface Blockage extends HeldPartition {
  readonly transaction: string;
}

export function clientFindings(examination: Examination): Finding[] {
  const { reports } = examination;
  const current = currentReports(examination);
  const transactions = current.flatMap((report) => report.transactions);
  const coordinated = new Map(transactions.map((one) => [one.producerId, one]));
  const longMs = Math.min(...reports.map(({ stallMs }) => stallMs)) / 3;
  const blockages = current
    .flatMap(({ heldPartitions }) => heldPartitions)
    .flatMap((held): Blockage[] => {
      const known = coordinated.get(held.producerId);
      if (Math.max(held.heldMs, known?.openMs ?? 0) < longMs) return [];
      const transaction = known
        ? `transaction ${known.transactionalId}`
        : `a transaction of producer ${held.producerId}`;
      return [{ ...held, transaction }];
    });
  // A producer that started a new transaction after the partition was blocked no longer owns the blocking one.
  const isOrphan = ({ producerId, heldMs }: Blockage): boolean =>
    (coordinated.get(producerId)?.openMs ?? -Infinity) + longMs < heldMs;
  const orphans = Map.groupBy(blockages.filter(isOrphan), ({ producerId }) => producerId);
  return [
    ...transactions.filter(({ openMs }) => openMs >= longMs).map(openTransactionFinding),
    ...[...orphans.values()].flatMap((held) => orphanFinding(held, examination)),
    ...reports.flatMap(({ groups, stallMs }) => groups.flatMap((one) => groupFinding(one, stallMs, blockages) ?? [])),
    ...reports.flatMap(({ skipped = [] }) => skipped.map(skippedFinding)),
    ...throttleFindings(reports),
  ];
}

/** Omits a broker that may have been replaced without knowing it. Its transactions would never seem to end. */
function currentReports(examination: Examination): NodeReport[] {
  const { brokers = [], metadata: { settledOffset = -1 } = {} } = newestReport(examination) ?? {};
  return examination.reports.filter(
    (report) =>
      hasQuorum(report) &&
      report.metadata.offset >= settledOffset &&
      !brokers.some(({ id, isFenced }) => id === report.nodeId && isFenced),
  );
}

function openTransactionFinding(transaction: TransactionReport): Finding {
  const { transactionalId, state, openMs, timeoutMs, partitions } = transaction;
  const blocked = partitions.length === 0 ? '' : ` and blocks read_committed consumers of ${someOf(partitions)}`;
  const remedy =
    state === 'Ongoing'
      ? `Check its producer, which must commit or abort. The coordinator aborts it in ` +
        `${duration(Math.max(0, timeoutMs - openMs))} (transaction.timeout.ms).`
      : `It is in state ${state} and completes once all of its partitions can be written.`;
  const problem = `Transaction ${transactionalId} has been open for ${duration(openMs)}${blocked}.`;
  return finding('open-transaction', problem, { remedy });
}

/**
 * Reports a transaction that no report lists. It hangs only if every coordinator has loaded and reported, and all
 * brokers agree on the leaders.
 */
function orphanFinding(held: readonly Blockage[], examination: Examination): Finding[] {
  const reports = currentReports(examination);
  const newest = newestReport(examination);
  if (held[0] === undefined || newest === undefined) return [];
  const hasReported = (id: number): boolean =>
    reports.some(({ nodeId, transactions }) => nodeId === id && transactions.length < maxReportedItems);
  const loaded = new Set(reports.flatMap(({ transactionShards }) => transactionShards?.loaded ?? []));
  const isCurrent = ({ nodeId, metadata }: NodeReport): boolean =>
    metadata.offset === newest.metadata.offset || examination.confirmedNodes?.includes(nodeId) === true;
  const isComplete =
    reports.every(isCurrent) &&
    newest.brokers.every(({ id, isFenced }) => isFenced || hasReported(id)) &&
    loaded.size === Math.max(...reports.map(({ transactionShards }) => transactionShards?.total ?? -1));
  const { producerId, heldMs } = held[0];
  const partitions = someOf(held.map(({ partition }) => partition));
  const problem =
    `A transaction of producer ${producerId} has blocked read_committed consumers of ${partitions} for ` +
    duration(heldMs);
  if (isComplete) return [finding('hanging-transaction', `${problem}, and no coordinator will complete it.`)];
  const remedy = `${causes['open-transaction'].advice} If it does not, run "tidelog transactions find-hanging".`;
  return [finding('open-transaction', `${problem}.`, { remedy })];
}

function groupFinding(report: GroupReport, stallMs: number, blockages: readonly Blockage[]): Finding | undefined {
  const { groupId: group, rebalancingMs, awaited, recentRebalances } = report;
  if (rebalancingMs >= stallMs / 3) {
    const waiting = awaited.length === 0 ? '' : ` and waits for ${someOf(awaited)}`;
    const problem = `Group ${group} has been rebalancing for ${duration(rebalancingMs)}${waiting}.`;
    const remedy = 'The coordinator removes a member that does not rejoin within its max.poll.interval.ms.';
    return finding('group-rebalancing', problem, { group, remedy });
  }
  const lag = lagFinding(report, stallMs, blockages);
  if (recentRebalances < repeatedRebalances) return lag;
  const windowMs = rebalanceWindowMs(stallMs);
  // A rolling deploy also rebalances repeatedly, so this is only a note while the group keeps up.
  // Each restart of a consumer resets the time without progress, so a lag from before the window counts too.
  const keepsUp = lag === undefined && (report.lagMs ?? 0) < windowMs && report.uncommitted.length === 0;
  const cause = keepsUp ? 'frequent-rebalances' : 'group-rebalancing';
  const times = `at least ${recentRebalances} times in the last ${duration(windowMs)}`;
  return finding(cause, `Group ${group} keeps rebalancing: ${times}.`, { group });
}

function lagFinding(report: GroupReport, stallMs: number, blockages: readonly Blockage[]): Finding | undefined {
  const { groupId: group, members, lagging, uncommitted } = report;
  // A lag of one record is usually a transaction marker, which some consumers never commit.
  const behind = lagging.filter((one) => one.lag > 1 || members === 0);
  const stalled = behind.filter(({ stalledMs, isMemberSlow }) => stalledMs >= stallMs && isMemberSlow !== true);
  if (members === 0) {
    // Consumers that assign their own partitions commit without being members.
    if (stalled.length === 0) return slowFinding(report);
    const withoutLag = `Group ${group} has unconsumed records but no members.`;
    return finding('group-without-members', `Group ${group} has no members and ${lagText(report)}.`, {
      group,
      withoutLag,
    });
  }
  const blockage = blockages.find(({ partition, lastStableOffset }) => {
    const offset = lagging.find((one) => one.partition === partition)?.offset ?? -1;
    if (offset < 0) return uncommitted.includes(partition);
    return offset <= lastStableOffset && offset >= lastStableOffset - 1;
  });
  if (blockage !== undefined) {
    const { partition, lastStableOffset, transaction } = blockage;
    const problem = `Group ${group} cannot read committed records after offset ${lastStableOffset} of ${partition}`;
    return finding('group-blocked', `${problem}, because ${transaction} is still open.`, { group });
  }
  const worst = stalled.find(({ member }) => member !== undefined) ?? stalled[0];
  if (worst === undefined) return slowFinding(report) ?? uncommittedFinding(report, stallMs);
  const { partition, offset, stalledMs, member, lag } = worst;
  const owner = member === undefined ? 'No member is assigned to it' : `It is assigned to ${member}`;
  const position = offset < 0 ? 'committed no offset' : `not committed beyond offset ${offset}`;
  const stall = `Group ${group} has ${position} of ${partition} for ${duration(stalledMs)}`;
  const problem = `${stall}, with a lag of ${counted(lag, 'record')}. ${owner}.`;
  const about = { group, withoutLag: `${stall}. ${owner}.` };
  if (member !== undefined) return finding('group-offset-unchanged', problem, about);
  const remedy = 'Subscribe a consumer to the topic if the group still needs it.';
  return (
    slowFinding(report) ?? { ...finding('group-offset-unchanged', problem, { ...about, remedy }), severity: 'info' }
  );
}

/** This is only a note, because a consumer that is stuck at its first record looks like one that never commits. */
function uncommittedFinding(report: GroupReport, stallMs: number): Finding | undefined {
  const { groupId: group, uncommitted, uncommittedMs = 0 } = report;
  const problem = `Group ${group} has committed no offset of ${someOf(uncommitted)} for ${duration(uncommittedMs)}.`;
  return uncommittedMs < stallMs ? undefined : finding('group-without-commits', problem, { group });
}

function slowFinding(report: GroupReport): Finding | undefined {
  const slow = report.lagging.find(({ isMemberSlow }) => isMemberSlow);
  if (slow === undefined) return undefined;
  const { groupId: group } = report;
  const progress = `Group ${group} is slow: ${slow.member ?? 'its consumer'} commits progress`;
  const withoutLag = `${progress}, but does not keep up.`;
  return finding('group-slow', `${progress}, but the group has ${lagText(report)}.`, { group, withoutLag });
}

function lagText({ lag, lagMs, lagging }: GroupReport): string {
  const records = lag === undefined ? `at least ${counted(lagging[0]?.lag ?? 0, 'record')}` : counted(lag, 'record');
  return `a lag of ${records}${lagMs === undefined ? '' : `. The oldest has waited for ${duration(lagMs)}`}`;
}

function skippedFinding({ group, client, topic, records, agoMs }: SkippedReport): Finding {
  const subject = group === '' ? `Consumers, most recently ${client}, have` : `Group ${group} has`;
  const problem = `${subject} missed ${counted(records, 'record')} of ${topic}, deleted before they were read`;
  const when = `This was last detected ${duration(agoMs)} ago.`;
  return finding('records-skipped', `${problem}. ${when}`, group === '' ? {} : { group });
}

/** The period in which a group's rebalances count as recent. */
export const rebalanceWindowMs = (stallMs: number): number => Math.max(60_000, 4 * stallMs);

const quotaKeys: Readonly<Record<string, string>> = {
  Produce: 'producer_byte_rate',
  Fetch: 'consumer_byte_rate',
  Request: 'request_percentage',
  ControllerMutation: 'controller_mutation_rate',
};

function throttleFindings(reports: readonly NodeReport[]): Finding[] {
  const clients = reports.flatMap(({ throttledClients }) => throttledClients);
  const byQuota = new Map(clients.map((one) => [JSON.stringify([one.resource, one.user, one.clientId]), one]));
  return Array.from(byQuota.values(), ({ resource, user, clientId, throttleMs }) => {
    const names = [user === '' ? [] : `user ${user}`, clientId === '' ? [] : `client ID ${clientId}`].flat();
    const subject = names.length === 0 ? 'A client' : `The client with ${names.join(' and ')}`;
    const delay = `by ${Math.ceil(throttleMs)} ms per request`;
    return finding(
      'client-throttled',
      `${subject} exceeds its ${quotaKeys[resource]} quota and is throttled ${delay}.`,
    );
  });
}
