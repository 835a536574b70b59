/** Request routing, retries and connection management, shared by producers, consumers and the admin client. */
import { addressText, type Backoff, type Logger, type Millis, type TopicPartition, type World } from '@tidelog/base';
import type { ConnectionSecurity, Endpoint, RequestFor, SendOptions } from '@tidelog/net';
import { ErrorCode, FindCoordinator, InitProducerId, Metadata, type Api, type ResponseOf } from '@tidelog/protocol';
import { asKafkaError, brokerError, isRetriableError, KafkaError } from '../kafka-error.ts';
import { ProblemList } from '../problem-list.ts';
import type { ClientTracing } from '../telemetry/open-telemetry.ts';
import { AnyBroker, type Bootstrap } from './any-broker.ts';
import { ConnectionPool, type ConnectionPurpose } from './connection-pool.ts';
import { defaultBackoff } from './core/backoff.ts';
import { Coordinators, type Coordinator } from './coordinators.ts';
import type { Topic } from './core/cluster-image.ts';
import { codesOf, isTransient } from './core/error-codes.ts';
import { MetadataCache, type RefreshOptions } from './metadata-cache.ts';
import { OverdueRequests } from './overdue-requests.ts';
import { sendObserved, type RequestListener } from './request-event.ts';
import { RetryDeadline, untilAborted, withdrawingUnsent, within } from './retry-deadline.ts';
import { describeTarget, type RequestTarget } from './target.ts';

/** Options for {@link Cluster}. Applications set them through `KafkaOptions`. */
export interface ClusterOptions {
  /** The clock, timers, randomness and network that the client uses. */
  readonly world: World;
  /** The addresses used to discover the cluster (bootstrap.servers). */
  readonly bootstrap: Bootstrap;
  /** The client ID sent with every request (client.id). */
  readonly clientId: string;
  /** Receives the client's log lines. */
  readonly logger: Logger;
  /** TLS and SASL settings. Connections are plaintext if this is omitted. */
  readonly security?: ConnectionSecurity | undefined;
  /** @internal True if this client replaces one that has authenticated with the same credentials. */
  readonly hasAuthenticated?: boolean | undefined;
  /**
   * The time limit for an operation, including retries, in milliseconds (default.api.timeout.ms).
   * @defaultValue 60000
   */
  readonly timeoutMs?: Millis | undefined;
  /**
   * How long a request waits on a connection that transfers nothing, in milliseconds (request.timeout.ms).
   * @defaultValue 30000
   */
  readonly requestTimeoutMs?: Millis | undefined;
  /**
   * The time limit for establishing a connection, in milliseconds (socket.connection.setup.timeout.ms).
   * @defaultValue 10000
   */
  readonly connectTimeoutMs?: Millis | undefined;
  /**
   * How long an unused connection stays open, in milliseconds (connections.max.idle.ms). Keep it below the idle timeout
   * of any load balancer or firewall in front of the brokers.
   * @defaultValue 540000
   */
  readonly idleTimeoutMs?: Millis | undefined;
  /**
   * The delay before the first retry, in milliseconds (retry.backoff.ms). It doubles after each failure.
   * @defaultValue 100
   */
  readonly retryBackoffMs?: Millis | undefined;
  /**
   * The maximum delay between retries, in milliseconds, before 20% jitter (retry.backoff.max.ms).
   * @defaultValue 1000
   */
  readonly retryBackoffMaxMs?: Millis | undefined;
  /** Notified when each request is sent and when it completes. */
  readonly requestListener?: RequestListener | undefined;
  /** Creates OpenTelemetry spans. */
  readonly tracing?: ClientTracing | undefined;
  /** Counts the events that no request shows. */
  readonly metrics?: { onDeadLetter(group: string | undefined, topic: string): void } | undefined;
  /**
   * The interval between periodic metadata refreshes, in milliseconds (metadata.max.age.ms).
   * @defaultValue 300000
   */
  readonly metadataMaxAgeMs?: Millis | undefined;
}

/** Options for {@link Cluster.requestOnce}. */
export interface RequestOnceOptions {
  /**
   * Selects the connection. The client keeps one connection per broker and purpose.
   * @defaultValue `'general'`
   */
  readonly purpose?: ConnectionPurpose | undefined;
  /**
   * How long one attempt waits on a connection that transfers nothing, in milliseconds. Include any time that the
   * broker may delay the response, such as `maxWaitMs` in a Fetch request.
   * @defaultValue The client's `requestTimeoutMs`.
   */
  readonly requestTimeoutMs?: Millis | undefined;
  /**
   * The time limit for one attempt even if it makes progress, in milliseconds.
   * @defaultValue No limit, or `requestTimeoutMs` if the client must look up the broker first.
   */
  readonly totalTimeoutMs?: Millis | undefined;
  /** Called when a part of the response, or of an earlier one on the same connection, has arrived. */
  readonly onProgress?: (() => void) | undefined;
  /** Called when the broker has accepted bytes that were waiting for space in the request's socket. */
  readonly onUploadProgress?: (() => void) | undefined;
  /** The highest API version to use. By default the client uses the highest that both sides support. */
  readonly maxVersion?: number | undefined;
  /** Stops waiting and rejects with the signal's reason. The broker may still process a request that was sent. */
  readonly signal?: AbortSignal | undefined;
  /**
   * For a request to `routeTo.broker`, returns the partitions that the broker was chosen for. If the response is
   * overdue and one of them has moved to another broker, the request fails with `NETWORK_EXCEPTION`. The client does
   * the same for every request to a leader or a coordinator.
   */
  readonly routedPartitions?: (() => readonly RoutedPartition[]) | undefined;
  /**
   * The time for which a healthy broker may delay the response, in milliseconds. The response is overdue 1.5 seconds
   * after that.
   * @defaultValue 0
   */
  readonly waitMs?: Millis | undefined;
}

interface RoutedPartition extends TopicPartition {
  /** True if any in-sync replica can serve the request (KIP-392). */
  readonly isFollowerRead?: boolean;
}

/** Options for {@link Cluster.request}. */
export interface RequestOptions extends Omit<RequestOnceOptions, 'totalTimeoutMs'> {
  /**
   * The time limit for all attempts together, in milliseconds.
   * @defaultValue The client's `timeoutMs`.
   */
  readonly timeoutMs?: Millis | undefined;
  /**
   * Returns true if an error code in the response should trigger a retry. By default the client retries transient
   * errors such as `NOT_LEADER_OR_FOLLOWER` and `COORDINATOR_LOAD_IN_PROGRESS`.
   */
  readonly retryOn?: ((errorCode: number) => boolean) | undefined;
  /** Called before each retry. The failed attempt may still have taken effect on the broker. */
  readonly onRetry?: ((failure: unknown) => void) | undefined;
  /** `false` makes a single attempt and reports its error instead of `TIMED_OUT`. */
  readonly retry?: boolean | undefined;
}

interface ConnectOptions extends Pick<RequestOptions, 'timeoutMs' | 'signal' | 'retry'> {
  /** Topics whose metadata the same request also refreshes. */
  readonly topics?: readonly string[] | 'all' | undefined;
}

/** Options for {@link Cluster.topicMetadata}. */
export interface TopicMetadataOptions {
  /**
   * The time limit, including retries, in milliseconds.
   * @defaultValue The client's `timeoutMs`.
   */
  readonly timeoutMs?: Millis | undefined;
  /** Stops waiting and rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Lets the broker create a missing topic if auto.create.topics.enable is set.
   * @defaultValue false
   */
  readonly create?: boolean | undefined;
}

const defaults = { timeoutMs: 60_000, requestTimeoutMs: 30_000, metadataMaxAgeMs: 300_000 };
/**
 * A topic is reported as missing only after `unknownTopicMs` have passed and `unknownTopicResponses` Metadata responses
 * have omitted it. The wait is needed because a new topic takes a moment to reach all brokers. Responses are counted
 * too, because few may arrive in that time if the machine is busy or the broker is auto-creating the topic (2 s per
 * response).
 */
const unknownTopicMs: Millis = 5000;
const unknownTopicResponses = 8;
/** Matches the APIs that any broker can serve, and that are safe to repeat because they only read. */
const readOnlyApis = /^(Describe.*|List.*|Metadata|FindCoordinator)$/;

/**
 * The low-level client, available as `kafka.cluster`. It routes a request to the right broker, manages connections,
 * negotiates the API version and retries. Most applications use `Producer`, `Consumer` and `Admin` instead.
 *
 * Error codes inside a response are returned, not thrown. Convert them with `throwIfError` or `brokerError`.
 *
 * @example
 * ```ts
 * const request = { groups: [{ groupId: 'billing', topics: null }] };
 * const response = await kafka.cluster.request(routeTo.groupCoordinator('billing'), OffsetFetch, request);
 * ```
 */
export class Cluster implements AsyncDisposable {
  /** The clock, timers, randomness and network that the client uses. */
  readonly world: World;
  /** The client's logger. */
  readonly logger: Logger;
  /** The cached cluster metadata: brokers, topics and partition leaders. */
  readonly metadata: MetadataCache;
  /** How long a request waits on a connection that transfers nothing, in milliseconds (request.timeout.ms). */
  readonly requestTimeoutMs: Millis;
  /** The configured retry.backoff.ms, or undefined if the application has not set it. */
  readonly retryBackoffMs: Millis | undefined;
  /** The delays between retries (retry.backoff.ms and retry.backoff.max.ms). */
  readonly backoff: Backoff;
  /** Creates OpenTelemetry spans. Undefined without the `tracing` option. */
  readonly tracing: ClientTracing | undefined;
  /** @internal The problems of the connections and of all writes. Any consumer or worker can be waiting for them. */
  readonly problems: ProblemList;
  readonly #options: ClusterOptions;
  readonly #connections: ConnectionPool;
  readonly #any: AnyBroker;
  readonly #coordinators: Coordinators;
  readonly #overdue: OverdueRequests;
  #closingSince: Millis | undefined;
  #exclusivePurposes = 0;

  /** Creates a client without opening a connection. */
  constructor(options: ClusterOptions) {
    const { world, logger, clientId, security = {}, bootstrap } = options;
    this.world = world;
    this.logger = logger;
    this.tracing = options.tracing;
    this.#options = options;
    this.requestTimeoutMs = options.requestTimeoutMs ?? defaults.requestTimeoutMs;
    this.retryBackoffMs = options.retryBackoffMs;
    const { retryBackoffMs: baseMs = defaultBackoff.baseMs, retryBackoffMaxMs: maxMs = defaultBackoff.maxMs } = options;
    this.backoff = { baseMs, maxMs };
    const times = { requestTimeoutMs: this.requestTimeoutMs, connectTimeoutMs: options.connectTimeoutMs ?? 10_000 };
    // If a connection reaches a different broker than the metadata lists at that address, drop all broker addresses and
    // bootstrap again.
    const expected = {
      at: (host: string, port: number) => this.metadata.image.identityAt(host, port),
      onMismatch: () => this.metadata.image.clearBrokers(),
    };
    const { idleTimeoutMs: maxIdleMs = 540_000 } = options;
    const poolOptions = { world, logger, clientId, security, expected, maxIdleMs, ...times };
    this.#connections = new ConnectionPool(poolOptions, options.hasAuthenticated);
    this.problems = new ProblemList(options);
    this.problems.set('connections', () => this.#connections.problems);
    this.metadata = new MetadataCache({
      world,
      maxAgeMs: options.metadataMaxAgeMs ?? defaults.metadataMaxAgeMs,
      send: (request) =>
        this.#sendToAny(Metadata, request).catch((error) => Promise.reject(asKafkaError(error, this.#connections))),
      onEviction: () => this.#coordinators.evictUnused(),
    });
    this.#any = new AnyBroker({ world, logger, bootstrap, known: () => this.metadata.image.brokers.values() });
    this.#coordinators = new Coordinators((request) => this.#sendToAny(FindCoordinator, request));
    this.#overdue = new OverdueRequests(world);
  }

  /**
   * Sends a request once, without retries. `request` is the body, or a function that builds it for the negotiated
   * version. Call {@link invalidate} after a failure so that the next attempt looks up the broker again. With
   * `routeTo.anyBroker`, a read moves on to one other broker if the first one disconnects.
   *
   * @throws {KafkaError} `REQUEST_TIMED_OUT`, `NETWORK_EXCEPTION`, `UNSUPPORTED_VERSION`, `SASL_AUTHENTICATION_FAILED`,
   *   `PROTOCOL_ERROR` or `CLOSED`; `LEADER_NOT_AVAILABLE`, `BROKER_NOT_AVAILABLE` or the lookup's error code if the
   *   target cannot be resolved.
   */
  async requestOnce<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    options: RequestOnceOptions = {},
  ): Promise<ResponseOf<A>> {
    options.signal?.throwIfAborted();
    try {
      return await withdrawingUnsent(request, (body) => {
        return untilAborted(this.#send(target, api, body, options), options.signal);
      });
    } catch (error) {
      throw this.#toKafkaError(error);
    }
  }

  /** Sends a request that has no response (Produce with acks=0). Resolves once it is written to the socket. */
  async sendOneWay<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    options: RequestOnceOptions = {},
  ): Promise<void> {
    try {
      const endpoint = this.#known(target) ?? (await this.#find(target));
      const sent = this.#connections.to(endpoint, options.purpose ?? 'general').post(api, request, options);
      await this.#watch(sent, target, endpoint, options);
    } catch (error) {
      throw this.#toKafkaError(error);
    }
  }

  /**
   * Sends a request and retries with exponential backoff after network errors and transient error codes. If the timeout
   * expires while the broker still returns a transient code, this resolves with that last response.
   *
   * @throws {KafkaError} `TIMED_OUT` if the last attempt before the timeout got no response, or any non-retriable error
   *   of {@link requestOnce}.
   */
  async request<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    options: RequestOptions = {},
  ): Promise<ResponseOf<A>> {
    const { retryOn = isTransient } = options;
    const deadline = this.retryDeadline(options);
    for (;;) {
      const attempt = { ...options, totalTimeoutMs: deadline.remainingMs };
      let response: ResponseOf<A> | undefined;
      try {
        response = await this.requestOnce(target, api, request, attempt);
        const code = codesOf(response).find(retryOn);
        if (code === undefined) return response;
        deadline.recordFailure(brokerError(api.name, code));
        this.invalidate(target);
      } catch (error) {
        if (!isRetriableError(error)) throw error;
        deadline.recordFailure(error);
        this.invalidate(target);
      }
      if (await deadline.backOff()) {
        options.onRetry?.(deadline.lastFailure);
        continue;
      }
      if (response !== undefined) return response;
      throw deadline.timedOut(`${api.name} to ${describeTarget(target)}`);
    }
  }

  /**
   * Fetches the broker list, retrying until a broker responds. Optional: other calls connect on demand.
   *
   * @throws {KafkaError} `TIMED_OUT` if no broker responds in time, `SASL_AUTHENTICATION_FAILED`, or `CLOSED`.
   */
  async connect({ topics = [], ...options }: ConnectOptions = {}): Promise<void> {
    const deadline = this.retryDeadline(options);
    for (;;) {
      try {
        return await deadline.until(topics === 'all' ? this.metadata.refreshAll() : this.metadata.refresh(topics));
      } catch (error) {
        deadline.signal?.throwIfAborted();
        const failure = this.#toKafkaError(error);
        if (!isRetriableError(failure)) throw failure;
        deadline.recordFailure(failure);
        if (!(await deadline.backOff())) throw deadline.timedOut('Fetching cluster metadata');
      }
    }
  }

  /**
   * Returns a topic's metadata from the cache, or fetches it. An unknown topic is retried for at least 5 seconds, or
   * until the timeout, because it may just have been created.
   *
   * @throws {KafkaError} `UNKNOWN_TOPIC_OR_PARTITION`, `INVALID_TOPIC_EXCEPTION`, `TOPIC_AUTHORIZATION_FAILED` or
   *   `TIMED_OUT`.
   */
  async topicMetadata(name: string, { create = false, ...options }: TopicMetadataOptions = {}): Promise<Topic> {
    const known = this.metadata.topic(name);
    if (known !== undefined) return known;
    const deadline = this.retryDeadline(options);
    const unknownFor = this.retryDeadline({ timeoutMs: Math.min(deadline.remainingMs, unknownTopicMs) });
    for (let responses = 1; ; responses++) {
      const failure = await this.#fetchTopic(name, create, deadline);
      const found = this.metadata.topic(name);
      if (found !== undefined) return found;
      if (!isRetriableError(failure)) throw failure;
      const isUnknown = failure instanceof KafkaError && failure.code === 'UNKNOWN_TOPIC_OR_PARTITION';
      if (isUnknown && unknownFor.remainingMs === 0 && responses >= unknownTopicResponses) throw failure;
      deadline.recordFailure(failure);
      this.#any.onRouteFailed();
      if (!(await deadline.backOff()))
        throw isUnknown ? failure : deadline.timedOut(`Fetching metadata for topic ${name}`);
    }
  }

  /**
   * Fetches the metadata of topics whose leader is unknown or has failed a request. If the calls continue, the client
   * queries other brokers in rotation, because one broker's metadata can be stale.
   */
  refreshLeaders(topics: Iterable<string>, options?: RefreshOptions): Promise<void> {
    this.#any.onRouteFailed();
    return this.metadata.refresh(topics, options);
  }

  /**
   * Returns a group's coordinator from the cache, or looks it up once.
   *
   * @throws {KafkaError} `COORDINATOR_NOT_AVAILABLE` (retriable) or `GROUP_AUTHORIZATION_FAILED`.
   */
  async findCoordinator(groupId: string): Promise<Coordinator> {
    try {
      return await this.#coordinators.of('group', groupId);
    } catch (error) {
      throw this.#toKafkaError(error);
    }
  }

  /** Creates a deadline with the client's timeout and backoff settings, for use in a custom retry loop. */
  retryDeadline({
    timeoutMs,
    signal,
    retry,
  }: Pick<RequestOptions, 'timeoutMs' | 'signal' | 'retry'> = {}): RetryDeadline {
    const totalMs = timeoutMs ?? this.#options.timeoutMs ?? defaults.timeoutMs;
    return new RetryDeadline({ world: this.world, timeoutMs: totalMs, signal, retry, backoff: this.backoff });
  }

  /** @internal Returns a purpose that no other caller has. Pass it to {@link closeConnections} after its last use. */
  exclusivePurpose(name: string): ConnectionPurpose {
    return `${name} #${++this.#exclusivePurposes}`;
  }

  /** Closes the connections of one purpose and fails their in-flight requests. The next request reconnects. */
  closeConnections(purpose: ConnectionPurpose): void {
    this.#connections.closePurpose(purpose);
  }

  /** Counts a dead letter in the client's metrics, because no request shows it. */
  onDeadLetter(group: string | undefined, topic: string): void {
    this.#options.metrics?.onDeadLetter(group, topic);
  }

  /** When the shutdown of the whole client began. Its parts close in sequence, but share their time limit. */
  get closingSince(): Millis | undefined {
    return this.#closingSince;
  }

  /** Sets and returns {@link closingSince}. Requests continue until {@link close}. */
  beginClose(): Millis {
    return (this.#closingSince ??= this.world.clock.monotonic());
  }

  /** True after {@link close} was called. */
  get isClosed(): boolean {
    return this.#connections.isClosed;
  }

  /** Closes all connections. Pending and later requests reject with `CLOSED`. */
  close(): void {
    this.metadata.close();
    this.#overdue.close();
    this.#connections.close();
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  #send<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    options: RequestOnceOptions,
  ): Promise<ResponseOf<A>> {
    const { purpose = 'general', requestTimeoutMs = this.requestTimeoutMs } = options;
    const sendTo = (endpoint: Endpoint): Promise<ResponseOf<A>> => {
      const response = this.#exchange(endpoint, api, request, { ...options, purpose, timeoutMs: requestTimeoutMs });
      return this.#watch(response, target, endpoint, options);
    };
    const known = this.#known(target);
    if (known !== undefined) return sendTo(known);
    const found = target.kind === 'any' ? this.#sendWithFailover(api, sendTo) : this.#find(target).then(sendTo);
    return within(this.world, options.totalTimeoutMs ?? requestTimeoutMs, found);
  }

  /** Sends a request to any broker. If that broker disconnects during a read, one other broker gets the request. */
  #sendWithFailover<T>(api: Api, sendTo: (endpoint: Endpoint) => Promise<T>): Promise<T> {
    // Requesting a producer ID from two brokers only wastes an ID.
    if (!readOnlyApis.test(api.name)) return this.#any.send(sendTo, { hedged: api.key === InitProducerId.key });
    return this.#any.read(sendTo, () => this.metadata.refresh([]));
  }

  /** Closes the request's connection if its response is overdue and another broker has taken over. */
  #watch<T>(response: Promise<T>, target: RequestTarget, endpoint: Endpoint, options: RequestOnceOptions): Promise<T> {
    const {
      purpose = 'general',
      waitMs = 0,
      routedPartitions = target.kind === 'leader' ? () => [target] : undefined,
    } = options;
    if (routedPartitions === undefined && target.kind !== 'coordinator') return response;
    const hasMoved = (): Promise<boolean> => this.#hasMoved(target, endpoint, routedPartitions?.() ?? []);
    const abort = (): void => {
      const broker = addressText(endpoint);
      this.logger.info({ broker, purpose }, 'a broker is not responding, and another has taken over; disconnecting');
      this.#connections.drop(endpoint, purpose, 'because the broker is not responding and another has taken over');
    };
    this.#overdue.watch(response, { waitMs, hasMoved, abort });
    return response;
  }

  /** Queries another broker. Returns true if the target or one of the partitions is no longer at `endpoint`. */
  async #hasMoved(target: RequestTarget, endpoint: Endpoint, partitions: readonly RoutedPartition[]): Promise<boolean> {
    const { image } = this.metadata;
    const isElsewhere = (broker: Endpoint | undefined): boolean =>
      broker !== undefined && addressText(broker) !== addressText(endpoint);
    if (![...image.brokers.values()].some(isElsewhere)) return false;
    this.#any.onRouteFailed();
    this.#any.avoid(endpoint);
    if (target.kind === 'coordinator') return isElsewhere(await this.#coordinators.refresh(target.type, target.key));
    await this.metadata.refresh(partitions.map(({ topic }) => topic));
    return partitions.some(({ topic, partition, isFollowerRead = false }) => {
      if (!isElsewhere(image.leaderOf(topic, partition))) return false;
      const inSync = image.topics.get(topic)?.partitions[partition]?.inSyncReplicas ?? [];
      return !isFollowerRead || target.kind !== 'broker' || !inSync.includes(target.nodeId);
    });
  }

  async #find(target: RequestTarget): Promise<Endpoint> {
    if (target.kind === 'coordinator') return await this.#coordinators.of(target.type, target.key);
    await this.metadata.refresh(target.kind === 'leader' ? [target.topic] : []);
    const found = this.#known(target);
    if (found !== undefined) return found;
    if (target.kind === 'broker') {
      const text = `Broker ${target.nodeId} is not in the cluster metadata: it does not exist or is offline`;
      throw new KafkaError('BROKER_NOT_AVAILABLE', text, { retriable: true });
    }
    const code = target.kind === 'leader' ? this.metadata.image.errorOf(target.topic) : undefined;
    throw brokerError(`Cannot find ${describeTarget(target)}`, code ?? ErrorCode.LEADER_NOT_AVAILABLE);
  }

  /** Returns the target's address from the cache, or undefined if it is unknown or stale. */
  #known(target: RequestTarget): Endpoint | undefined {
    const { metadata } = this;
    const { image } = metadata;
    switch (target.kind) {
      case 'leader':
        return metadata.isStale(target.topic) ? undefined : image.leaderOf(target.topic, target.partition);
      case 'broker':
        return image.brokers.get(target.nodeId);
      case 'controller':
        return metadata.isStale() ? undefined : image.brokers.get(image.controllerId);
      case 'coordinator':
        return this.#coordinators.known(target.type, target.key);
      default:
        return undefined;
    }
  }

  /** Marks the cached route to a target as stale, so that the next request looks up the broker again. */
  invalidate(target: RequestTarget): void {
    this.#any.onRouteFailed();
    if (target.kind === 'coordinator') this.#coordinators.invalidate(target.type, target.key);
    else if (target.kind === 'leader') this.metadata.invalidate(target.topic);
    else if (target.kind === 'controller') this.metadata.invalidate();
    // Refresh the broker list in the background and keep using the cached address meanwhile. Broker addresses rarely
    // change, and waiting for the refresh could reorder requests.
    else if (target.kind === 'broker') this.metadata.refresh([]).catch(() => undefined);
  }

  /** Fetches a topic's metadata once. Returns the error to report if the topic is still unknown afterwards. */
  async #fetchTopic(name: string, create: boolean, deadline: RetryDeadline): Promise<unknown> {
    try {
      await deadline.until(within(this.world, deadline.remainingMs, this.metadata.refresh([name], { create })));
      const code = this.metadata.image.errorOf(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return brokerError(`Cannot find topic ${name}`, code);
    } catch (error) {
      deadline.signal?.throwIfAborted();
      return this.#toKafkaError(error);
    }
  }

  #sendToAny<A extends Api>(api: A, request: RequestFor<A>): Promise<ResponseOf<A>> {
    return this.#any.send((endpoint) => this.#exchange(endpoint, api, request, { purpose: 'general' }), {
      hedged: true,
    });
  }

  #exchange<A extends Api>(
    endpoint: Endpoint,
    api: A,
    request: RequestFor<A>,
    options: SendOptions & { readonly purpose: ConnectionPurpose },
  ): Promise<ResponseOf<A>> {
    const { purpose } = options;
    const { requestListener, world } = this.#options;
    const send = (body: RequestFor<A>): Promise<ResponseOf<A>> => {
      return this.#connections.to(endpoint, purpose).send(api, body, options);
    };
    if (requestListener === undefined) return send(request);
    const isCanceled = (): boolean => !this.#connections.has(purpose);
    return sendObserved({ world, requestListener, api, endpoint, request, isCanceled }, send);
  }

  #toKafkaError(error: unknown): unknown {
    if (this.isClosed) return new KafkaError('CLOSED', 'The client is closed', { cause: error });
    return asKafkaError(error, this.#connections);
  }
}
