/**
 * OpenTelemetry spans for sends and handlers, named after the semantic conventions for messaging. The application
 * supplies @opentelemetry/api, so it is not a dependency.
 */
import { KafkaError } from '../kafka-error.ts';
import { MessageHeaders, type HeaderValue } from '../message-headers.ts';
import { errorText } from '../queue/core/error-text.ts';

type Attributes = Record<string, string | number | boolean | undefined>;
type HeaderPairs = readonly (readonly [name: string, value: HeaderValue])[];

interface Span {
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  recordException(exception: Error | string): void;
  end(): void;
}

interface Tracer {
  startSpan(name: string, options?: object, context?: object): Span;
}

/** The parts of the `@opentelemetry/api` module that the client uses. */
export interface OpenTelemetry {
  /** The empty context. */
  readonly ROOT_CONTEXT: object;
  /** The context API. */
  readonly context: { active(): object; with<T>(context: object, run: () => T): T };
  /** The propagation API. Its propagators determine the names of the headers. */
  readonly propagation: {
    inject(context: object, carrier: unknown): void;
    extract(context: object, carrier: unknown, getter?: object): object;
  };
  /** The trace API. */
  readonly trace: {
    getTracer(name: string): Tracer;
    getSpanContext(context: object): { readonly traceId: string } | undefined;
    setSpan(context: object, span: object): object;
  };
}

/** The span of one record, from `send` to its outcome. */
export interface SendSpan {
  /** The record's headers, with this span as their trace context. */
  readonly headers: HeaderPairs;
  onDelivered(partition: number, offset?: number): void;
  onFailed(error: unknown): void;
}

interface HandlerInput {
  readonly topic: string;
  readonly partition: number;
  readonly group: string | undefined;
  readonly messages: readonly { readonly offset: number; readonly headers: MessageHeaders }[];
}

/** The values of `SpanKind` and `SpanStatusCode.ERROR`. */
const spanKind = { producer: 3, consumer: 4 };
const errorStatus = 2;
/** A compressed record can contain more headers than would fit in memory once decoded. */
const maxSearchedHeaders = 1000;

const headerGetter = {
  get: (headers: MessageHeaders, name: string) => headers.get(name) ?? undefined,
  keys: (headers: MessageHeaders) => Array.from(headers, ([name]) => name),
};

export class ClientTracing {
  readonly #api: OpenTelemetry;
  readonly #clientId: string;

  constructor(api: OpenTelemetry, clientId: string) {
    if (typeof api.trace?.getTracer !== 'function' || api.ROOT_CONTEXT === undefined) {
      const text = "The tracing option must be the whole module: import * as tracing from '@opentelemetry/api'";
      throw new KafkaError('INVALID_ARGUMENT', text);
    }
    this.#api = api;
    this.#clientId = clientId;
  }

  /**
   * Starts a child of the active span. A record whose headers belong to another trace, such as a dead letter or a
   * message forwarded from a batch, stays in that trace and links to the active span.
   */
  startSend(topic: string, headers: HeaderPairs): SendSpan {
    const { context, propagation, trace } = this.#api;
    const active = context.active();
    const carried = this.#extract(active, MessageHeaders.from(headers));
    const parent = this.#traceIdOf(carried) === this.#traceIdOf(active) ? active : carried;
    const links = this.#linksTo(parent === active ? [] : [active]);
    const attributes = this.#attributesOf('send', topic);
    const span = this.#tracer.startSpan(`send ${topic}`, { kind: spanKind.producer, attributes, links }, parent);
    const injected: Record<string, string> = {};
    propagation.inject(trace.setSpan(parent, span), injected);
    return {
      headers: [...headers.filter(([name]) => !Object.hasOwn(injected, name)), ...Object.entries(injected)],
      onDelivered(partition, offset) {
        span.setAttributes(positionOf(partition, offset));
        span.end();
      },
      onFailed: (error) => endWithError(span, error),
    };
  }

  /** Runs a handler in a span that links to each message. If all belong to one trace, the span continues that trace. */
  async process(input: HandlerInput, kind: 'message' | 'batch', handler: () => unknown): Promise<unknown> {
    const { context, trace, ROOT_CONTEXT } = this.#api;
    const { topic, partition, group, messages } = input;
    // The active context is that of the call that started the consumer, which is unrelated to these messages.
    const carried = messages.map(({ headers }) => this.#extract(ROOT_CONTEXT, headers));
    const [first = ROOT_CONTEXT] = carried;
    const parent = carried.every((one) => this.#traceIdOf(one) === this.#traceIdOf(first)) ? first : ROOT_CONTEXT;
    const attributes = {
      ...this.#attributesOf('process', topic),
      ...positionOf(partition, kind === 'message' ? messages[0]?.offset : undefined),
      ...(group !== undefined && { 'messaging.consumer.group.name': group }),
      ...(kind === 'batch' && { 'messaging.batch.message_count': messages.length }),
    };
    const options = { kind: spanKind.consumer, attributes, links: this.#linksTo(carried) };
    const span = this.#tracer.startSpan(`process ${topic}`, options, parent);
    try {
      const result = await context.with(trace.setSpan(parent, span), handler);
      span.end();
      return result;
    } catch (error) {
      endWithError(span, error);
      throw error;
    }
  }

  /** Runs work that is unrelated to the active span. */
  inRootContext<T>(work: () => T): T {
    return this.#api.context.with(this.#api.ROOT_CONTEXT, work);
  }

  /**
   * The tracer is not cached. One that was created before the SDK started stays inactive if the SDK uses another copy
   * of the API, and version 1.10 has separate copies for ES modules and CommonJS.
   */
  get #tracer(): Tracer {
    return this.#api.trace.getTracer('@tidelog/client');
  }

  #extract(context: object, headers: MessageHeaders): object {
    if (headers.size === 0 || headers.size > maxSearchedHeaders) return context;
    return this.#api.propagation.extract(context, headers, headerGetter);
  }

  #traceIdOf(context: object): string | undefined {
    return this.#api.trace.getSpanContext(context)?.traceId;
  }

  #linksTo(contexts: readonly object[]): object[] {
    return contexts.flatMap((one) => this.#api.trace.getSpanContext(one) ?? []).map((context) => ({ context }));
  }

  #attributesOf(operation: 'send' | 'process', topic: string): Attributes {
    return {
      'messaging.system': 'kafka',
      'messaging.client.id': this.#clientId,
      'messaging.operation.name': operation,
      'messaging.operation.type': operation,
      'messaging.destination.name': topic,
    };
  }
}

function positionOf(partition: number, offset = -1): Attributes {
  return {
    'messaging.destination.partition.id': String(partition),
    ...(offset >= 0 && { 'messaging.kafka.offset': offset }),
  };
}

function endWithError(span: Span, error: unknown): void {
  const message = errorText(error);
  const name = error instanceof Error ? error.name : '_OTHER';
  span.setAttributes({ 'error.type': error instanceof KafkaError ? error.code : name });
  span.recordException(error instanceof Error ? error : message);
  span.setStatus({ code: errorStatus, message });
  span.end();
}
