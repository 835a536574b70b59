import { createRequire } from 'node:module';
import * as tracing from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { silentLogger } from '@tidelog/base';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { Kafka } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ settings: { 'num.partitions': 1 } });
const exporter = new InMemorySpanExporter();
let kafka: Kafka;
const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });

beforeAll(() => provider.register());
beforeEach(() => {
  exporter.reset();
  kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, tracing });
});
afterEach(() => kafka.close());
afterAll(() => {
  for (const api of [tracing.trace, tracing.context, tracing.propagation]) api.disable();
});

const spansOf = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name);

function inSpan(name: string, work: () => Promise<unknown>): Promise<unknown> {
  return tracing.trace.getTracer('test').startActiveSpan(name, (span) => work().finally(() => span.end()));
}

/** Returns the names from the root of the trace to each span with this name. */
function pathsTo(name: string): string[] {
  const byId = new Map(exporter.getFinishedSpans().map((span) => [span.spanContext().spanId, span]));
  const namesTo = (id = ''): string[] => {
    const span = byId.get(id);
    return span === undefined ? [] : [...namesTo(span.parentSpanContext?.spanId), span.name];
  };
  return spansOf(name).map((span) => namesTo(span.spanContext().spanId).join(' > '));
}

test('a trace continues through a handler, its sends and its dead letter', async () => {
  const producer = kafka.producer();
  await inSpan('request', () => producer.send('orders', { value: 'x' }));
  await kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true }).run(
    async (message) => {
      await producer.send('bills', message);
      throw new RangeError('no price');
    },
    { deadLetter: 'failed' },
  );
  const reader = kafka.consumer({ topics: ['bills', 'failed'], stopAtEnd: true });
  await reader.run(({ headers }) => expect(headers.getAll('traceparent')).toHaveLength(1));
  expect(pathsTo('process bills')).toEqual(['request > send orders > process orders > send bills > process bills']);
  expect(pathsTo('process failed')).toEqual(['request > send orders > send failed > process failed']);
  const attributes = {
    'messaging.system': 'kafka',
    'messaging.destination.name': 'orders',
    'messaging.destination.partition.id': '0',
    'messaging.kafka.offset': 0,
  };
  expect(spansOf('send orders')).toMatchObject([{ kind: tracing.SpanKind.PRODUCER, attributes }]);
  expect(spansOf('process orders')[0]).toMatchObject({
    kind: tracing.SpanKind.CONSUMER,
    status: { code: tracing.SpanStatusCode.ERROR, message: 'no price' },
    attributes: { ...attributes, 'messaging.consumer.group.name': 'billing', 'error.type': 'RangeError' },
  });
});

test('a transform links to the traces of its batch, and a record with their headers continues one', async () => {
  const producer = kafka.producer();
  for (const name of ['first', 'second']) await inSpan(name, () => producer.send('in', { value: name }));
  const consumer = kafka.consumer({ group: 'copier', topics: ['in'], stopAtEnd: true });
  await consumer.transform(kafka.producer({ transactionalId: 'copier' }), (batch, transaction) => {
    for (const { value, headers } of batch) void transaction.send('out', { value, headers });
    void transaction.send('totals', { value: '2' });
  });
  expect(pathsTo('send out')).toEqual(['first > send in > send out', 'second > send in > send out']);
  expect(pathsTo('send totals')).toEqual(['process in > send totals']);
  const links = spansOf('send in').map((span) => ({ context: { spanId: span.spanContext().spanId } }));
  expect(spansOf('process in')).toMatchObject([{ links, attributes: { 'messaging.batch.message_count': 2 } }]);
});

test('a trace continues through a job and a share consumer', async () => {
  await kafka.admin.alterConfig({ group: 'mailer' }, { 'share.auto.offset.reset': 'earliest' });
  const queue = kafka.queue('jobs');
  await inSpan('request', () => queue.add(1));
  await new Promise((onCompleted) => queue.work(() => kafka.producer().send('mails', { value: 'x' }), { onCompleted }));
  const consumer = kafka.shareConsumer({ group: 'mailer', topics: ['mails'] });
  await consumer.run(() => consumer.stop());
  expect(pathsTo('process mails')).toEqual(['request > send jobs > process jobs > send mails > process mails']);
});

test('a failed record ends its span, and is still reported', async () => {
  const producer = kafka.producer({ maxRequestBytes: 1000 });
  const record = { value: Buffer.alloc(2000) };
  // The first record waits for metadata, and the second fails synchronously.
  producer.enqueue('large', record);
  await expect(producer.flush()).rejects.toThrow('1 record was not delivered');
  await expect(producer.send('large', record)).rejects.toThrow('maxRequestBytes');
  const types = spansOf('send large').map(({ attributes }) => attributes['error.type']);
  expect(types).toEqual(['MESSAGE_TOO_LARGE', 'MESSAGE_TOO_LARGE']);
});

test('an untraced dead letter does not join the trace that started the consumer', async () => {
  await using untraced = new Kafka(shared.servers.bootstrap);
  await untraced.producer().send('plain', { value: 'x' });
  await inSpan('startup', () => {
    const consumer = kafka.consumer({ topics: ['plain'], stopAtEnd: true });
    return consumer.run(() => Promise.reject(new Error('failed')), { deadLetter: 'rejected' });
  });
  expect(pathsTo('send rejected')).toEqual(['send rejected']);
});

/** Loads the API again, as an application does whose ES modules and CommonJS modules get separate copies. */
function anotherCopyOfTheApi(): typeof tracing {
  const require = createRequire(import.meta.url);
  for (const path of Object.keys(require.cache))
    if (/@opentelemetry[\\/]api[\\/]/.test(path)) Reflect.deleteProperty(require.cache, path);
  return require('@opentelemetry/api') as typeof tracing;
}

test('a client that is created before the SDK starts emits spans, even with its own copy of the API', async () => {
  tracing.trace.disable();
  await using early = new Kafka({ brokers: shared.servers.bootstrap, tracing: anotherCopyOfTheApi() });
  await early.producer().send('early', { value: 'untraced' });
  tracing.trace.setGlobalTracerProvider(provider);
  await early.producer().send('early', { value: 'traced' });
  await early.consumer({ topics: ['early'], stopAtEnd: true }).run(() => undefined);
  expect(pathsTo('process early')).toEqual(['process early', 'send early > process early']);
});
