/** Admin API routes that list, start and cancel partition reassignments. */
import type { Kafka } from '@tidelog/client';
import { fetchTopic, readReassignments } from '@tidelog/operations';
import { NewReassignment, ReassignedPartition, ReassignmentView } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { checkExpected } from './conditions.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';

export function addReassignmentRoutes(app: FastifyInstance, { kafka, viewerOf }: AdminContext): void {
  const alterCluster = { needs: 'ALTER CLUSTER', response: emptyResponse } as const;
  app.get(
    '/reassignments',
    describe({
      summary: 'List partition reassignments with their progress',
      needs: 'DESCRIBE CLUSTER',
      response: Type.Array(ReassignmentView),
    }),
    (request) => readReassignments(kafka, viewerOf(request)),
  );
  app.post<{ Body: NewReassignment }>(
    '/reassignments',
    describe({
      ...alterCluster,
      summary: 'Reassign the replicas of a partition',
      conditions: 'replicas',
      audit: 'body',
      body: NewReassignment,
    }),
    async (request) => {
      const { topic, partition, replicas } = request.body;
      const current = (await fetchTopic(kafka.cluster, topic)).partitions[partition];
      await checkExpected(request, `Partition ${topic}-${partition}`, async () => ({ replicas: current?.replicas }));
      await kafka.admin.alterPartitionReassignments({ [topic]: { [partition]: replicas } });
      return {};
    },
  );
  app.delete<{ Params: ReassignedPartition }>(
    '/reassignments/:topic/:partition',
    describe({
      ...alterCluster,
      summary: 'Cancel the reassignment of a partition',
      conditions: 'replicas, which are the target',
      params: ReassignedPartition,
    }),
    (request) => cancelReassignment(kafka, request).then(() => ({})),
  );
}

async function cancelReassignment(
  { admin, cluster }: Kafka,
  request: FastifyRequest<{ Params: ReassignedPartition }>,
): Promise<void> {
  const { topic, partition } = request.params;
  const leaderId = (await fetchTopic(cluster, topic)).partitions[partition]?.leaderId ?? -1;
  const active = (await admin.listPartitionReassignments())[topic]?.[partition];
  const target = active?.replicas.filter((id) => !active.removingReplicas.includes(id));
  await checkExpected(request, `The reassignment of ${topic}-${partition}`, async () => ({
    exists: active !== undefined,
    replicas: target,
  }));
  await admin.alterPartitionReassignments({ [topic]: { [partition]: null } });
  // As in Kafka, the remaining replicas keep the order of the canceled target, which would move the leadership.
  const remaining = active?.replicas.filter((id) => !active.addingReplicas.includes(id)) ?? [];
  if (remaining.indexOf(leaderId) <= 0) return;
  const replicas = [leaderId, ...remaining.filter((id) => id !== leaderId)];
  await admin.alterPartitionReassignments({ [topic]: { [partition]: replicas } });
}
