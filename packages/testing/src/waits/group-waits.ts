/** Implements `cluster.waitForGroup`, and describes groups for the message of a timeout. */
import type { ByPartition, MemberDescription } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import type { ClusterRuntime } from '../cluster-runtime.ts';
import type { GroupProgress } from './group-progress.ts';
import { leadersOf, readCommitted } from '../log-reader.ts';
import { checkOptionNames } from '../option-checks.ts';
import type { WaitForGroupOptions } from '../records.ts';
import { readQueueProgress, readShareGroupProgress } from './share-group-progress.ts';
import { section, waitUntil } from './wait.ts';

interface PartitionProgress {
  readonly topic: string;
  readonly partition: number;
  readonly committed: number | undefined;
  /** The number of records after the committed offset, not counting markers and aborted records. NaN if unknown. */
  readonly lag: number;
}

/** Bounds each request, so that a wait ends on time even if the coordinator is down. */
const requestOptions = { timeoutMs: 1000 };

export async function waitForGroup(
  runtime: ClusterRuntime,
  groupId: string,
  options: WaitForGroupOptions,
): Promise<void> {
  checkOptionNames('option', options, ['members', 'timeoutMs']);
  const { members, timeoutMs = runtime.waitTimeoutMs } = options;
  const check = async (): Promise<true | undefined> => {
    const progress = await readProgress(runtime, groupId);
    if (typeof progress === 'string') return undefined;
    if (!['Stable', 'Empty'].includes(progress.state)) return undefined;
    if (members !== undefined && progress.members.length !== members) return undefined;
    return progress.isDone || undefined;
  };
  await waitUntil(runtime, {
    what: `the group "${groupId}" to have ${members === undefined ? '' : `${members} members and `}no lag`,
    timeoutMs,
    check,
    explain: () => describeGroup(runtime, groupId),
  });
}

export async function describeAllGroups(runtime: ClusterRuntime): Promise<string[]> {
  const groupIds = [...(await groupTypesOf(runtime)).keys()].toSorted();
  const groups = await Promise.all(groupIds.map((groupId) => describeGroup(runtime, groupId)));
  return groups.flat();
}

/** Returns the type of each group, by group ID. */
async function groupTypesOf(runtime: ClusterRuntime): Promise<Map<string, string | undefined>> {
  const lists = await Promise.all(runtime.responsiveBrokers().map((broker) => broker.groups.list()));
  return new Map(lists.flatMap(({ groups }) => groups.map(({ groupId, groupType }) => [groupId, groupType])));
}

/** Returns the group's progress, or a sentence that says why it is unknown. */
async function readProgress(runtime: ClusterRuntime, groupId: string): Promise<GroupProgress | string> {
  const ofQueue = readQueueProgress(runtime, groupId);
  if (ofQueue !== undefined) return ofQueue;
  const types = await groupTypesOf(runtime);
  if (!types.has(groupId)) {
    const known = [...types.keys()].toSorted().join(', ');
    return `No running broker knows the group "${groupId}". Known groups: ${known || 'none'}.`;
  }
  try {
    if (types.get(groupId) === 'share') return await readShareGroupProgress(runtime, groupId, requestOptions);
    return await readConsumerGroupProgress(runtime, groupId);
  } catch (error) {
    return `Cannot describe the group "${groupId}": ${errorMessage(error)}`;
  }
}

async function readConsumerGroupProgress(runtime: ClusterRuntime, groupId: string): Promise<GroupProgress> {
  const { state, members } = await runtime.kafka.admin.describeGroup(groupId, requestOptions);
  const offsets = await runtime.kafka.admin.committedOffsets(groupId, requestOptions);
  const assigned = members.flatMap(({ assignment }) => Object.keys(assignment));
  const topics = [...new Set([...assigned, ...Object.keys(offsets)])].toSorted();
  const partitions = (await Promise.all(topics.map((topic) => readLag(runtime, topic, offsets)))).flat();
  const isDone = partitions.length > 0 && partitions.every(({ lag }) => lag === 0);
  return { state, members, isDone, lines: partitions.map((one) => describePartition(runtime, one, members)) };
}

async function readLag(
  runtime: ClusterRuntime,
  topic: string,
  offsets: ByPartition<number>,
): Promise<PartitionProgress[]> {
  const leaders = leadersOf(runtime, topic);
  if (leaders === undefined) return [{ topic, partition: 0, committed: offsets[topic]?.[0], lag: NaN }];
  return await Promise.all(
    leaders.map(async (leader, partition) => {
      const committed = offsets[topic]?.[partition];
      return { topic, partition, committed, lag: (await readCommitted(runtime, leader, committed))?.length ?? NaN };
    }),
  );
}

function describePartition(
  { activity }: ClusterRuntime,
  { topic, partition, committed, lag }: PartitionProgress,
  members: readonly MemberDescription[],
): string {
  const owner = members.find(({ assignment }) => assignment[topic]?.includes(partition));
  const position = owner && activity.positionOf(owner.clientId, topic, partition);
  const facts = [
    committed === undefined ? 'no committed offset' : `committed offset ${committed}`,
    `lag ${Number.isNaN(lag) ? 'unknown (no leader)' : lag}`,
    owner === undefined ? 'not assigned' : `assigned to "${owner.clientId}"`,
    ...(owner === undefined ? [] : [position === undefined ? 'never fetched' : `fetching at offset ${position}`]),
  ];
  return `${topic}-${partition}: ${facts.join(', ')}`;
}

async function describeGroup(runtime: ClusterRuntime, groupId: string): Promise<string[]> {
  const progress = await readProgress(runtime, groupId);
  if (typeof progress === 'string') return [progress];
  const { state, members, lines } = progress;
  const names = members.map(({ clientId, memberId }) => `"${clientId}" (${memberId})`).join(', ');
  return section(`Group "${groupId}" (${state})`, [`members: ${names || 'none'}`, ...lines]);
}
