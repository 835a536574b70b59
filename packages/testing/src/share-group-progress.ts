/** Reads the progress of a share group or a job queue for `cluster.waitForGroup`. */
import { queueNames, queueTopics, type AdminOptions, type SharePartitionOffset } from '@tidelog/client';
import { must } from '@tidelog/core';
import type { ClusterRuntime } from './cluster-runtime.ts';
import type { GroupProgress } from './group-progress.ts';
import { leadersOf } from './log-reader.ts';

/** A topic and the share group that consumes it. */
interface Subscription {
  readonly groupId: string;
  readonly topic: string;
}

interface PartitionProgress {
  readonly isDone: boolean;
  readonly line: string;
}

/** A share group is done if its only unfinished records are those that are not due yet. */
export async function readShareGroupProgress(
  runtime: ClusterRuntime,
  groupId: string,
  options: AdminOptions,
): Promise<GroupProgress> {
  const { admin } = runtime.kafka;
  const { state, members } = must((await admin.describeShareGroups([groupId], options))[groupId]);
  // The workers of a queue also consume its delayed topic, in a group of that topic's name.
  const { delayed } = queueTopics(groupId);
  const queueParts = [groupId, delayed, queueTopics(groupId).dead].filter((name) => runtime.image?.topics.get(name));
  const ofQueue = queueNames(queueParts).includes(groupId) ? [groupId, delayed] : [];
  const endsBefore = endOffsetsOf(runtime, ofQueue);
  const offsets = await admin.listShareGroupOffsets([groupId, ...ofQueue], options);
  const topics = new Set([...members.flatMap((member) => member.topics), ...Object.keys(offsets[groupId] ?? {})]);
  const subscriptions =
    ofQueue.length > 0
      ? ofQueue.map((name) => ({ groupId: name, topic: name }))
      : Array.from(topics, (topic) => ({ groupId, topic }));
  const partitions = subscriptions.flatMap((one) => topicProgress(runtime, one, offsets[one.groupId]?.[one.topic]));
  // A job that moves between the queue's topics while their lag is read could be missed in both.
  const isStable = endOffsetsOf(runtime, ofQueue) === endsBefore;
  const isDone = isStable && partitions.length > 0 && partitions.every((partition) => partition.isDone);
  return { state, members, isDone, lines: partitions.map(({ line }) => line) };
}

function endOffsetsOf(runtime: ClusterRuntime, topics: readonly string[]): string {
  return topics.flatMap((topic) => leadersOf(runtime, topic)?.map(({ highWatermark }) => highWatermark)).join();
}

function topicProgress(
  runtime: ClusterRuntime,
  { groupId, topic }: Subscription,
  offsets: Readonly<Record<number, SharePartitionOffset>> = {},
): PartitionProgress[] {
  const leaders = leadersOf(runtime, topic);
  if (leaders === undefined) return [{ isDone: false, line: `${topic}: does not exist or has no leader` }];
  return leaders.map((leader, partition) => {
    const name = `${topic}-${partition}`;
    const isEmpty = leader.highWatermark === leader.logStartOffset;
    const lag = offsets[partition]?.lag ?? (isEmpty ? 0 : undefined);
    if (lag === undefined) return { isDone: false, line: `${name}: never fetched` };
    const stats = runtime.nodes[leader.localId - 1]?.running?.broker?.broker.shares.stats() ?? [];
    const { acquired = 0, waiting = 0 } =
      [...stats].find((one) => one.groupId === groupId && one.topic === topic && one.partition === partition) ?? {};
    return { isDone: lag <= waiting, line: `${name}: lag ${lag}, ${acquired} acquired, ${waiting} not due yet` };
  });
}
