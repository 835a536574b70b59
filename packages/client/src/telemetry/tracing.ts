/** Connects sends and handlers to the spans of the `tracing` option. */
import { bindCallbacks } from '../async-context.ts';
import type { HandlerCall, HandlerContext } from '../consumer/handlers/handler-calls.ts';
import type { MessageBatch } from '../consumer/message-batch.ts';
import type { Message } from '../consumer/message.ts';
import type { RecordReceipt } from '../producer/topic-appender.ts';
import type { ClientTracing, SendSpan } from './open-telemetry.ts';

/** The consumer whose handler is traced. */
export interface TraceScope {
  readonly group: string | undefined;
  readonly tracing: ClientTracing | undefined;
}

type PartialReceipt = Omit<RecordReceipt, 'onPartitioned'> & Partial<RecordReceipt>;

/** Ends a record's span with its outcome. `accept` must buffer the record with the given receipt, or throw. */
export function traceProduce(span: SendSpan, receipt: PartialReceipt, accept: (receipt: RecordReceipt) => void): void {
  let chosenPartition = -1;
  const traced: RecordReceipt = {
    onPartitioned(partition, timestamp) {
      chosenPartition = partition;
      receipt.onPartitioned?.(partition, timestamp);
    },
    onDelivered(offset, info) {
      span.onDelivered(chosenPartition, offset);
      receipt.onDelivered(offset, info);
    },
    onFailed(error) {
      span.onFailed(error);
      receipt.onFailed(error);
    },
  };
  try {
    accept(bindCallbacks(traced));
  } catch (error) {
    span.onFailed(error);
    throw error;
  }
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
  { group, tracing }: TraceScope,
): Promise<unknown> {
  if (tracing === undefined) return call.invoke(handler, input);
  const { topic, partition } = input;
  const invoke = (): Promise<unknown> => call.invoke(handler, input);
  if ('messages' in input)
    return tracing.process({ topic, partition, group, messages: input.messages }, 'batch', invoke);
  return tracing.process({ topic, partition, group, messages: [input] }, 'message', invoke);
}

/** Calls and traces the handler of a share consumer or queue worker. */
export function traceMessage<M extends Message<unknown, unknown>>(
  handler: (message: M) => unknown,
  message: M,
  { group, tracing }: TraceScope,
): unknown {
  if (tracing === undefined) return handler(message);
  const { topic, partition } = message;
  return tracing.process({ topic, partition, group, messages: [message] }, 'message', () => handler(message));
}
