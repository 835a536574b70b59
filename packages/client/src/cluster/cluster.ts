/**
 * The cluster as producers, consumers and the admin client see it: say what you want to ask and whom it concerns, and
 * it finds the broker, connects, speaks the highest common version, and asks again where that helps.
 *
 *   send  one attempt. Rejects with a KafkaError.
 *   ask   attempts until there is an answer that is worth having, with backoff and jitter, until the time is up.
 *
 * Error codes inside a response are the caller's: `check` or `rejected` make a KafkaError of them. `ask` looks at them
 * only to see whether to ask again, so after it a code is final, or the time was up.
 */
import type { Logger, Millis, World } from '@tidelog/core';
import type { ConnectionSecurity, Endpoint, RequestFor } from '@tidelog/net';
import { ErrorCode, FindCoordinator, Metadata, type Api, type ResponseOf } from '@tidelog/protocol';
import { asKafkaError, isRetriableError, KafkaError, brokerError } from '../kafka-error.ts';
import { AnyBroker } from './any-broker.ts';
import { Coordinators, type Coordinator } from './coordinators.ts';
import type { Topic } from './core/cluster-image.ts';
import { codesOf, isTransient } from './core/error-codes.ts';
import { Links, type ConnectionPurpose } from './links.ts';
import { MetadataCache } from './metadata-cache.ts';
import { watched, type RequestListener } from './request-event.ts';
import { RetryDeadline, untilAborted, within } from './retry-deadline.ts';
import { describeTarget, type RequestTarget } from './target.ts';

export interface ClusterOptions {
  readonly world: World;
  readonly bootstrap: readonly Endpoint[];
  readonly clientId: string;
  readonly logger: Logger;
  /** Plaintext when left out. */
  readonly security?: ConnectionSecurity | undefined;
  /** default.api.timeout.ms: the whole of an operation, retries included; default 60 s. */
  readonly timeoutMs?: Millis | undefined;
  /** request.timeout.ms: one attempt; default 30 s. */
  readonly requestTimeoutMs?: Millis | undefined;
  /** socket.connection.setup.timeout.ms; default 10 s. */
  readonly connectTimeoutMs?: Millis | undefined;
  /** retry.backoff.ms and retry.backoff.max.ms; default 100 and 1,000. */
  readonly retryBackoffMs?: Millis | undefined;
  readonly retryBackoffMaxMs?: Millis | undefined;
  readonly requestListener?: RequestListener | undefined;
  /** metadata.max.age.ms; default 5 minutes. */
  readonly metadataMaxAgeMs?: Millis | undefined;
}

export interface RequestOnceOptions {
  /** Which connection; default `general`. */
  readonly purpose?: ConnectionPurpose | undefined;
  /** One attempt; default request.timeout.ms. Add what the broker is asked to wait. */
  readonly requestTimeoutMs?: Millis | undefined;
  /** No higher version of the API than this. */
  readonly maxVersion?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface RequestOptions extends RequestOnceOptions {
  /** All attempts; default default.api.timeout.ms. */
  readonly timeoutMs?: Millis | undefined;
  /** Which codes in an answer mean "ask again"; by default those that pass by themselves (see `isPassing`). */
  readonly retryOn?: ((errorCode: number) => boolean) | undefined;
  /** An attempt has failed, which may have had its effect all the same, and another one follows. */
  readonly onRetry?: (() => void) | undefined;
  /** `false` makes a single attempt and reports its error instead of `TIMED_OUT`. */
  readonly retry?: boolean | undefined;
}

interface ConnectOptions extends Pick<RequestOptions, 'timeoutMs' | 'signal' | 'retry'> {
  /** Topics whose metadata the same request also refreshes. */
  readonly topics?: readonly string[] | undefined;
}

export interface TopicMetadataOptions {
  readonly timeoutMs?: Millis | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Lets the broker create it, where auto.create.topics.enable allows that. */
  readonly create?: boolean | undefined;
}

const defaults = { timeoutMs: 60_000, requestTimeoutMs: 30_000, metadataMaxAgeMs: 300_000 };
/**
 * A topic that was just made is unknown to some brokers for a moment; one that stays unknown does not exist. On a busy
 * machine time alone says little, so answers are counted too: a broker that makes the topic takes 2 s for each.
 */
const unknownTopicMs: Millis = 5000;
const unknownTopicAnswers = 8;

export class Cluster implements AsyncDisposable {
  readonly world: World;
  readonly logger: Logger;
  readonly metadata: MetadataCache;
  /** What one attempt may take, unless its options say otherwise. */
  readonly requestTimeoutMs: Millis;
  readonly #options: ClusterOptions;
  readonly #links: Links;
  readonly #any: AnyBroker;
  readonly #coordinators: Coordinators;

  constructor(options: ClusterOptions) {
    const { world, logger, clientId, security = {}, bootstrap } = options;
    this.world = world;
    this.logger = logger;
    this.#options = options;
    this.requestTimeoutMs = options.requestTimeoutMs ?? defaults.requestTimeoutMs;
    const times = { requestTimeoutMs: this.requestTimeoutMs, connectTimeoutMs: options.connectTimeoutMs ?? 10_000 };
    // Their addresses may be others' by now: then they are asked for again, from where the client was started with.
    const expected = {
      at: (host: string, port: number) => this.metadata.image.identityAt(host, port),
      onMismatch: () => this.metadata.image.clearBrokers(),
    };
    this.#links = new Links({ world, logger, clientId, security, expected, ...times });
    this.metadata = new MetadataCache({
      world,
      maxAgeMs: options.metadataMaxAgeMs ?? defaults.metadataMaxAgeMs,
      ask: (request) => this.#askAny(Metadata, request),
    });
    this.#any = new AnyBroker({ world, logger, bootstrap, known: () => this.metadata.image.brokers.values() });
    this.#coordinators = new Coordinators((request) => this.#askAny(FindCoordinator, request));
  }

  /** One attempt. */
  async requestOnce<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    options: RequestOnceOptions = {},
  ): Promise<ResponseOf<A>> {
    options.signal?.throwIfAborted();
    try {
      return await untilAborted(this.#send(target, api, request, options), options.signal);
    } catch (error) {
      throw this.#explain(error);
    }
  }

  /** For a request that is never answered (Produce with acks=0): resolves when it was handed to the socket. */
  async sendOneWay<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    { purpose = 'general' }: RequestOnceOptions = {},
  ): Promise<void> {
    try {
      const endpoint = this.#known(target) ?? (await this.#find(target));
      await this.#links.to(endpoint, purpose).post(api, request);
    } catch (error) {
      throw this.#explain(error);
    }
  }

  /** Attempts until an answer is worth having. Rejects with TIMED_OUT when there was none in time. */
  async request<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    options: RequestOptions = {},
  ): Promise<ResponseOf<A>> {
    const { retryOn = isTransient, requestTimeoutMs = this.requestTimeoutMs } = options;
    const patience = this.retryDeadline(options);
    for (;;) {
      const attempt = { ...options, requestTimeoutMs: Math.min(requestTimeoutMs, patience.remainingMs) };
      let answer: ResponseOf<A> | undefined;
      try {
        answer = await this.requestOnce(target, api, request, attempt);
        const code = codesOf(answer).find(retryOn);
        if (code === undefined) return answer;
        patience.recordFailure(brokerError(api.name, code));
        this.invalidate(target);
      } catch (error) {
        if (!isRetriableError(error)) throw error;
        patience.recordFailure(error);
        this.invalidate(target);
      }
      if (await patience.backOff()) {
        options.onRetry?.();
        continue;
      }
      if (answer !== undefined) return answer;
      throw patience.timedOut(`${api.name} to ${describeTarget(target)}`);
    }
  }

  /** Asks who the brokers are, until one of them says so. */
  async connect({ topics = [], ...options }: ConnectOptions = {}): Promise<void> {
    const patience = this.retryDeadline(options);
    for (;;) {
      try {
        return await patience.until(this.metadata.refresh(topics));
      } catch (error) {
        patience.signal?.throwIfAborted();
        const failure = this.#explain(error);
        if (!isRetriableError(failure)) throw failure;
        patience.recordFailure(failure);
        if (!(await patience.backOff())) throw patience.timedOut('Asking for the brokers');
      }
    }
  }

  /** A topic with all its partitions, asked for if need be. Rejects with a KafkaError when there is none. */
  async topicMetadata(name: string, { create = false, ...options }: TopicMetadataOptions = {}): Promise<Topic> {
    const known = this.metadata.topic(name);
    if (known !== undefined) return known;
    const patience = this.retryDeadline(options);
    const unknownFor = this.retryDeadline({ timeoutMs: Math.min(patience.remainingMs, unknownTopicMs) });
    for (let answers = 1; ; answers++) {
      const failure = await this.#lookFor(name, create, patience);
      const found = this.metadata.topic(name);
      if (found !== undefined) return found;
      if (!isRetriableError(failure)) throw failure;
      const isUnknown = failure instanceof KafkaError && failure.code === 'UNKNOWN_TOPIC_OR_PARTITION';
      if (isUnknown && unknownFor.remainingMs === 0 && answers >= unknownTopicAnswers) throw failure;
      patience.recordFailure(failure);
      if (!(await patience.backOff())) throw isUnknown ? failure : patience.timedOut(`Looking for topic ${name}`);
    }
  }

  /** The broker that coordinates a group, as far as it is known now. Rejects with a KafkaError while there is none. */
  async findCoordinator(groupId: string): Promise<Coordinator> {
    try {
      return await this.#coordinators.of('group', groupId);
    } catch (error) {
      throw this.#explain(error);
    }
  }

  /** A time and a signal for an operation of the caller's own. */
  retryDeadline({
    timeoutMs,
    signal,
    retry,
  }: Pick<RequestOptions, 'timeoutMs' | 'signal' | 'retry'> = {}): RetryDeadline {
    const { world, retryBackoffMs: baseMs = 100, retryBackoffMaxMs: maxMs = 1000 } = this.#options;
    const wholeMs = timeoutMs ?? this.#options.timeoutMs ?? defaults.timeoutMs;
    return new RetryDeadline({ world, timeoutMs: wholeMs, signal, retry, backoff: { baseMs, maxMs } });
  }

  /** Ends the connections that only one user has, or on which a broker holds back an answer nobody wants any more. */
  closeConnections(purpose: ConnectionPurpose): void {
    this.#links.hangUp(purpose);
  }

  get isClosed(): boolean {
    return this.#links.isClosed;
  }

  /** Ends all connections; what waits is rejected. */
  close(): void {
    this.metadata.close();
    this.#links.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  #send<A extends Api>(
    target: RequestTarget,
    api: A,
    request: RequestFor<A>,
    { purpose = 'general', maxVersion, requestTimeoutMs = this.requestTimeoutMs }: RequestOnceOptions,
  ): Promise<ResponseOf<A>> {
    const options = { purpose, timeoutMs: requestTimeoutMs, maxVersion };
    const sendTo = (endpoint: Endpoint): Promise<ResponseOf<A>> => this.#exchange(endpoint, api, request, options);
    const known = this.#known(target);
    if (known !== undefined) return sendTo(known);
    const found = target.kind === 'any' ? this.#any.ask(sendTo, { hedged: false }) : this.#find(target).then(sendTo);
    return within(this.world, requestTimeoutMs, found);
  }

  async #find(target: RequestTarget): Promise<Endpoint> {
    if (target.kind === 'coordinator') return await this.#coordinators.of(target.type, target.key);
    await this.metadata.refresh(target.kind === 'leader' ? [target.topic] : []);
    const found = this.#known(target);
    if (found !== undefined) return found;
    if (target.kind === 'broker') {
      const text = `There is no broker ${target.nodeId}, or it does not serve now`;
      throw new KafkaError('BROKER_NOT_AVAILABLE', text, { retriable: true });
    }
    const code = target.kind === 'leader' ? this.metadata.image.errorOf(target.topic) : undefined;
    throw brokerError(`Cannot find ${describeTarget(target)}`, code ?? ErrorCode.LEADER_NOT_AVAILABLE);
  }

  /** What needs no asking. */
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

  /** After a failure: what led there may be wrong by now, and is asked for anew the next time. */
  invalidate(target: RequestTarget): void {
    if (target.kind === 'coordinator') this.#coordinators.forget(target.type, target.key);
    else if (target.kind === 'leader') this.metadata.invalidate(target.topic);
    else if (target.kind === 'controller') this.metadata.invalidate();
    // Brokers seldom move; requests to one stay in order, as its address is used while it is asked for.
    else if (target.kind === 'broker') this.metadata.refresh([]).catch(() => undefined);
  }

  /** Asks for a topic once. What comes back says why it is not there, if it is not. */
  async #lookFor(name: string, create: boolean, patience: RetryDeadline): Promise<unknown> {
    try {
      await patience.until(within(this.world, patience.remainingMs, this.metadata.refresh([name], { create })));
      const code = this.metadata.image.errorOf(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return brokerError(`No topic ${name}`, code);
    } catch (error) {
      patience.signal?.throwIfAborted();
      return this.#explain(error);
    }
  }

  #askAny<A extends Api>(api: A, request: RequestFor<A>): Promise<ResponseOf<A>> {
    return this.#any.ask((endpoint) => this.#exchange(endpoint, api, request, { purpose: 'general' }), {
      hedged: true,
    });
  }

  #exchange<A extends Api>(
    endpoint: Endpoint,
    api: A,
    request: RequestFor<A>,
    options: {
      readonly purpose: ConnectionPurpose;
      readonly timeoutMs?: Millis;
      readonly maxVersion?: number | undefined;
    },
  ): Promise<ResponseOf<A>> {
    const { purpose } = options;
    const { requestListener, world } = this.#options;
    const send = (body: RequestFor<A>): Promise<ResponseOf<A>> => {
      return this.#links.to(endpoint, purpose).send(api, body, options);
    };
    if (requestListener === undefined) return send(request);
    const isCanceled = (): boolean => !this.#links.has(purpose);
    return watched({ world, requestListener, api, endpoint, request, isCanceled }, send);
  }

  #explain(error: unknown): unknown {
    if (this.isClosed) return new KafkaError('CLOSED', 'The client was closed', { cause: error });
    return asKafkaError(error);
  }
}
