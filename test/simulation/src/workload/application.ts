/**
 * A simulated application process that uses `@tidelog/client`. It can be paused, resumed and killed. Its host can also
 * fail with it.
 */
import {
  hasCode,
  isRetriableError,
  Kafka,
  type Assignment,
  type Consumer,
  type ConsumerOptions,
  type RequestEvent,
  type RequestListener,
} from '@tidelog/client';
import type { Logger, Millis, SeededRandom } from '@tidelog/base';
import { requestFor } from '@tidelog/net';
import { InitProducerId, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { createOwner, type Owner } from '../scheduler.ts';
import { ledgerTopic } from '../transactions/transaction-settings.ts';
import { Violation } from '../violation.ts';
import { createSimWorld } from '../world/sim-world.ts';

export interface ApplicationOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly name: string;
  /** The host number, which is unique per process. */
  readonly number: number;
}

/** One attempt of a request, before it is sent. */
interface InterceptedRequest<A extends Api> {
  /** The request body. If it depends on the version, this is the body for the latest version. */
  readonly request: RequestInputOf<A>;
  /** The broker's node ID, or -1 if the client has yet to look it up. */
  readonly nodeId: number;
  /** Sends the request, or a replacement. */
  readonly send: (replacement?: RequestInputOf<A>) => Promise<ResponseOf<A>>;
}

/** Client timeouts that are shorter than the defaults, so that they expire during a run. */
export const clientTimeouts = { timeoutMs: 20_000, requestTimeoutMs: 5000, metadataMaxAgeMs: 20_000 };

export class Application {
  readonly name: string;
  readonly hostName: string;
  readonly kafka: Kafka;
  readonly random: SeededRandom;
  /** The application's group consumer, if it has joined a group. */
  member: Consumer | undefined;
  /** Observes the requests of the application's client. */
  requestListener: RequestListener | undefined;
  readonly exempt: SimCluster['exempt'];
  readonly #cluster: SimCluster;
  readonly #owner: Owner;
  /** The time at which the process was killed, or Infinity while it is alive. */
  diedAt: Millis = Infinity;
  /**
   * The last time that an InitProducerId request failed after being sent. Such a request may still reach the
   * coordinator.
   */
  lostInitAt: Millis | undefined;

  constructor({ cluster, random, name, number }: ApplicationOptions) {
    this.#cluster = cluster;
    this.exempt = cluster.exempt;
    this.name = name;
    this.random = random;
    this.hostName = `a${number}`;
    this.#owner = createOwner(100 + number);
    const { scheduler, network, nodes } = cluster;
    const world = createSimWorld({
      scheduler,
      network,
      host: this.hostName,
      owner: this.#owner,
      wall: { offsetMs: 0, drift: 1, clockReadMs: 0 },
      volumes: [],
      random: random.fork(),
    });
    const brokers = nodes.map(({ hostName }) => `${hostName}:9092`);
    const onCompleted = (event: RequestEvent): void => {
      const { api, sentAt, error } = event;
      this.requestListener?.onCompleted?.(event);
      if (api === InitProducerId && sentAt !== undefined && error !== undefined) this.lostInitAt = scheduler.now;
    };
    this.kafka = new Kafka({
      ...clientTimeouts,
      requestListener: { onSent: (event) => this.requestListener?.onSent?.(event), onCompleted },
      brokers,
      clientId: name,
      world,
      logger: this.#logger(),
    });
  }

  /** The virtual time since the start of the run. */
  get now(): Millis {
    return this.#cluster.scheduler.now;
  }

  get isPaused(): boolean {
    return this.#owner.paused;
  }

  get isDead(): boolean {
    return this.#owner.dead;
  }

  /** Joins a consumer group on the ledger topic, with the shortest session timeout that the brokers allow. */
  join(
    group: string,
    options: Pick<ConsumerOptions, 'protocol' | 'commitIntervalMs' | 'maxBufferedBytes' | 'onAssigned'>,
  ): Consumer {
    const notify = (what: string) => (partitions: Assignment) => {
      const names = Array.from(partitions, ([topic, numbers]) => `${topic}-${numbers.join()}`);
      this.#cluster.trace(`${this.name} ${what} ${names.join(' ')}`);
    };
    this.member = this.kafka.consumer({
      group,
      topics: [ledgerTopic],
      sessionTimeoutMs: 6000,
      heartbeatIntervalMs: 1000,
      rebalanceTimeoutMs: 9000,
      onAssigned: notify('is assigned'),
      onRevoked: notify('revokes'),
      onLost: notify('loses'),
      ...options,
    });
    return this.member;
  }

  /** Runs the program as this process. Calls `onEnd` with its error, or with undefined if it succeeds. */
  run(program: () => Promise<void>, onEnd: (error: unknown) => void): void {
    this.#cluster.scheduler.after(0, this.#owner, 'spawn', () => {
      program().then(() => onEnd(undefined), onEnd);
    });
  }

  /** Runs a task as this process. A rejection fails the run. */
  spawn(task: () => Promise<void>): void {
    this.run(task, (error) => {
      if (error !== undefined) this.#cluster.fail(error, this.#owner);
    });
  }

  /** Reports a violation and throws it. The report ends the run even if the client catches the exception. */
  fail(invariant: string, detail: string): never {
    const violation = new Violation(invariant, `${this.name}: ${detail}`);
    this.#cluster.fail(violation);
    throw violation;
  }

  /** Passes the client's requests of one API through `handle`. A later interceptor is closer to the client. */
  intercept<A extends Api>(api: A, handle: (intercepted: InterceptedRequest<A>) => Promise<ResponseOf<A>>): void {
    const { cluster } = this.kafka;
    const original = cluster.requestOnce.bind(cluster);
    const intercepted: typeof original<A> = (target, requested, body, options) => {
      if (requested !== api) return original(target, requested, body, options);
      return handle({
        request: requestFor(body, Infinity),
        nodeId: 'nodeId' in target ? target.nodeId : -1,
        send: (replacement) => original(target, api, replacement ?? body, options),
      });
    };
    Object.assign(cluster, { requestOnce: intercepted });
  }

  /** Resolves once the client knows the partition. A broker with stale metadata may not report it yet. */
  async awaitTopic(topic: string, partition = 0): Promise<void> {
    const { metadata } = this.kafka.cluster;
    const isKnown = (): boolean => metadata.topic(topic)?.partitions[partition] !== undefined;
    while (!isKnown()) {
      await metadata.refresh([topic]).catch(onlyTransientErrors);
      if (!isKnown()) await this.sleep(200);
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.kafka.cluster.world.timers.after(ms, resolve));
  }

  /** Lets time pass without yielding to the event loop, as a synchronous computation does. */
  compute(ms: Millis): void {
    this.#owner.busyUntil = Math.max(this.#cluster.scheduler.now, this.#owner.busyUntil) + ms;
  }

  pause(): void {
    this.#owner.paused = true;
  }

  resume(): void {
    if (this.isPaused && !this.isDead) this.#cluster.scheduler.resume(this.#owner);
  }

  /** Kills the process. If `announced` is false, its host fails too, so its peers receive no connection resets. */
  kill({ announced }: { readonly announced: boolean }): void {
    if (this.isDead) return;
    this.diedAt = this.#cluster.scheduler.now;
    this.#owner.dead = true;
    this.#owner.parked.length = 0;
    this.#cluster.network.abandon(this.#owner, announced);
  }

  #logger(): Logger {
    const log = (fields: object, message: string): void => {
      const text = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? value.message : value));
      this.#cluster.trace(`${this.name}: ${message} ${text}`);
    };
    return { debug: log, info: log, warn: log, error: log };
  }
}

/** A `catch` handler that ignores the client errors that a fault can cause, and rethrows all others. */
export function onlyTransientErrors(error: unknown): void {
  if (!isRetriableError(error) && !hasCode(error, 'TIMED_OUT')) throw error;
}
