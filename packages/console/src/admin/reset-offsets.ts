/** Serves offset reset requests: validates them, checks the viewer's permissions, and plans or commits the reset. */
import { KafkaError, type Kafka } from '@tidelog/client';
import {
  commitOffsetReset,
  groupRequests,
  partitionsOfTopic,
  readGroupKind,
  planOffsetReset,
  fetchTopic,
  type ResetTarget,
} from '@tidelog/operations';
import type { OffsetChange, OffsetReset } from '@tidelog/operations/views';
import type { Viewer } from './viewer.ts';

export async function resetOffsets(
  { admin, cluster }: Kafka,
  { groupId, reset }: { readonly groupId: string; readonly reset: OffsetReset },
  viewer: Viewer,
): Promise<OffsetChange[]> {
  const target = targetOf(reset);
  const kind = await readGroupKind(admin, groupId);
  const names =
    reset.topics ??
    Object.keys((await groupRequests[kind].listOffsets(admin, [groupId]))[groupId] ?? {}).filter((name) =>
      viewer.canDescribe('TOPIC', name),
    );
  const denied = names.find((name) => !viewer.may('READ', { type: 'TOPIC', name }));
  if (denied !== undefined) {
    throw new KafkaError('TOPIC_AUTHORIZATION_FAILED', `Resetting offsets requires READ permission on topic ${denied}`);
  }
  const topics = await Promise.all([...new Set(names)].map((name) => fetchTopic(cluster, name)));
  const partitions = topics.flatMap(partitionsOfTopic);
  const plan = (await planOffsetReset(admin, { kind, groupIds: [groupId], target, partitions })).get(groupId) ?? [];
  if (!reset.dryRun) await commitOffsetReset(admin, { kind, groupId }, plan);
  return plan;
}

function targetOf(reset: OffsetReset): ResetTarget {
  const { to: kind } = reset;
  if (kind === 'earliest' || kind === 'latest') return { kind };
  const value = reset[kind];
  if (value === undefined) throw new KafkaError('INVALID_REQUEST', `"to": "${kind}" requires a number in "${kind}"`);
  if (kind === 'offset') return { kind, offset: value };
  return kind === 'shift' ? { kind, by: value } : { kind, timestamp: value };
}
