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
import { EmptiedTopic, RecordDeletion } from '../api/records.ts';
import { RequestError } from '../api/request-error.ts';
import { compactedTopicText } from '../core/cleanup-policy.ts';
import { checkExpected } from './conditions.ts';
import { alterConfigs, previewConfigs, readConfigs } from './configs.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';

interface OfTopic {
  Params: { topic: string };
}

export function addTopicRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, viewerOf, state } = context;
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
  addContentRoutes(app, context);
}

function addContentRoutes(app: FastifyInstance, { kafka, state }: AdminContext): void {
  const deletion = { needs: 'DELETE TOPIC', response: EmptiedTopic } as const;
  app.delete<OfTopic>(
    '/topics/:topic/records',
    describe({ ...deletion, summary: 'Delete all records of a topic' }),
    ({ params }) => emptyTopic(kafka, params.topic),
  );
  app.post<OfTopic & { Body: RecordDeletion }>(
    '/topics/:topic/records/delete',
    describe({
      ...deletion,
      summary: 'Delete the records of a topic up to given offsets',
      audit: 'body',
      body: RecordDeletion,
    }),
    ({ params, body }) => emptyTopic(kafka, params.topic, body.before),
  );
  app.post<OfTopic & { Body: PartitionCount }>(
    '/topics/:topic/partitions',
    describe({
      summary: 'Add partitions to a topic',
      conditions: 'partitions',
      needs: 'ALTER TOPIC',
      body: PartitionCount,
      response: TopicView,
    }),
    async (request) => {
      const { topic } = request.params;
      await checkExpected(request, `Topic ${topic}`, async () => ({
        partitions: (await fetchTopic(kafka.cluster, topic)).partitions.length,
      }));
      await kafka.admin.createPartitions({ [topic]: request.body.count });
      return await readTopic(kafka, topic, state.remoteLogsOf);
    },
  );
}

/** Sends DeleteRecords for every partition, and changes no setting. */
async function emptyTopic(
  { admin, cluster }: Kafka,
  name: string,
  before?: RecordDeletion['before'],
): Promise<EmptiedTopic> {
  const partitions = partitionsOfTopic(await fetchTopic(cluster, name));
  const offsets = nestPartitions(partitions, ({ partition }) =>
    before === undefined ? Infinity : (before[partition] ?? 0),
  );
  const { failures } = await settle(admin.deleteRecords(offsets));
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
      conditions: 'overrides',
      needs: 'ALTER_CONFIGS TOPIC',
      body: ConfigChanges,
      response: configs,
    }),
    async (request) => {
      await fetchTopic(cluster, request.params.topic);
      return await alterConfigs(admin, request, { resource: request.params, configs: request.body });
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
