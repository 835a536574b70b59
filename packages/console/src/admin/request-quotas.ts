/**
 * Applies client quotas to admin API requests. The console sends Kafka requests with the broker's own credentials, so
 * the brokers cannot charge them to the user. A request over a quota gets status 429, and a live stream slows down.
 */
import { performance } from 'node:perf_hooks';
import { pipeline, Readable, Transform } from 'node:stream';
import { callbackify } from 'node:util';
import type { Kafka } from '@tidelog/client';
import { sleep, type World } from '@tidelog/base';
import type { Remote } from '@tidelog/base/worker';
import { fetchTopic } from '@tidelog/operations';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { BrokerFunctions, QuotaKey } from '../worker/messages.ts';
import { sendProblem } from './replies.ts';
import type { AdminContext } from './route.ts';

export interface QuotaOptions {
  readonly world: Pick<World, 'timers'>;
  readonly kafka: Kafka;
  readonly broker: Remote<BrokerFunctions>;
  readonly callerOf: AdminContext['callerOf'];
}

/** The quota that applies besides `request_percentage`, by the permission that the route requires. */
const quotaByPermission: Readonly<Record<string, QuotaKey>> = {
  'READ TOPIC': 'consumer_byte_rate',
  'WRITE TOPIC': 'producer_byte_rate',
  'CREATE TOPIC': 'controller_mutation_rate',
  'ALTER TOPIC': 'controller_mutation_rate',
  'DELETE TOPIC': 'controller_mutation_rate',
};

interface Admitted {
  readonly principal: string;
  readonly quota: QuotaKey | undefined;
  /** The active time of the event loop when the request was admitted, in milliseconds. */
  readonly activeMs: number;
  partitionsBefore: number;
}

const copiedBytes = new WeakMap<FastifyRequest, number>();

/** Charges `producer_byte_rate` for a record that a route produces but that is not in the request body. */
export function countCopiedBytes(request: FastifyRequest, bytes: number): void {
  copiedBytes.set(request, (copiedBytes.get(request) ?? 0) + bytes);
}

export function enforceQuotas(api: FastifyInstance, options: QuotaOptions): void {
  const { kafka, broker, callerOf } = options;
  const admitted = new WeakMap<FastifyRequest, Admitted>();
  api.addHook('preHandler', async (request, reply) => {
    // A throttled user must still be able to sign in and out.
    if (request.routeOptions.url?.endsWith('/session') === true) return undefined;
    const { principal } = callerOf(request);
    let quota = quotaOf(request);
    for (const key of quota === undefined ? [timeQuota] : [timeQuota, quota]) {
      const delayMs = await broker.call('quotaDelayMs', key, principal);
      // Counting the changed partitions takes a request, which is unnecessary without a quota.
      if (delayMs === undefined && key === 'controller_mutation_rate') quota = undefined;
      if (delayMs === undefined || delayMs === 0) continue;
      const detail = `${principal} has exceeded its ${key} quota. Retry in ${Math.ceil(delayMs)} ms`;
      reply.header('retry-after', Math.ceil(delayMs / 1000));
      return sendProblem(reply, { title: 'THROTTLING_QUOTA_EXCEEDED', status: 429, detail });
    }
    const state = { principal, quota, activeMs: performance.eventLoopUtilization().active, partitionsBefore: 0 };
    admitted.set(request, state);
    if (quota === 'producer_byte_rate')
      broker.notify('chargeQuota', quota, principal, sizeOf(JSON.stringify(request.body)));
    const { topic } = request.params as { readonly topic?: string };
    if (quota === 'controller_mutation_rate' && topic !== undefined) {
      // The route reports a missing topic, but only after it has authorized the request.
      const before = await fetchTopic(kafka.cluster, topic).catch(() => undefined);
      state.partitionsBefore = before?.partitions.length ?? 0;
    }
    return undefined;
  });
  api.addHook('onSend', (request, reply, payload, done) => {
    const state = admitted.get(request);
    if (state === undefined) return done();
    const { principal, quota, activeMs, partitionsBefore } = state;
    // This is an upper bound, because the event loop also serves other clients during the request.
    broker.notify('recordRequestTime', principal, performance.eventLoopUtilization().active - activeMs);
    if (reply.statusCode >= 400) return done();
    if (quota === 'producer_byte_rate') broker.notify('chargeQuota', quota, principal, copiedBytes.get(request) ?? 0);
    if (quota === 'controller_mutation_rate') {
      const { partitions = 0 } = JSON.parse(String(payload)) as { readonly partitions?: number };
      broker.notify('chargeQuota', quota, principal, Math.abs(partitions - partitionsBefore));
    }
    if (quota !== 'consumer_byte_rate') return done();
    if (payload instanceof Readable) return done(null, throttled(payload, principal, options));
    broker.notify('chargeQuota', quota, principal, sizeOf(payload));
    return done();
  });
}

const timeQuota: QuotaKey = 'request_percentage';

function quotaOf({ routeOptions }: FastifyRequest): QuotaKey | undefined {
  const { needs = 'nothing' } = routeOptions.config;
  return needs === 'nothing' ? undefined : quotaByPermission[`${needs.operation} ${needs.on}`];
}

function sizeOf(payload: unknown): number {
  return typeof payload === 'string' || Buffer.isBuffer(payload) ? Buffer.byteLength(payload) : 0;
}

/**
 * Charges each chunk of a stream, and pauses the stream while the client is over its quota. The source is piped at
 * once, because Fastify destroys a replaced stream that has no reader.
 */
function throttled(source: Readable, principal: string, { world, broker }: QuotaOptions): Readable {
  const waitForQuota = callbackify(async (): Promise<void> => {
    while (!output.destroyed) {
      const delayMs = (await broker.call('quotaDelayMs', 'consumer_byte_rate', principal)) ?? 0;
      if (delayMs === 0) return;
      await sleep(world, Math.min(delayMs, 1000));
    }
  });
  const output = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      broker.notify('chargeQuota', 'consumer_byte_rate', principal, chunk.length);
      this.push(chunk);
      waitForQuota(done);
    },
  });
  // An error destroys the output, and Fastify handles it there.
  return pipeline(source, output, () => undefined);
}
