/**
 * Runs an admin operation on many items (topics, partitions, groups, brokers). It sends one request per broker, retries
 * only the items that failed with a transient error, and keeps a result or an error for every item.
 */
import { brandErrorClasses, getOrCreate } from '@tidelog/base';
import { ErrorCode, errorName } from '@tidelog/protocol';
import { callOptionNames, type CallOptions } from '../call-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { isTransient } from '../cluster/core/error-codes.ts';
import type { RequestTarget } from '../cluster/target.ts';
import { brokerError, isRetriableError, KafkaError } from '../kafka-error.ts';
import { resolveTargets } from './routing.ts';

/** Options that every `Admin` method accepts. */
export interface AdminOptions extends CallOptions {
  /**
   * Whether to retry after network errors and transient errors such as `LEADER_NOT_AVAILABLE`. Set it to `false` to
   * fail immediately instead of waiting for a broker or a leader.
   * @defaultValue `true`
   */
  readonly retry?: boolean | undefined;
}

export const adminOptionNames = { ...callOptionNames, retry: true } as const;

/**
 * Options for `cluster.request` that return a response with error codes to the caller instead of retrying the request.
 */
export const acceptErrorCodes = { retryOn: (): boolean => false };

/**
 * Thrown when some items of an admin operation fail. `code` and `retriable` are those of the first failure. Use {@link
 * settle} to get typed access to the results of the items that succeeded.
 */
export class ItemsFailedError extends KafkaError {
  /** Always `'ItemsFailedError'`. */
  override readonly name: string = 'ItemsFailedError';
  /**
   * The error of each failed item, keyed by the item's name: a topic name, a partition name such as `orders-0`, a group
   * ID or a broker ID.
   */
  readonly failures: Readonly<Record<string, KafkaError>>;
  /** The value that the admin method would normally return, but with only the items that succeeded. */
  readonly results: unknown;

  constructor(failures: Readonly<Record<string, KafkaError>>, results: unknown) {
    const all = Object.values(failures);
    const [first] = all;
    const others = all.length > 1 ? ` (and ${all.length - 1} more: see \`failures\`)` : '';
    const options = { cause: first, retriable: first?.retriable ?? false };
    super(first?.code ?? 'UNKNOWN_SERVER_ERROR', `${first?.message}${others}`, options);
    this.failures = failures;
    this.results = results;
  }
}

brandErrorClasses({ ItemsFailedError });

/** The outcome of an admin operation in which individual items may have failed. */
export interface Settled<T> {
  /** The results of the items that succeeded. */
  readonly results: T;
  /** The error of each failed item, by item name. Empty if all items succeeded. */
  readonly failures: Readonly<Record<string, KafkaError>>;
}

/**
 * Awaits an admin operation and returns its partial results instead of throwing {@link ItemsFailedError}.
 *
 * @throws {KafkaError} if the operation failed as a whole, for example because no broker is reachable.
 * @example
 * ```ts
 * const { results, failures } = await settle(kafka.admin.listOffsets({ orders: 'latest' }, { retry: false }));
 * ```
 */
export async function settle<T>(operation: Promise<T>): Promise<Settled<T>> {
  try {
    return { results: await operation, failures: {} };
  } catch (error) {
    if (!(error instanceof ItemsFailedError)) throw error;
    return { results: error.results as T, failures: error.failures };
  }
}

/** The part of a response that concerns one item. */
export interface ItemResponse<T> {
  readonly name: string;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  /** A suggested fix that replaces the general one for the error code. */
  readonly advice?: string | undefined;
  readonly result: T;
}

type ItemError = Pick<ItemResponse<unknown>, 'errorCode' | 'errorMessage' | 'advice'>;

function itemError(what: string, { errorCode, errorMessage, advice }: ItemError): KafkaError {
  const error = brokerError(what, errorCode, errorMessage);
  return advice === undefined ? error : new KafkaError(error.code, `${what}: ${errorName(errorCode)}. ${advice}`);
}

/**
 * Results and errors by item name. Maps are used instead of plain objects, because `__proto__` is a valid topic or
 * group name.
 */
export interface Outcome<T> {
  readonly results: Map<string, T>;
  readonly failures: Map<string, KafkaError>;
}

export interface Batch<Item, T> {
  /** The start of an item's error message, such as `Cannot create topic`. The item's name follows it. */
  readonly action: string;
  readonly items: Iterable<Item>;
  readonly nameOf: (item: Item) => string;
  readonly targetOf: (item: Item) => RequestTarget;
  /** Sends one request for all items of one broker. It must pass `options` on to `cluster.request`. */
  readonly send: (target: RequestTarget, items: Item[], options: AdminOptions) => Promise<readonly ItemResponse<T>[]>;
}

/**
 * Runs an operation on a batch of items until every item has a result or a final error. If a broker is unreachable,
 * only the items routed to it fail.
 * @throws {KafkaError} if a request that any broker could serve fails, which means that the whole cluster is
 *   unavailable.
 */
export async function runBatch<Item, T>(
  cluster: Cluster,
  batch: Batch<Item, T>,
  options: AdminOptions,
): Promise<Outcome<T>> {
  // A string is iterable, so each of its characters would be taken for a name.
  if (typeof batch.items === 'string')
    throw new KafkaError('INVALID_ARGUMENT', `${batch.action} ${String(batch.items)}: expected an array, not a string`);
  const deadline = cluster.retryDeadline(options);
  const outcome: Outcome<T> = { results: new Map(), failures: new Map() };
  let pending = [...new Map(Array.from(batch.items, (item) => [batch.nameOf(item), item])).values()];
  while (pending.length > 0) {
    try {
      const attempt = { timeoutMs: deadline.remainingMs, signal: options.signal, retry: false };
      pending = await new Attempt(cluster, batch, outcome).run(pending, attempt);
      if (pending[0] === undefined) break;
      deadline.recordFailure(outcome.failures.get(batch.nameOf(pending[0])));
      if (!(await deadline.backOff())) break;
    } catch (error) {
      if (!isRetriableError(error)) throw error;
      deadline.recordFailure(error);
      if (!(await deadline.backOff())) throw deadline.timedOut('The admin request');
    }
  }
  return outcome;
}

/** One round of requests: at most one to each broker. */
class Attempt<Item, T> {
  readonly #cluster: Cluster;
  readonly #batch: Batch<Item, T>;
  readonly #outcome: Outcome<T>;
  readonly #retriable: Item[] = [];

  constructor(cluster: Cluster, batch: Batch<Item, T>, outcome: Outcome<T>) {
    this.#cluster = cluster;
    this.#batch = batch;
    this.#outcome = outcome;
  }

  /** Records a result or an error for each item, and returns the items that are worth retrying. */
  async run(items: readonly Item[], options: AdminOptions): Promise<Item[]> {
    const { targetOf } = this.#batch;
    const resolve = await resolveTargets(this.#cluster, items.map(targetOf), options);
    const requests = new Map<number | string, { target: RequestTarget; items: Item[] }>();
    for (const item of items) {
      const target = resolve(targetOf(item));
      if ('errorCode' in target) {
        this.#onError(item, target);
        continue;
      }
      const key = target.kind === 'broker' ? target.nodeId : target.kind;
      const request = getOrCreate(requests, key, () => ({ target, items: [] }));
      request.items.push(item);
    }
    await Promise.all(Array.from(requests.values(), (one) => this.#send(one.target, one.items, options)));
    return this.#retriable;
  }

  async #send(target: RequestTarget, items: Item[], options: AdminOptions): Promise<void> {
    const { action, nameOf, send } = this.#batch;
    let responses: Map<string, ItemResponse<T>>;
    try {
      responses = new Map((await send(target, items, options)).map((response) => [response.name, response]));
    } catch (error) {
      if (!(error instanceof KafkaError) || target.kind !== 'broker') throw error;
      for (const item of items) this.#fail(item, error, { retry: error.retriable });
      return;
    }
    for (const item of items) {
      const name = nameOf(item);
      const response = responses.get(name);
      if (response === undefined) {
        const error = new KafkaError('PROTOCOL_ERROR', `${action} ${name}: it is missing from the broker's response`);
        this.#fail(item, error, { retry: false });
      } else if (response.errorCode === ErrorCode.NONE) {
        this.#outcome.results.set(name, response.result);
        this.#outcome.failures.delete(name);
      } else this.#onError(item, response);
    }
  }

  #onError(item: Item, response: ItemError): void {
    const { action, nameOf } = this.#batch;
    const error = itemError(`${action} ${nameOf(item)}`, response);
    this.#fail(item, error, { retry: isTransient(response.errorCode) });
  }

  #fail(item: Item, error: KafkaError, { retry }: { readonly retry: boolean }): void {
    this.#outcome.failures.set(this.#batch.nameOf(item), error);
    // Invalidate the cached leader, because a stale leader may have caused the failure. Coordinators need no
    // invalidation, because every attempt looks them up again.
    const target = this.#batch.targetOf(item);
    if (target.kind === 'leader') this.#cluster.invalidate(target);
    if (retry) this.#retriable.push(item);
  }
}

/** Sorts the items of a final response into results and errors. */
export function outcomeOf<T>(action: string, responses: readonly ItemResponse<T>[]): Outcome<T> {
  const outcome: Outcome<T> = { results: new Map(), failures: new Map() };
  for (const { name, result, ...error } of responses) {
    if (error.errorCode === ErrorCode.NONE) outcome.results.set(name, result);
    else outcome.failures.set(name, itemError(`${action} ${name}`, error));
  }
  return outcome;
}

/**
 * Returns the successful items' results, converted by `shape`. If any item failed, throws an `ItemsFailedError` that
 * carries those results instead.
 */
export function unwrap<T, R>({ results, failures }: Outcome<T>, shape: (results: Map<string, T>) => R): R {
  if (failures.size > 0) throw new ItemsFailedError(Object.fromEntries(failures), shape(results));
  return shape(results);
}

export const asRecord = <T>(results: Map<string, T>): Record<string, T> => Object.fromEntries(results);
export const asList = <T>(results: Map<string, T>): T[] => [...results.values()];
export const asVoid = (): void => undefined;

/**
 * Returns the timeout to send in a request. It is shorter than the client's own timeout, so that the broker responds
 * before the client stops waiting.
 */
export function brokerTimeout({ timeoutMs = 30_000 }: AdminOptions): number {
  return Math.min(30_000, Math.max(1, Math.floor(timeoutMs * 0.9)));
}

/** Rethrows the first failure of a batch, for callers that have no partial results to return. */
export function throwFirstFailure(error: unknown): never {
  throw error instanceof ItemsFailedError ? error.cause : error;
}
