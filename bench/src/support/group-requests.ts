/** Group coordinator requests other than those for membership: FindCoordinator, OffsetCommit and OffsetFetch. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '@tidelog/net';
import { ErrorCode, errorName, FindCoordinator, OffsetCommit, OffsetFetch } from '@tidelog/protocol';

/** Returns the coordinator's node ID for each group that currently has one. */
export async function findCoordinators(
  connection: Connection,
  groups: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const request = { keyType: 0, coordinatorKeys: [...groups] };
  const { coordinators } = await connection.send(FindCoordinator, request, { version: 4, timeoutMs: 5000 });
  const known = coordinators.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  return new Map(known.map(({ key, nodeId }) => [key, nodeId]));
}

/**
 * Waits until the group's coordinator has loaded it. The first FindCoordinator request creates `__consumer_offsets`.
 */
export async function untilCoordinated(connection: Connection, group: string): Promise<void> {
  const deadline = performance.now() + 60_000;
  while (performance.now() < deadline) {
    const served = await fetchOffsets(connection, [{ group, topic: 'none', partitions: [0] }]).catch(() => new Map());
    if (served.has(group)) return;
    await findCoordinators(connection, [group]).catch(() => undefined);
    await sleep(20);
  }
  throw new Error(`group ${group} has no coordinator after 60 seconds`);
}

export interface Commit {
  readonly group: string;
  readonly topic: string;
  /** Offsets by partition. */
  readonly offsets: ReadonlyMap<number, number>;
  /** The committing member. Omit it to commit outside of the group, as admin tools do. */
  readonly member?: { readonly memberId: string; readonly generation: number };
}

/** Commits offsets. Throws if the commit fails for any partition. */
export async function commitOffsets(connection: Connection, { group, topic, offsets, member }: Commit): Promise<void> {
  const partitions = Array.from(offsets, ([partitionIndex, committedOffset]) => {
    return { partitionIndex, committedOffset, committedMetadata: '' };
  });
  const request = {
    groupId: group,
    memberId: member?.memberId ?? '',
    generationIdOrMemberEpoch: member?.generation ?? -1,
    topics: [{ name: topic, partitions }],
  };
  const response = await connection.send(OffsetCommit, request, { version: 8 });
  for (const { errorCode } of response.topics.flatMap((one) => one.partitions)) {
    if (errorCode !== ErrorCode.NONE)
      throw new Error(`offset commit for group ${group} failed: ${errorName(errorCode)}`);
  }
}

export interface OffsetQuery {
  readonly group: string;
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Returns the committed offsets by group and partition. Omits groups for which the broker returned an error. */
export async function fetchOffsets(
  connection: Connection,
  queries: readonly OffsetQuery[],
): Promise<Map<string, ReadonlyMap<number, number>>> {
  const groups = queries.map(({ group, topic, partitions }) => {
    return { groupId: group, topics: [{ name: topic, partitionIndexes: [...partitions] }] };
  });
  const response = await connection.send(OffsetFetch, { groups }, { version: 8, timeoutMs: 5000 });
  const succeeded = response.groups.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  return new Map(
    succeeded.map(({ groupId, topics }) => {
      const partitions = topics.flatMap((topic) => topic.partitions);
      const offsets = partitions.map((one) => [one.partitionIndex, one.committedOffset] as const);
      return [groupId, new Map(offsets)];
    }),
  );
}
