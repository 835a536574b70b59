/**
 * A black-box test of `@tidelog/client` and the drop-in against any Kafka-compatible cluster. Producers and consumer
 * groups run behind a proxy that fails requests, while leaders move and members are replaced. kcat then reads the logs,
 * which must agree with everything that the applications observed.
 *
 * The seed chooses the faults, but real time orders the events. The checks hold for every order.
 */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { Kafka, KafkaError, type Admin } from '@tidelog/client';
import { must, offsetsTopic, SeededRandom, silentLogger } from '@tidelog/base';
import { toolPath, type ProcessCluster } from '@tidelog/harness';
import { OffsetCommit, type RequestOf } from '@tidelog/protocol';
import { expect } from 'vitest';
import { waitTimeoutMs } from '../support/timeouts.ts';
import { copiers, heartbeatIntervalMs, processors, sessionTimeoutMs, type MemberProgram } from './consumers.ts';
import { FaultProxy, type ProxiedRequest, type ProxyAction } from './fault-proxy.ts';
import { checkCopy, checkGroup, checkWrites, type GroupEvent, type LogRecord, type Write } from './history.ts';
import { produce, writers } from './producers.ts';
import { chooseFault } from './request-faults.ts';
import { dataTopic, maxMessageBytes, partitionCount, type Participant } from './scenario.ts';

export interface HistoryOptions {
  readonly seed: number;
  /** Faults are injected until the fastest group has processed this many records, including redeliveries. */
  readonly records: number;
}

/** The settings for a cluster of two brokers. */
export const historySettings = {
  'default.replication.factor': 2,
  'min.insync.replicas': 1,
  'offsets.topic.num.partitions': partitionCount,
  'offsets.topic.replication.factor': 2,
  'transaction.state.log.num.partitions': partitionCount,
  'transaction.state.log.replication.factor': 2,
  'transaction.state.log.min.isr': 1,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': sessionTimeoutMs,
  'group.consumer.min.session.timeout.ms': sessionTimeoutMs,
  'group.consumer.session.timeout.ms': sessionTimeoutMs,
  'group.consumer.min.heartbeat.interval.ms': heartbeatIntervalMs,
  'group.consumer.heartbeat.interval.ms': heartbeatIntervalMs,
};

const polling = { timeout: waitTimeoutMs, interval: 500 };

/** Runs the scenario on a new cluster that has `historySettings`. Rejects if a check fails. */
export async function checkClientHistory(cluster: ProcessCluster, options: HistoryOptions): Promise<void> {
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const topic = { partitions: partitionCount, config: { 'max.message.bytes': maxMessageBytes } };
  await kafka.admin.createTopics(Object.fromEntries([dataTopic, ...Object.keys(copiers)].map((name) => [name, topic])));
  await using run = new HistoryRun(cluster, kafka.admin, options);
  await run.check(await run.execute());
}

class HistoryRun implements AsyncDisposable {
  readonly #cluster: ProcessCluster;
  readonly #admin: Admin;
  readonly #options: HistoryOptions;
  readonly #random: SeededRandom;
  readonly #proxy = new FaultProxy((request) => this.#onRequest(request));
  readonly #brokers: string[] = [];
  readonly #healed = new AbortController();
  readonly #events = new Map<string, GroupEvent[]>(Object.keys(processors).map((group) => [group, []]));
  /** Stops the current member with each name. */
  readonly #members = new Map<string, AbortController>();
  readonly #memberLoops: Promise<void>[] = [];
  /** The time until which each client cannot reach any broker. */
  readonly #partitionedUntil = new Map<string, number>();
  #hasStarted = false;
  #isOver = false;

  constructor(cluster: ProcessCluster, admin: Admin, options: HistoryOptions) {
    this.#cluster = cluster;
    this.#admin = admin;
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
  }

  /** Runs the faults and the producers to their end, and leaves the consumers running. */
  async execute(): Promise<Write[]> {
    for (const { bootstrap } of this.#cluster.nodes) {
      this.#brokers.push(await this.#proxy.listen(Number(bootstrap.split(':')[1])));
    }
    for (const [group, program] of Object.entries({ ...processors, ...copiers })) {
      for (const name of [`${group}-0`, `${group}-1`]) this.#memberLoops.push(this.#keepMember(group, name, program));
    }
    const producers = Object.entries(writers).map(async ([name, open]) => {
      const participant = this.#participant(name);
      await using writer = await open(participant);
      return await produce(participant, writer);
    });
    const [writes] = await Promise.all([Promise.all(producers), this.#injectFaults()]);
    return writes.flat();
  }

  async check(writes: readonly Write[]): Promise<void> {
    await expect.poll(() => this.#hasOpenTransaction(), polling).toBe(false);
    // Repeat the checks until the consumers have caught up. A safety violation never disappears.
    await expect.poll(() => this.#violations(writes), polling).toEqual([]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    this.#healed.abort();
    for (const member of this.#members.values()) member.abort();
    await Promise.all(this.#memberLoops).finally(() => this.#proxy[Symbol.dispose]());
  }

  async #violations(writes: readonly Write[]): Promise<string[]> {
    const log = await this.#read(dataTopic);
    const violations = [...checkWrites(log, writes).take(10)];
    const add = (group: string, found: Generator<string>): void => {
      violations.push(...found.take(3).map((violation) => `${group}: ${violation}`));
    };
    for (const [group, events] of this.#events) add(group, checkGroup(log, events));
    for (const group of Object.keys(copiers)) add(group, checkCopy(log, await this.#read(group)));
    return violations;
  }

  #participant(name: string): Participant {
    return { name, brokers: this.#brokers, random: this.#random.fork(), healed: this.#healed.signal };
  }

  async #keepMember(group: string, name: string, program: MemberProgram): Promise<void> {
    const events = this.#events.get(group) ?? [];
    while (!this.#isOver) {
      const stop = new AbortController();
      this.#members.set(name, stop);
      await program({ ...this.#participant(name), group, events, stopped: stop.signal });
      stop.abort();
      await sleep(this.#random.below(500));
    }
  }

  #onRequest(request: ProxiedRequest): ProxyAction {
    if (request.api.key === OffsetCommit.key) {
      const { groupId, topics } = request.body as RequestOf<typeof OffsetCommit>;
      for (const { partitionIndex: partition, committedOffset: offset } of topics[0]?.partitions ?? []) {
        this.#events.get(groupId)?.push({ kind: 'committed', partition, offset });
      }
    }
    if (!this.#hasStarted || this.#healed.signal.aborted) return { kind: 'forward' };
    if (performance.now() < (this.#partitionedUntil.get(request.clientId) ?? 0)) return { kind: 'lost request' };
    return chooseFault(this.#random, request);
  }

  async #injectFaults(): Promise<void> {
    const random = this.#random;
    await expect.poll(() => this.#processedCounts(), polling).not.toContain(0);
    this.#hasStarted = true;
    const target = Math.max(...this.#processedCounts()) + this.#options.records;
    while (Math.max(...this.#processedCounts()) < target && !this.#isOver) {
      const draw = random.next();
      const member = this.#pick([...this.#members.keys()]);
      if (draw < 0.2) await this.#moveLeader();
      else if (draw < 0.3) this.#partition(this.#pick(Object.keys(writers)), random.below(2500));
      else if (draw < 0.4) this.#partition(member, random.below(1.6 * sessionTimeoutMs));
      else if (draw < 0.6) this.#members.get(member)?.abort();
      await sleep(400);
    }
    this.#healed.abort();
  }

  #processedCounts(): number[] {
    return Array.from(this.#events.values(), (events) => events.filter(({ kind }) => kind === 'processed').length);
  }

  #partition(clientId: string, durationMs: number): void {
    this.#partitionedUntil.set(clientId, performance.now() + durationMs);
  }

  async #moveLeader(): Promise<void> {
    const topic = this.#pick([dataTopic, dataTopic, offsetsTopic, '__transaction_state']);
    const partition = this.#random.below(partitionCount);
    try {
      const { replicas } = must((await this.#admin.describeTopics([topic]))[topic]?.partitions[partition]);
      await this.#admin.alterPartitionReassignments({ [topic]: { [partition]: replicas.toReversed() } });
      await this.#admin.electLeaders('preferred');
    } catch (error) {
      // An internal topic may not exist yet, and a preferred leader may be out of sync.
      if (!(error instanceof KafkaError)) throw error;
    }
  }

  #pick(values: readonly string[]): string {
    return must(values[this.#random.below(values.length)]);
  }

  async #hasOpenTransaction(): Promise<boolean> {
    const stable = await this.#admin.listOffsets({ [dataTopic]: 'latest' }, { isolation: 'read_committed' });
    const end = await this.#admin.listOffsets({ [dataTopic]: 'latest' }, { isolation: 'read_uncommitted' });
    return !isDeepStrictEqual(stable, end);
  }

  /** Reads the committed records of a topic with an independent client. */
  async #read(topic: string): Promise<LogRecord[]> {
    const settings = ['-X', 'isolation.level=read_committed', '-X', 'fetch.wait.max.ms=20'];
    const flags = ['-C', '-e', '-q', '-b', this.#cluster.bootstrap, '-t', topic, '-f', '%p %o %s\n', ...settings];
    const { stdout } = await promisify(execFile)(toolPath('kcat'), flags, { maxBuffer: Infinity });
    return Array.from(stdout.matchAll(/^(\d+) (\d+) (\S+)/gm), ([, partition, offset, name = '']) => {
      return { partition: Number(partition), offset: Number(offset), name };
    });
  }
}
