/** Implements `cluster.waitForGroup`, and describes consumer groups for the message of a timeout. */
import type { ByPartition, ConsumerGroupDescription } from '@tidelog/client';
import type { ClusterRuntime } from './cluster-runtime.ts';
import { leadersOf, readCommitted } from './log-reader.ts';
import { checkOptionNames } from './option-checks.ts';
import type { WaitForGroupOptions } from './records.ts';
import { section, waitUntil } from './wait.ts';

interface GroupProgress {
  readonly description: ConsumerGroupDescription;
  readonly partitions: readonly PartitionProgress[];
}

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
    const { description, partitions } = progress;
    if (!['Stable', 'Empty'].includes(description.state)) return undefined;
    if (members !== undefined && description.members.length !== members) return undefined;
    return partitions.length > 0 && partitions.every(({ lag }) => lag === 0) ? true : undefined;
  };
  await waitUntil(runtime, {
    what: `the group "${groupId}" to have ${members === undefined ? '' : `${members} members and `}no lag`,
    timeoutMs,
    check,
    explain: () => describeGroup(runtime, groupId),
  });
}

export async function describeAllGroups(runtime: ClusterRuntime): Promise<string[]> {
  const groups = await Promise.all((await groupIdsOf(runtime)).map((groupId) => describeGroup(runtime, groupId)));
  return groups.flat();
}

async function groupIdsOf(runtime: ClusterRuntime): Promise<string[]> {
  const lists = await Promise.all(runtime.responsiveBrokers().map((broker) => broker.groups.list()));
  return lists.flatMap(({ groups }) => groups.map(({ groupId }) => groupId)).toSorted();
}

/** Returns the group's progress, or a sentence that says why it is unknown. */
async function readProgress(runtime: ClusterRuntime, groupId: string): Promise<GroupProgress | string> {
  const groupIds = await groupIdsOf(runtime);
  if (!groupIds.includes(groupId)) {
    return `No running broker knows the group "${groupId}". Known groups: ${groupIds.join(', ') || 'none'}.`;
  }
  try {
    const description = await runtime.kafka.admin.describeGroup(groupId, requestOptions);
    const offsets = await runtime.kafka.admin.committedOffsets(groupId, requestOptions);
    const assigned = description.members.flatMap(({ assignment }) => Object.keys(assignment));
    const topics = [...new Set([...assigned, ...Object.keys(offsets)])].toSorted();
    return {
      description,
      partitions: (await Promise.all(topics.map((topic) => readLag(runtime, topic, offsets)))).flat(),
    };
  } catch (error) {
    return `Cannot describe the group "${groupId}": ${error instanceof Error ? error.message : String(error)}`;
  }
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

async function describeGroup(runtime: ClusterRuntime, groupId: string): Promise<string[]> {
  const progress = await readProgress(runtime, groupId);
  if (typeof progress === 'string') return [progress];
  const { state, members } = progress.description;
  const lines = progress.partitions.map(({ topic, partition, committed, lag }) => {
    const owner = members.find(({ assignment }) => assignment[topic]?.includes(partition));
    const position = owner && runtime.activity.positionOf(owner.clientId, topic, partition);
    const facts = [
      committed === undefined ? 'no committed offset' : `committed offset ${committed}`,
      `lag ${Number.isNaN(lag) ? 'unknown (no leader)' : lag}`,
      owner === undefined ? 'not assigned' : `assigned to "${owner.clientId}"`,
      ...(owner === undefined ? [] : [position === undefined ? 'never fetched' : `fetching at offset ${position}`]),
    ];
    return `${topic}-${partition}: ${facts.join(', ')}`;
  });
  const names = members.map(({ clientId, memberId }) => `"${clientId}" (${memberId})`).join(', ');
  return section(`Group "${groupId}" (${state})`, [`members: ${names || 'none'}`, ...lines]);
}
