/** Admin API routes for topics and their configuration. */
import { nestPartitions, settle, type Kafka } from '@tidelog/client';
import { fetchTopic, partitionsOfTopic, readTopic, readTopics } from '@tidelog/operations';
import {
  ConfigChanges,
  ConfigPreview,
  ConfigView,
  NewTopic,
  PartitionCount,
  TopicSummary,
  TopicView,
} from '@tidelog/operations/views';
import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { EmptiedTopic } from '../api/records.ts';
import { RequestError } from '../api/request-error.ts';
import { compactedTopicText } from '../core/cleanup-policy.ts';
import { previewConfigs, readConfigs } from './configs.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';

interface OfTopic {
  Params: { topic: string };
}

export function addTopicRoutes(app: FastifyInstance, { kafka, viewerOf, state }: AdminContext): void {
  const { admin } = kafka;
  app.get(
    '/topics',
    describe({ summary: 'List topics', needs: 'nothing', response: Type.Array(TopicSummary) }),
    (request) => readTopics(kafka, viewerOf(request)),
  );
  app.post<{ Body: NewTopic }>(
    '/topics',
    describe({
      summary: 'Create a topic',
      needs: 'CREATE TOPIC',
      isGrantedOnCluster: true,
      body: NewTopic,
      response: TopicView,
      status: 201,
    }),
    async ({ body }, reply) => {
      const { name, configs: config, ...counts } = body;
      await admin.createTopics({ [name]: { ...counts, config } });
      return reply.code(201).send(await readTopic(kafka, name, state.remoteLogsOf));
    },
  );
  app.get<OfTopic>(
    '/topics/:topic',
    describe({ summary: 'Describe a topic and its partitions', needs: 'DESCRIBE TOPIC', response: TopicView }),
    ({ params }) => readTopic(kafka, params.topic, state.remoteLogsOf),
  );
  app.delete<OfTopic>(
    '/topics/:topic',
    describe({
      summary: 'Delete a topic and all its records',
      needs: 'DELETE TOPIC',
      isGrantedOnCluster: true,
      response: emptyResponse,
    }),
    async ({ params }) => {
      await admin.deleteTopics([params.topic]);
      return {};
    },
  );
  app.delete<OfTopic>(
    '/topics/:topic/records',
    describe({ summary: 'Delete all records of a topic', needs: 'DELETE TOPIC', response: EmptiedTopic }),
    ({ params }) => emptyTopic(kafka, params.topic),
  );
  app.post<OfTopic & { Body: PartitionCount }>(
    '/topics/:topic/partitions',
    describe({ summary: 'Add partitions to a topic', needs: 'ALTER TOPIC', body: PartitionCount, response: TopicView }),
    async ({ params, body }) => {
      await admin.createPartitions({ [params.topic]: body.count });
      return await readTopic(kafka, params.topic, state.remoteLogsOf);
    },
  );
}

/** Sends DeleteRecords for every partition, and changes no setting. */
async function emptyTopic({ admin, cluster }: Kafka, name: string): Promise<EmptiedTopic> {
  const partitions = partitionsOfTopic(await fetchTopic(cluster, name));
  const { failures } = await settle(admin.deleteRecords(nestPartitions(partitions, () => Infinity)));
  const errors = Object.values(failures);
  const [first] = errors;
  if (first === undefined) return { partitions: partitions.length };
  if (first.code === 'POLICY_VIOLATION') throw new RequestError(409, first.code, compactedTopicText);
  const progress = `Emptied ${partitions.length - errors.length} of ${partitions.length} partitions`;
  throw new RequestError(first.retriable ? 503 : 400, first.code, `${progress}. ${first.message}`);
}

export function addTopicConfigRoutes(app: FastifyInstance, { kafka, viewerOf }: AdminContext): void {
  const { cluster, admin } = kafka;
  const configs = Type.Array(ConfigView);
  app.get<OfTopic>(
    '/topics/:topic/configs',
    describe({ summary: 'Describe the configuration of a topic', needs: 'DESCRIBE_CONFIGS TOPIC', response: configs }),
    ({ params }) => readConfigs(admin, params),
  );
  app.patch<OfTopic & { Body: ConfigChanges }>(
    '/topics/:topic/configs',
    describe({
      summary: 'Alter the configuration of a topic',
      needs: 'ALTER_CONFIGS TOPIC',
      body: ConfigChanges,
      response: configs,
    }),
    async ({ params, body }) => {
      await fetchTopic(cluster, params.topic);
      await admin.alterConfig(params, body);
      return await readConfigs(admin, params);
    },
  );
  app.post<OfTopic & { Body: ConfigChanges }>(
    '/topics/:topic/configs/preview',
    describe({
      summary: "Validate a change of a topic's configuration, and estimate the records that it can delete",
      needs: 'ALTER_CONFIGS TOPIC',
      audit: 'never',
      body: ConfigChanges,
      response: ConfigPreview,
    }),
    (request) => previewConfigs(kafka, { resource: request.params, configs: request.body }, viewerOf(request)),
  );
}
