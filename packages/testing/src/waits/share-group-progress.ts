/** Reads the progress of a share group or a job queue for `cluster.waitForGroup`. */
import type { AdminOptions, SharePartitionOffset } from '@tidelog/client';
import { must } from '@tidelog/base';
import type { ClusterRuntime } from '../cluster-runtime.ts';
import type { GroupProgress } from './group-progress.ts';
import { leadersOf } from '../log-reader.ts';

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
  const { [groupId]: offsets = {} } = await admin.listShareGroupOffsets([groupId], options);
  const topics = new Set([...members.flatMap((member) => member.topics), ...Object.keys(offsets)]);
  const partitions = [...topics].flatMap((topic) => topicProgress(runtime, { groupId, topic }, offsets[topic]));
  const isDone = partitions.length > 0 && partitions.every((partition) => partition.isDone);
  return { state, members, isDone, lines: partitions.map(({ line }) => line) };
}

/** A queue is done if no job is waiting or active. Returns undefined if no broker has loaded such a queue. */
export function readQueueProgress(runtime: ClusterRuntime, name: string): GroupProgress | undefined {
  const broker = runtime.nodes[(leadersOf(runtime, name)?.[0]?.localId ?? 0) - 1]?.running?.broker?.broker;
  const stats = broker?.queues.stats().find(({ queue }) => queue === name);
  if (stats === undefined) return undefined;
  const { waiting, active, delayed, dead, isPaused, isCaughtUp } = stats;
  const members = Array.from({ length: stats.workers }, (_, index) => ({ clientId: 'worker', memberId: `${index}` }));
  const line = `${name}: ${waiting} waiting, ${active} active, ${delayed} delayed, ${dead} dead`;
  const isDone = isCaughtUp && waiting + active === 0;
  return {
    state: members.length > 0 ? 'Stable' : 'Empty',
    members,
    isDone,
    lines: [isPaused ? `${line}, paused` : line],
  };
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
