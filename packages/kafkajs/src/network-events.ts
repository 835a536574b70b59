/** The request events that producers, consumers and the admin client all emit. */
import type { RequestEvent as ClientRequestEvent, RequestListener } from '@tidelog/client';
import type { Events, InstrumentationEvent } from './events.ts';

export type NetworkEvents<Owner extends string> = {
  /** A response arrived. */
  REQUEST: `${Owner}.network.request`;
  /** A request timed out. */
  REQUEST_TIMEOUT: `${Owner}.network.request_timeout`;
  /** The number of in-flight requests to a broker changed. */
  REQUEST_QUEUE_SIZE: `${Owner}.network.request_queue_size`;
};

type RequestPayload = {
  apiKey: number;
  apiName: string;
  apiVersion: number;
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  duration: number;
  pendingDuration: number;
  sentAt: number;
  size: number;
};

type RequestTimeoutPayload = Omit<RequestPayload, 'duration' | 'size'>;

type QueueSizePayload = {
  broker: string;
  clientId: string;
  queueSize: number;
};

export type NetworkPayloads<Owner extends string> = Record<`${Owner}.network.request`, RequestPayload> &
  Record<`${Owner}.network.request_timeout`, RequestTimeoutPayload> &
  Record<`${Owner}.network.request_queue_size`, QueueSizePayload>;

/** The event emitted when a response arrives. */
export type RequestEvent = InstrumentationEvent<RequestPayload>;
/** The event emitted when a request times out. */
export type RequestTimeoutEvent = InstrumentationEvent<RequestTimeoutPayload>;
/** The event emitted when the number of in-flight requests to a broker changes. */
export type RequestQueueSizeEvent = InstrumentationEvent<QueueSizePayload>;

type Owner = 'admin' | 'consumer' | 'producer';

/** @internal Creates a request listener that emits the `network.*` events of a producer, consumer or admin client. */
export function networkListener(owner: Owner, listeners: object, clientId = 'kafkajs'): RequestListener {
  const events = listeners as Events<NetworkPayloads<Owner>>;
  let correlationId = 0;
  const waiting = new Map<string, number>();
  const queued = (broker: string, change: number): void => {
    const queueSize = (waiting.get(broker) ?? 0) + change;
    waiting.set(broker, queueSize);
    events.emit(`${owner}.network.request_queue_size`, { broker, clientId, queueSize });
  };
  return {
    onSent: ({ host, port }) => queued(`${host}:${port}`, 1),
    onCompleted: (event) => {
      const { host, port, sentAt, completedAt = 0, error } = event;
      if (sentAt === undefined) return;
      const broker = `${host}:${port}`;
      queued(broker, -1);
      const about = { ...requestOf(event, sentAt), broker, clientId, correlationId: correlationId++ };
      if (error === undefined) {
        events.emit(`${owner}.network.request`, { ...about, duration: completedAt - sentAt, size: 0 });
      } else if ((error as { readonly code?: string }).code === 'timeout') {
        events.emit(`${owner}.network.request_timeout`, about);
      }
    },
  };
}

function requestOf({ api, version = 0, createdAt }: ClientRequestEvent, sentAt: number) {
  const { key: apiKey, name: apiName } = api;
  return { apiKey, apiName, apiVersion: version, createdAt, sentAt, pendingDuration: sentAt - createdAt };
}
