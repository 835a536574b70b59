import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Kafka, type Message, type ProcessEvent, type ProduceEvent } from '../index.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 1 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

const steps = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'] as const;

/** Subscribes to a tracing channel and collects each published step with its event. */
function listen<Event extends object>(name: string, onStart: (event: Event) => void = () => undefined) {
  const published: { readonly step: string; readonly event: Event }[] = [];
  const channel = tracingChannel<Event>(name);
  const listeners = Object.fromEntries(
    steps.map((step) => [
      step,
      (event: Event) => {
        if (step === 'start') onStart(event);
        published.push({ step, event });
      },
    ]),
  );
  channel.subscribe(listeners);
  onTestFinished(() => channel.unsubscribe(listeners));
  return published;
}

const traceOf = ({ headers }: Message<unknown, unknown>): string | undefined => headers.get('traceparent') ?? undefined;

test('the trace context propagates from a producer to a handler and to the records it sends', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const trace = new AsyncLocalStorage<string | undefined>();
  const produced = listen<ProduceEvent>('tidelog:produce', ({ headers }) => {
    headers['traceparent'] = trace.getStore() ?? 'none';
  });
  const { start } = tracingChannel<ProcessEvent, string | undefined>('tidelog:process');
  start.bindStore(trace, ({ messages: [message] }) => message && traceOf(message));
  onTestFinished(() => void start.unbindStore(trace));
  const producer = kafka.producer();
  await trace.run('00-a-b-01', () =>
    producer.send('requests', { value: 'one', headers: { own: 'yes' }, partition: 0 }),
  );
  expect(produced.map(({ step }) => step)).toEqual(['start', 'end', 'asyncStart', 'asyncEnd']);
  expect(produced[0]?.event).toMatchObject({ topic: 'requests', partition: 0, offset: 0 });

  const processed = listen<ProcessEvent>('tidelog:process');
  await kafka.consumer({ group: 'responders', topics: ['requests'], stopAtEnd: true }).run(async ({ headers }) => {
    expect(Array.from(headers, ([name]) => name)).toEqual(['traceparent', 'own']);
    await producer.send('replies', { value: 'two' });
  });
  expect(processed.map(({ step }) => step)).toEqual(['start', 'end', 'asyncStart', 'asyncEnd']);
  expect(processed[0]?.event).toMatchObject({ topic: 'requests', partition: 0, group: 'responders' });
  for await (const response of kafka.consumer({ topics: ['replies'], stopAtEnd: true })) {
    expect(traceOf(response)).toBe('00-a-b-01');
  }
});

test('failures are published to the tracing channels and still reach the application', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const produced = listen<ProduceEvent>('tidelog:produce');
  const producer = kafka.producer();
  await producer.send('failing', { value: 'good' });
  produced.length = 0;
  await expect(producer.send('failing', { value: 'x', partition: -1 })).rejects.toThrow('has partitions 0 to');
  expect(produced.map(({ step }) => step)).toEqual(['start', 'error', 'end']);
  // An invalid topic name fails asynchronously. `enqueue` returns no promise, so the trace must report the error
  // instead.
  produced.length = 0;
  producer.enqueue('not a name', { value: 'x' });
  await expect(producer.flush()).rejects.toThrow('1 record was not delivered');
  expect(produced.map(({ step }) => step)).toEqual(['start', 'end', 'error', 'asyncStart', 'asyncEnd']);
  expect(produced[0]?.event.error).toBeInstanceOf(Error);

  const processed = listen<ProcessEvent>('tidelog:process');
  const consumer = kafka.consumer({ topics: ['failing'], stopAtEnd: true });
  const run = consumer.runBatches(() => {
    throw new Error('no');
  });
  await expect(run).rejects.toThrow('no');
  expect(processed.map(({ step }) => step)).toEqual(['start', 'end', 'error', 'asyncStart', 'asyncEnd']);
  expect(processed[0]?.event.messages).toHaveLength(1);
});
