/**
 * Queues items for another node and sends them in batches, like Kafka's InterBrokerSendThread. The caller supplies what
 * is specific to its API: the request, the handling of the response and the errors to retry.
 *
 * Items are queued in lanes, for example one for each broker, and a lane never waits for another. The items that a lane
 * receives in one event loop iteration share a request. By default a lane has at most one request in flight, and the
 * items that arrive meanwhile share the next one. Items are sent in the order in which they were queued.
 */
import { assert, type Millis, type Timer, type World } from '@tidelog/base';

export type Batch<Item> = readonly [Item, ...Item[]];

export interface BatchSenderOptions<Item, Lane> {
  readonly world: World;
  /** Sends one request and handles its outcome. Resolves with the items to retry, if any. Must not reject. */
  readonly send: (batch: Batch<Item>, lane: Lane) => Promise<readonly Item[] | void>;
  /** The maximum number of items in a request. Unlimited by default. */
  readonly maxItems?: number;
  /** How many items an item counts as, 1 by default. The last item of a request may exceed `maxItems`. */
  readonly weightOf?: (item: Item) => number;
  /** If true, a request does not wait for the response to the previous one, and `send` must not return items. */
  readonly pipelined?: boolean;
  /** An item replaces the queued item with the same key, and the item in flight with that key is not retried. */
  readonly latestBy?: (item: Item) => unknown;
  /** A request has at most one item with each key. The others wait for later requests. */
  readonly distinctBy?: (item: Item) => unknown;
  /** Checked just before an item is sent or retried. An obsolete item is dropped. */
  readonly isObsolete?: (item: Item) => boolean;
  /** How long a lane pauses after `send` has returned items to retry. These go to the end of the queue. */
  readonly retryBackoffMs?: Millis;
  /** How long a lane collects further items after a successful request, if some are queued already. */
  readonly lingerMs?: (sent: Batch<Item>, queued: Iterable<Item>) => Millis;
}

interface Queue<Item> {
  /** By the key from `latestBy`, or else by the item itself. */
  readonly items: Map<unknown, Item>;
  pause?: Timer;
}

export class BatchSender<Item extends object, Lane = void> {
  readonly #options: BatchSenderOptions<Item, Lane>;
  /** A lane has an entry exactly while it is scheduled to send, waits for a response or pauses. */
  readonly #queues = new Map<Lane, Queue<Item>>();
  #isClosed = false;

  constructor(options: BatchSenderOptions<Item, Lane>) {
    this.#options = options;
  }

  add(item: Item, lane: Lane): void {
    if (this.#isClosed) return;
    (this.#queues.get(lane) ?? this.#schedule(lane)).items.set(this.#keyOf(item), item);
  }

  /** Removes and returns the items of a lane that are not in flight. */
  withdraw(lane: Lane): Item[] {
    const items = this.#queues.get(lane)?.items;
    const withdrawn = [...(items?.values() ?? [])];
    items?.clear();
    return withdrawn;
  }

  /** Drops the queued items and all later ones. The requests in flight complete, but are not retried. */
  close(): void {
    this.#isClosed = true;
    for (const { pause } of this.#queues.values()) pause?.cancel();
    this.#queues.clear();
  }

  #schedule(lane: Lane): Queue<Item> {
    const queue: Queue<Item> = { items: new Map() };
    this.#queues.set(lane, queue);
    this.#options.world.timers.endOfTurn(() => this.#drain(lane, queue));
    return queue;
  }

  #drain(lane: Lane, queue: Queue<Item>): void {
    const { send, pipelined = false } = this.#options;
    while (!this.#isClosed) {
      const batch = this.#takeBatch(queue);
      if (!isBatch(batch)) return void this.#queues.delete(lane);
      const sent = send(batch, lane);
      if (!pipelined) return void sent.then((retries) => this.#onSent(lane, queue, batch, retries ?? []));
      void sent.then((retries) => assert(retries === undefined, 'a pipelined sender cannot retry in order'));
    }
  }

  #onSent(lane: Lane, queue: Queue<Item>, batch: Batch<Item>, retries: readonly Item[]): void {
    if (this.#isClosed) return;
    const { world, retryBackoffMs = 0, lingerMs } = this.#options;
    const { items } = queue;
    for (const item of retries) if (!items.has(this.#keyOf(item))) items.set(this.#keyOf(item), item);
    const next = (): void => this.#drain(lane, queue);
    if (items.size === 0) return next();
    const pauseMs = retries.length > 0 ? retryBackoffMs : (lingerMs?.(batch, items.values()) ?? 0);
    if (pauseMs === 0 && retries.length === 0) next();
    else queue.pause = world.timers.after(pauseMs, next);
  }

  #takeBatch({ items }: Queue<Item>): Item[] {
    const { maxItems = Infinity, weightOf, distinctBy, isObsolete } = this.#options;
    const batch: Item[] = [];
    const taken = new Set<unknown>();
    let weight = 0;
    for (const [key, item] of items) {
      if (weight >= maxItems) break;
      if (isObsolete?.(item) === true) {
        items.delete(key);
        continue;
      }
      if (distinctBy !== undefined && taken.has(distinctBy(item))) continue;
      items.delete(key);
      if (distinctBy !== undefined) taken.add(distinctBy(item));
      batch.push(item);
      weight += weightOf?.(item) ?? 1;
    }
    return batch;
  }

  #keyOf(item: Item): unknown {
    return this.#options.latestBy?.(item) ?? item;
  }
}

function isBatch<Item>(items: readonly Item[]): items is Batch<Item> {
  return items.length > 0;
}
