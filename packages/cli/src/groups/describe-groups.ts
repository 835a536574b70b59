/** The `describe` subcommand of `tidelog groups`: offsets and lag, members, or state. */
import {
  routeTo,
  settle,
  topicPartitions,
  type ConsumerGroupDescription,
  type Coordinator,
  type Kafka,
  type KafkaError,
  type MemberDescription,
} from '@tidelog/client';
import { addressText, type TopicPartition } from '@tidelog/base';
import { readConsumerLag, readShareLag, readTimeLag, type GroupKind, type PartitionLag } from '@tidelog/operations';
import { ErrorCode, FindCoordinator } from '@tidelog/protocol';
import type { CommonFlags } from '../support/common-options.ts';
import { printFailures, printJson, printTable } from '../support/output.ts';
import type { GroupFlags, SelectedGroups } from './group-selection.ts';

export interface DescribeFlags extends GroupFlags {
  readonly offsets?: boolean;
  readonly members?: boolean;
  readonly verbose?: boolean;
  readonly state?: boolean;
}

interface TimeLagField {
  /** Present only with `--verbose`, and null if the lag is unknown. */
  readonly lagMs?: number | null;
}

interface OffsetRow extends TimeLagField {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly currentOffset: number | null;
  readonly logEndOffset: number | null;
  readonly lag: number | null;
  readonly consumerId: string | null;
  readonly host: string | null;
  readonly clientId: string | null;
}

interface MemberRow extends Omit<MemberDescription, 'assignment'> {
  readonly group: string;
  readonly assignment: readonly TopicPartition[];
}

/** A group of either kind. */
interface Group extends Omit<ConsumerGroupDescription, 'type'> {
  readonly type: string;
}

interface StateRow extends Omit<Group, 'members'> {
  readonly coordinator: Coordinator;
  readonly members: number;
}

export async function describe(kafka: Kafka, flags: DescribeFlags, selected: SelectedGroups): Promise<void> {
  const { kind, groupIds } = selected;
  const views = [flags.offsets, flags.members, flags.state].filter((view) => view === true);
  if (views.length > 1) throw new Error('specify only one of --offsets, --members and --state');
  const { groups, failures } = await describeGroups(kafka, selected);
  printFailures(await withCommandAdvice(kafka, kind, failures));
  if (groups.length === 0 && groupIds.length > 0) return;
  if (flags.state === true) return await showState(kafka, groups, flags);
  // Print a note for each group without members. Otherwise the user might mistake an empty table for a coordinator that
  // did not respond.
  for (const { groupId, members } of groups) {
    if (members.length > 0) continue;
    console.error(`${kind === 'share' ? 'Share' : 'Consumer'} group '${groupId}' has no active members.`);
  }
  if (flags.members === true) return printMembers(groups, flags, kind);
  if (kind === 'share') return await showShareOffsets(kafka, groups, flags);
  printOffsets(await offsetRows(kafka, groups, flags), flags);
}

type Failures = Readonly<Record<string, KafkaError>>;

async function describeGroups(
  { admin }: Kafka,
  { kind, groupIds }: SelectedGroups,
): Promise<{ groups: Group[]; failures: Failures }> {
  const inOrder = <T>(results: Readonly<Record<string, T>>): T[] =>
    groupIds.flatMap((groupId) => (Object.hasOwn(results, groupId) ? (results[groupId] ?? []) : []));
  if (kind === 'consumer') {
    const { results, failures } = await settle(admin.describeConsumerGroups(groupIds));
    return { groups: inOrder(results), failures };
  }
  const { results, failures } = await settle(admin.describeShareGroups(groupIds));
  const groups = inOrder(results).map(({ members, ...group }) => {
    return { ...group, type: 'share', members: members.map((member) => ({ ...member, instanceId: null })) };
  });
  return { groups, failures };
}

/** The broker reports a group of the other kind as not found. Replaces that error with the command to use. */
async function withCommandAdvice(kafka: Kafka, kind: GroupKind, failures: Failures): Promise<Error[]> {
  const groupIds = Object.keys(failures).filter((groupId) => failures[groupId]?.code === 'GROUP_ID_NOT_FOUND');
  const other = kind === 'share' ? 'consumer' : 'share';
  const { groups } = await describeGroups(kafka, { kind: other, groupIds });
  return Object.entries(failures).map(([groupId, error]) => {
    if (!groups.some((group) => group.groupId === groupId)) return error;
    return new Error(`${groupId} is a ${other} group: use "tidelog groups describe" without --type`);
  });
}

async function showShareOffsets(kafka: Kafka, groups: readonly Group[], flags: DescribeFlags): Promise<void> {
  const { admin } = kafka;
  const { results, failures } = await settle(admin.listShareGroupOffsets(groups.map(({ groupId }) => groupId)));
  printFailures(Object.values(failures));
  const lags = await readShareLag(admin, Object.values(results));
  const timeOf = await timeLagFields(kafka, lags.flat(), flags);
  const rows = Object.keys(results).flatMap((group, index) =>
    (lags[index] ?? []).map((position) => {
      const { topic, partition, committed = null, end = null, lag = null } = position;
      return { group, topic, partition, startOffset: committed, logEndOffset: end, lag, ...timeOf(position) };
    }),
  );
  if (flags.json === true) return printJson(rows);
  printTable(rows, [
    { title: 'GROUP', value: ({ group }) => group },
    { title: 'TOPIC', value: ({ topic }) => topic },
    { title: 'PARTITION', value: ({ partition }) => partition, right: true },
    { title: 'START-OFFSET', value: ({ startOffset }) => orDash(startOffset), right: true },
    { title: 'LAG', value: ({ lag }) => orDash(lag), right: true },
    ...(flags.verbose === true ? [lagSecondsColumn] : []),
  ]);
}

/** Reads the lag in time if `--verbose` is given. Without it, the columns are those of Kafka's tools. */
async function timeLagFields(
  { cluster }: Kafka,
  positions: readonly PartitionLag[],
  { verbose }: DescribeFlags,
): Promise<(position: PartitionLag) => TimeLagField> {
  if (verbose !== true) return () => ({});
  const times = await readTimeLag(cluster, positions);
  return (position) => ({ lagMs: times.get(position) ?? null });
}

const lagSecondsColumn = {
  title: 'LAG-SECONDS',
  value: ({ lagMs = null }: TimeLagField) => (lagMs === null ? '-' : (lagMs / 1000).toFixed(1)),
  right: true,
};

/**
 * Returns one row per group and partition, for the partitions that have a committed offset or are assigned to a member.
 */
async function offsetRows(kafka: Kafka, groups: readonly Group[], flags: DescribeFlags): Promise<OffsetRow[]> {
  const { admin } = kafka;
  const { results: committed, failures } = await settle(
    admin.listConsumerGroupOffsets(groups.map(({ groupId }) => groupId)),
  );
  printFailures(Object.values(failures));
  const positions = groups.map(({ groupId, members }) => ({ members, offsets: committed[groupId] }));
  const lags = await readConsumerLag(admin, positions);
  const timeOf = await timeLagFields(kafka, lags.flat(), flags);
  return groups.flatMap(({ groupId: group }, index) =>
    (lags[index] ?? []).map((position) => {
      const { topic, partition, member, lag = null, ...offsets } = position;
      const { committed: currentOffset = null, end: logEndOffset = null } = offsets;
      const { memberId: consumerId = null, host = null, clientId = null } = member ?? {};
      return {
        group,
        topic,
        partition,
        currentOffset,
        logEndOffset,
        lag,
        ...timeOf(position),
        consumerId,
        host,
        clientId,
      };
    }),
  );
}

const orDash = (value: string | number | null | undefined): string | number => value ?? '-';

function printOffsets(rows: readonly OffsetRow[], flags: DescribeFlags): void {
  if (flags.json === true) return printJson(rows);
  printTable(rows, [
    { title: 'GROUP', value: ({ group }) => group },
    { title: 'TOPIC', value: ({ topic }) => topic },
    { title: 'PARTITION', value: ({ partition }) => partition, right: true },
    { title: 'CURRENT-OFFSET', value: ({ currentOffset }) => orDash(currentOffset), right: true },
    { title: 'LOG-END-OFFSET', value: ({ logEndOffset }) => orDash(logEndOffset), right: true },
    { title: 'LAG', value: ({ lag }) => orDash(lag), right: true },
    ...(flags.verbose === true ? [lagSecondsColumn] : []),
    { title: 'CONSUMER-ID', value: ({ consumerId }) => orDash(consumerId) },
    { title: 'HOST', value: ({ host }) => orDash(host) },
    { title: 'CLIENT-ID', value: ({ clientId }) => orDash(clientId) },
  ]);
}

function printMembers(groups: readonly Group[], flags: DescribeFlags, kind: GroupKind): void {
  const rows = groups.flatMap(({ groupId, members }) =>
    members.map((member) => ({ group: groupId, ...member, assignment: topicPartitions(member.assignment) })),
  );
  if (flags.json === true) return printJson(rows);
  printTable(rows, [
    { title: 'GROUP', value: ({ group }) => group },
    { title: 'CONSUMER-ID', value: ({ memberId }) => memberId },
    ...(kind === 'share' ? [] : [{ title: 'GROUP-INSTANCE-ID', value: (row: MemberRow) => orDash(row.instanceId) }]),
    { title: 'HOST', value: ({ host }) => host },
    { title: 'CLIENT-ID', value: ({ clientId }) => clientId },
    { title: '#PARTITIONS', value: ({ assignment }) => assignment.length, right: true },
    ...(flags.verbose === true || kind === 'share'
      ? [
          { title: 'MEMBER-EPOCH', value: ({ epoch }: MemberRow) => orDash(epoch), right: true },
          { title: 'ASSIGNMENT', value: ({ assignment }: MemberRow) => orDash(assignmentText(assignment)) },
        ]
      : []),
  ]);
}

/** Formats an assignment as `orders:0,1;payments:3`, or returns null if it is empty. */
function assignmentText(assignment: readonly TopicPartition[]): string | null {
  const byTopic = Map.groupBy(assignment, ({ topic }) => topic);
  const texts = [...byTopic].map(([topic, of]) => `${topic}:${of.map(({ partition }) => partition).join(',')}`);
  return texts.length === 0 ? null : texts.toSorted().join(';');
}

/** Looks up the coordinators of all groups with one request (KIP-699). Omits the groups whose lookup fails. */
export async function coordinatorsOf({ cluster }: Kafka, groupIds: string[]): Promise<Map<string, Coordinator>> {
  const request = (version: number) =>
    version >= 4 ? { keyType: 0, coordinatorKeys: groupIds } : { keyType: 0, key: groupIds[0] ?? '' };
  const { coordinators } = await cluster.request(routeTo.anyBroker, FindCoordinator, request);
  const found = coordinators.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  return new Map(found.map(({ key, nodeId, host, port }) => [key, { nodeId, host, port }]));
}

async function showState(kafka: Kafka, groups: readonly Group[], flags: CommonFlags): Promise<void> {
  const known = await coordinatorsOf(
    kafka,
    groups.map(({ groupId }) => groupId),
  );
  const rows: StateRow[] = [];
  for (const { members, ...group } of groups) {
    const coordinator = known.get(group.groupId) ?? (await kafka.cluster.findCoordinator(group.groupId));
    rows.push({ ...group, coordinator, members: members.length });
  }
  if (flags.json === true) return printJson(rows);
  printTable(rows, [
    { title: 'GROUP', value: ({ groupId }) => groupId },
    { title: 'COORDINATOR (ID)', value: ({ coordinator }) => `${addressText(coordinator)} (${coordinator.nodeId})` },
    { title: 'ASSIGNMENT-STRATEGY', value: ({ assignor }) => orDash(assignor === '' ? null : assignor) },
    { title: 'STATE', value: ({ state }) => state },
    { title: 'TYPE', value: ({ type }) => type },
    { title: 'GROUP-EPOCH', value: ({ epoch }) => orDash(epoch), right: true },
    { title: '#MEMBERS', value: ({ members }) => members, right: true },
  ]);
}
