/** Groups with what they are behind. All groups of a coordinator are asked for in one request. */
import { throwIfError, routeTo, type Cluster, type Kafka } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';
import { ErrorCode, ListGroups, OffsetFetch, type ResponseOf } from '@tidelog/protocol';
import type { GroupOffset, GroupSummary, GroupView } from '../views/groups.ts';
import { latest, nameOf, offsetsAt } from './offsets.ts';
import type { ReadUpTo, UnreadTimes } from './unread-times.ts';
import type { Sight } from './visibility.ts';

type Listed = ResponseOf<typeof ListGroups>['groups'][number];

export interface GroupReader {
  readonly kafka: Kafka;
  readonly times: UnreadTimes;
}

export type LagReader = Pick<GroupReader, 'times'> & { readonly kafka: Pick<Kafka, 'cluster'> };

/** Those that are behind for the longest time come first. */
export async function readGroups({ kafka, times }: LagReader, viewer: Sight): Promise<GroupSummary[]> {
  const { cluster } = kafka;
  const isSeen = ({ topic }: TopicPartition): boolean => viewer.sees('TOPIC', topic);
  await cluster.metadata.refreshAll();
  const asked = Array.from(cluster.metadata.image.brokers.keys(), async (nodeId) => {
    const listed = await cluster.request(routeTo.broker(nodeId), ListGroups, { statesFilter: [], typesFilter: [] });
    throwIfError(`Broker ${nodeId} cannot list its groups`, listed.errorCode);
    const groups = listed.groups.filter(({ groupId }) => viewer.sees('GROUP', groupId));
    const committed = await committedOf(cluster, nodeId, groups);
    return groups.map((group) => ({ group, committed: (committed.get(group.groupId) ?? []).filter(isSeen) }));
  });
  const found = (await Promise.all(asked)).flat();
  const lags = await Lags.of(
    { kafka, times },
    found.flatMap(({ committed }) => committed),
  );
  return found
    .map(({ group, committed }) => ({
      groupId: group.groupId,
      type: group.groupType.toLowerCase(),
      state: group.groupState,
      ...lags.sum(committed),
    }))
    .toSorted((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0) || b.lag - a.lag || (a.groupId < b.groupId ? -1 : 1));
}

/** Rejects when there is no such group. */
export async function readGroup(reader: GroupReader, groupId: string, viewer: Sight): Promise<GroupView> {
  const { kafka } = reader;
  const isSeen = ({ topic }: TopicPartition): boolean => viewer.sees('TOPIC', topic);
  await kafka.cluster.metadata.refreshAll();
  const group = await kafka.admin.describeGroup(groupId);
  const committed = (await committedBy(kafka.cluster, groupId)).filter(isSeen);
  const readers = new Map(
    group.members.flatMap(({ memberId, assignment }) => {
      const partitions = partitionsIn(assignment).filter(isSeen);
      return partitions.map((one) => [nameOf(one), { ...one, memberId }] as const);
    }),
  );
  const lags = await Lags.of(reader, committed, [...readers.values()]);
  const offsetOf = new Map(committed.map((one) => [nameOf(one), one]));
  const partitions = new Map<string, TopicPartition>([...offsetOf, ...readers]);
  const offsets = Array.from(partitions, ([key, { topic, partition }]): GroupOffset => {
    const place = offsetOf.get(key);
    const lag = place && lags.lagOf(place);
    const lagMs = place && lags.ageOf(place);
    const memberId = readers.get(key)?.memberId;
    return { topic, partition, committed: place?.offset, end: lags.endOf(key), lag, lagMs, memberId };
  });
  return {
    groupId,
    type: group.type,
    state: group.state,
    assignor: group.assignor,
    ...lags.sum(committed),
    members: group.members.map(({ memberId, clientId, host, assignment }) => {
      const seen = Object.entries(assignment).filter(([topic]) => viewer.sees('TOPIC', topic));
      return { memberId, clientId, host, partitions: seen.map(([topic, of]) => ({ topic, partitions: of })) };
    }),
    offsets: offsets.toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1)),
  };
}

/** What a group has committed. */
export async function committedBy(cluster: Cluster, groupId: string): Promise<ReadUpTo[]> {
  const groups = [{ groupId, topics: null }];
  const answer = await cluster.request(routeTo.groupCoordinator(groupId), OffsetFetch, {
    groups,
    requireStable: false,
  });
  return answer.groups.flatMap((one) => offsetsIn(cluster, one));
}

/** Where the logs end that groups have read, and since when there is something to read. */
class Lags {
  readonly #ends: ReadonlyMap<string, number>;
  readonly #times: UnreadTimes;

  private constructor(ends: ReadonlyMap<string, number>, times: UnreadTimes) {
    this.#ends = ends;
    this.#times = times;
  }

  static async of(
    { kafka, times }: LagReader,
    committed: readonly ReadUpTo[],
    others: readonly TopicPartition[] = [],
  ): Promise<Lags> {
    const partitions = new Map([...committed, ...others].map((one) => [nameOf(one), one]));
    const lags = new Lags(await offsetsAt(kafka.cluster, [...partitions.values()], latest), times);
    await times.look(committed.filter((place) => (lags.lagOf(place) ?? 0) > 0));
    return lags;
  }

  endOf(name: string): number | undefined {
    return this.#ends.get(name);
  }

  lagOf(place: ReadUpTo): number | undefined {
    const end = this.#ends.get(nameOf(place));
    return end === undefined ? undefined : Math.max(0, end - place.offset);
  }

  ageOf(place: ReadUpTo): number | undefined {
    const lag = this.lagOf(place);
    if (lag === undefined || lag === 0) return lag;
    const since = this.#times.of(place);
    return since === undefined ? undefined : Math.max(0, Date.now() - since);
  }

  sum(committed: readonly ReadUpTo[]): Pick<GroupSummary, 'lag' | 'lagMs' | 'topics'> {
    const byTopic = Map.groupBy(committed, ({ topic }) => topic);
    const topics = Array.from(byTopic, ([name, places]) => {
      return {
        name,
        committed: sumOf(places.map(({ offset }) => offset)),
        lag: sumOf(places.map((one) => this.lagOf(one))),
        lagMs: mostOf(places.map((one) => this.ageOf(one))),
      };
    });
    return {
      lag: sumOf(topics.map(({ lag }) => lag)),
      lagMs: mostOf(topics.map(({ lagMs }) => lagMs)),
      topics: topics.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    };
  }
}

function sumOf(values: readonly (number | undefined)[]): number {
  return values.reduce<number>((sum, value = 0) => sum + value, 0);
}

/** Undefined where none is known. */
function mostOf(values: readonly (number | undefined)[]): number | undefined {
  return values.reduce((most, value) => (value === undefined ? most : Math.max(most ?? 0, value)), undefined);
}

function partitionsIn(assignment: Readonly<Record<string, readonly number[]>>): TopicPartition[] {
  return Object.entries(assignment).flatMap(([topic, partitions]) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}

async function committedOf(
  cluster: Cluster,
  nodeId: number,
  listed: readonly Listed[],
): Promise<Map<string, ReadUpTo[]>> {
  if (listed.length === 0) return new Map();
  const groups = listed.map(({ groupId }) => ({ groupId, topics: null }));
  const answer = await cluster.request(routeTo.broker(nodeId), OffsetFetch, { groups, requireStable: false });
  return new Map(answer.groups.map((group) => [group.groupId, offsetsIn(cluster, group)]));
}

/** A topic that was deleted has no name any more, and its offsets no meaning. */
function offsetsIn(cluster: Cluster, group: ResponseOf<typeof OffsetFetch>['groups'][number]): ReadUpTo[] {
  return group.topics.flatMap(({ name, topicId, partitions }) => {
    const topic = name === '' ? cluster.metadata.image.nameOf(topicId) : name;
    if (topic === undefined) return [];
    return partitions
      .filter(({ errorCode, committedOffset }) => errorCode === ErrorCode.NONE && committedOffset >= 0)
      .map(({ partitionIndex, committedOffset }) => ({ topic, partition: partitionIndex, offset: committedOffset }));
  });
}
