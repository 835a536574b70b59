/**
 * Observes what clients do. A wait uses it to learn when to check its condition again, and to explain a timeout with
 * the clients' fetch positions and the latest errors.
 */
import { errorName, type ErrorCode, type Fetch, type RequestOf } from '@tidelog/protocol';
import { LRUCache } from 'lru-cache';
import { topicOf, topicsOf, type ClientRequest } from './intercept/client-request.ts';
import { isErrorField } from './intercept/error-response.ts';
import type { LogLine } from './log-line.ts';

/** The number of distinct errors to remember. */
const maxErrors = 10;
/** The number of clients and of fetch positions to remember. */
const maxEntries = 1000;
/** Errors that are part of every normal startup of a consumer. */
const routineErrors = new Set(['MEMBER_ID_REQUIRED', 'FETCH_SESSION_ID_NOT_FOUND']);

export class Activity {
  /** The names of the APIs that each client has used, by client ID. */
  readonly #clients = new LRUCache<string, Set<string>>({ max: maxEntries });
  /** The latest fetch offset of each client, by client ID and partition. */
  readonly #positions = new LRUCache<string, number>({ max: maxEntries });
  /** The number of occurrences of each error. */
  readonly #errors = new LRUCache<string, number>({ max: maxErrors });
  readonly #listeners = new Set<() => void>();

  /** Calls `listener` after every response to a client. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onRequest({ api, body, context, image }: ClientRequest): void {
    const clientId = context.clientId ?? '';
    this.#clients.set(clientId, (this.#clients.get(clientId) ?? new Set<string>()).add(api.name));
    if (api.name !== 'Fetch') return;
    for (const topic of (body as RequestOf<typeof Fetch>).topics) {
      for (const { partition, fetchOffset } of topic.partitions) {
        this.#positions.set(`${clientId} ${topicOf(topic, image)}-${partition}`, fetchOffset);
      }
    }
  }

  onResponse(request: ClientRequest, response: unknown): void {
    const code = firstErrorOf(response);
    const name = code === undefined ? undefined : errorName(code);
    if (name !== undefined && !routineErrors.has(name)) {
      const topics = topicsOf(request).slice(0, 3).join(', ');
      const subject = `${request.api.name}${topics === '' ? '' : ` (${topics})`}`;
      this.#onError(`broker ${request.nodeId} responded to ${subject} from "${request.context.clientId}" with ${name}`);
    }
    for (const listener of this.#listeners) listener();
  }

  onLog({ nodeId, level, message }: LogLine): void {
    if (level === 'warn' || level === 'error') this.#onError(`broker ${nodeId} logged: ${message}`);
  }

  positionOf(clientId: string, topic: string, partition: number): number | undefined {
    return this.#positions.get(`${clientId} ${topic}-${partition}`);
  }

  describeClients(): string[] {
    return [...this.#clients]
      .reverse()
      .map(([id, apis]) => `"${id}" sent ${[...apis].join(', ')}`)
      .slice(-maxErrors);
  }

  describeErrors(): string[] {
    return [...this.#errors].reverse().map(([text, count]) => (count === 1 ? text : `${text} (${count} times)`));
  }

  clear(): void {
    for (const entries of [this.#clients, this.#positions, this.#errors]) entries.clear();
  }

  #onError(text: string): void {
    this.#errors.set(text, (this.#errors.get(text) ?? 0) + 1);
  }
}

function firstErrorOf(struct: unknown): ErrorCode | undefined {
  if (typeof struct !== 'object' || struct === null) return undefined;
  for (const [name, value] of Object.entries(struct)) {
    if (typeof value === 'number' && value !== 0 && isErrorField(name)) return value as ErrorCode;
    if (!Array.isArray(value) || name === 'pieces') continue;
    // Check only the start of a list, because the elements of a long response may be computed on access.
    for (const item of value.slice(0, 100)) {
      const code = firstErrorOf(item);
      if (code !== undefined) return code;
    }
  }
  return undefined;
}
