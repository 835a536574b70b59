/**
 * Tracing hooks on Node's `diagnostics_channel`:
 *
 *   tidelog:produce   one record, from `send` or `enqueue` until it is acknowledged or fails
 *   tidelog:process   one handler call, with its message or batch
 *
 * Each is a TracingChannel whose start, end, asyncStart, asyncEnd and error steps share one event object. No event is
 * allocated while a channel has no subscribers. The same hooks create the spans of the `tracing` option.
 */
import { tracingChannel } from 'node:diagnostics_channel';
import { bindCallbacks } from '../async-context.ts';
import type { HandlerCall, HandlerContext } from '../consumer/handler-calls.ts';
import type { MessageBatch } from '../consumer/message-batch.ts';
import type { Message } from '../consumer/message.ts';
import type { RecordReceipt } from '../producer/topic-appender.ts';
import type { ClientTracing, SendSpan } from './open-telemetry.ts';

/**
 * The event on the `tidelog:produce` tracing channel. It follows one record from `send` or `enqueue` to its outcome.
 */
export interface ProduceEvent {
  /** The topic name. */
  readonly topic: string;
  /** Headers that a `start` subscriber adds here, such as `traceparent`, are added to the record. */
  readonly headers: Record<string, string>;
  /** The record's partition. Set once the record is in a batch. */
  partition?: number;
  /** The record's offset. Set on delivery; -1 if the broker did not report it. */
  offset?: number;
  /** The error, if the record failed. */
  error?: unknown;
}

/** The event on the `tidelog:process` tracing channel. It covers one call of a message, batch or transform handler. */
export interface ProcessEvent {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The consumer group, if any. */
  readonly group: string | undefined;
  /** The message or batch being processed. The headers carry the producers' trace contexts. */
  readonly messages: readonly Message<unknown, unknown>[];
  /** The error, if the handler threw. */
  error?: unknown;
}

export const produceChannel = tracingChannel<ProduceEvent>('tidelog:produce');
const processChannel = tracingChannel<ProcessEvent>('tidelog:process');

/** The consumer whose handler is traced. */
export interface TraceScope {
  readonly group: string | undefined;
  readonly tracing: ClientTracing | undefined;
}

type PartialReceipt = Omit<RecordReceipt, 'onPartitioned'> & Partial<RecordReceipt>;

/** Traces one record. `accept` must buffer the record with the given receipt and headers, or throw. */
export function traceProduce(
  topic: string,
  receipt: PartialReceipt,
  span: SendSpan | undefined,
  accept: (receipt: RecordReceipt, headers: ProduceEvent['headers']) => void,
): void {
  const { error: failed, asyncStart, asyncEnd } = produceChannel;
  const event: ProduceEvent = { topic, headers: {} };
  const traced: RecordReceipt = {
    onPartitioned(partition, timestamp) {
      event.partition = partition;
      receipt.onPartitioned?.(partition, timestamp);
    },
    onDelivered(offset, info) {
      event.offset = offset;
      span?.onDelivered(event.partition ?? -1, offset);
      asyncStart.publish(event);
      receipt.onDelivered(offset, info);
      asyncEnd.publish(event);
    },
    onFailed(error) {
      event.error = error;
      span?.onFailed(error);
      failed.publish(event);
      asyncStart.publish(event);
      receipt.onFailed(error);
      asyncEnd.publish(event);
    },
  };
  try {
    produceChannel.traceSync(() => accept(bindCallbacks(traced), event.headers), event);
  } catch (error) {
    span?.onFailed(error);
    throw error;
  }
}

/** Traces one call of `Queue.add`. `add` must give the headers to each of its jobs. */
export function traceJobs(topic: string, add: (headers: ProduceEvent['headers']) => Promise<void>): Promise<void> {
  if (!produceChannel.hasSubscribers) return add({});
  const event: ProduceEvent = { topic, partition: 0, headers: {} };
  return produceChannel.tracePromise(() => add(event.headers), event);
}

/** Gives each job a span that lasts until `add` has settled, and puts its context into the job's headers. */
export async function withJobSpans<T>(
  tracing: ClientTracing,
  queue: string,
  jobs: readonly { headers: { key: string; value: Uint8Array | null }[] }[],
  add: () => Promise<T>,
): Promise<T> {
  const spans = jobs.map((job) => {
    const pairs = job.headers.map(({ key, value }) => [key, value] as const);
    const span = tracing.startSend(queue, pairs);
    job.headers = span.headers.map(([key, value]) => ({ key, value: value === null ? null : Buffer.from(value) }));
    return span;
  });
  try {
    const result = await add();
    for (const span of spans) span.onDelivered(0);
    return result;
  } catch (error) {
    for (const span of spans) span.onFailed(error);
    throw error;
  }
}

/** Calls and traces a consumer's handler. */
export function callHandler<Input extends Message<unknown, unknown> | MessageBatch<Message<unknown, unknown>>>(
  call: HandlerCall,
  handler: (input: Input, context: HandlerContext) => unknown,
  input: Input,
  scope: TraceScope,
): Promise<unknown> {
  if (scope.tracing === undefined && !processChannel.hasSubscribers) return call.invoke(handler, input);
  return traceHandler(() => call.invoke(handler, input), input, scope);
}

/** Calls and traces the handler of a share consumer or queue worker. */
export function traceMessage<M extends Message<unknown, unknown>>(
  handler: (message: M) => unknown,
  message: M,
  scope: TraceScope,
): unknown {
  if (scope.tracing === undefined && !processChannel.hasSubscribers) return handler(message);
  return traceHandler(async () => await handler(message), message, scope);
}

function traceHandler(
  call: () => Promise<unknown>,
  input: Message<unknown, unknown> | MessageBatch<Message<unknown, unknown>>,
  { group, tracing }: TraceScope,
): Promise<unknown> {
  const isBatch = 'messages' in input;
  const event = { topic: input.topic, partition: input.partition, group, messages: isBatch ? input.messages : [input] };
  const publish = (): Promise<unknown> => processChannel.tracePromise(call, event);
  return tracing === undefined ? publish() : tracing.process(event, isBatch ? 'batch' : 'message', publish);
}
