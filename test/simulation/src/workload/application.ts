/**
 * A simulated application process that uses `@tidelog/client`. It can be paused, resumed and killed. Its host can also
 * fail with it.
 */
import {
  Kafka,
  type Assignment,
  type Consumer,
  type ConsumerOptions,
  type RequestEvent,
  type RequestListener,
} from '@tidelog/client';
import type { Logger, Millis, SeededRandom } from '@tidelog/core';
import { InitProducerId } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { createOwner, type Owner } from '../scheduler.ts';
import { ledgerTopic } from '../transactions/transaction-settings.ts';
import { createSimWorld } from '../world/sim-world.ts';

export interface ApplicationOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly name: string;
  /** The host number, which is unique per process. */
  readonly number: number;
}

/** Client timeouts that are shorter than the defaults, so that they expire during a run. */
const timeouts = { timeoutMs: 20_000, requestTimeoutMs: 5000, metadataMaxAgeMs: 20_000 };

export class Application {
  readonly name: string;
  readonly hostName: string;
  readonly kafka: Kafka;
  readonly random: SeededRandom;
  /** The application's group consumer, if it has joined a group. */
  member: Consumer | undefined;
  /** Observes the requests of the application's client. */
  requestListener: RequestListener | undefined;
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
      ...timeouts,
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
