/**
 * The share group workload, which uses `@tidelog/client`. Share consumers read the tasks topic, and workers run the
 * jobs of a queue. All applications crash, pause and lose their connections like those of the transactional workload.
 */
import { KafkaError, queueTopics } from '@tidelog/client';
import { must, type SeededRandom } from '@tidelog/core';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Admin } from '../workload/admin.ts';
import { Application } from '../workload/application.ts';
import { SimClient } from '../workload/sim-client.ts';
import { injectApplicationFaults, Slot } from '../workload/slot.ts';
import { addJobs, queueOf, runJobs } from './jobs.ts';
import { DeliveryHistory } from './oracle/delivery-history.ts';
import { checkTasks } from './oracle/finished-tasks.ts';
import { JobHistory } from './oracle/job-history.ts';
import { LockWatch } from './oracle/lock-watch.ts';
import { ShareExchanges } from './oracle/share-exchange.ts';
import { deadTasksTopic, queueName, taskDeliveryLimit, tasksGroup, tasksTopic } from './share-settings.ts';
import { consumeTasks, produceTasks, type LoadOptions } from './tasks.ts';

/** The first host number. It is chosen not to overlap with those of the other workloads. */
const firstApplication = 5000;
const consumers = 2;
const workers = 2;
const retryMs = 1000;
const { jobs: jobsTopic, delayed: delayedTopic, dead: deadJobsTopic } = queueTopics(queueName);

export class ShareWorkload {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #deliveries: DeliveryHistory;
  readonly #jobs: JobHistory;
  readonly #exchanges: ShareExchanges;
  readonly #operator: Application;
  readonly #producers: Slot[];
  readonly #slots: Slot[];
  readonly #deadJobs = new Set<string>();
  #applications = firstApplication;
  #isStopped = false;
  #stopFaults: (() => void) | undefined;
  /** The last observed lag of each group. */
  #lags = 'unknown';

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.#deliveries = new DeliveryHistory(cluster);
    this.#jobs = new JobHistory(cluster);
    const topics = [tasksTopic, jobsTopic, delayedTopic];
    this.#exchanges = new ShareExchanges(cluster, topics, [new LockWatch(), this.#deliveries]);
    this.#operator = new Application({
      cluster,
      random: random.fork(),
      name: 'operator',
      number: this.#applications++,
    });
    const load = (application: Application): LoadOptions => {
      return {
        application,
        usesTransactions: cluster.settings.transactions !== 'none',
        isStopped: () => this.#isStopped,
      };
    };
    this.#producers = [
      this.#slot('task producer', (application) => produceTasks(load(application))),
      this.#slot('job adder', (application) => addJobs(load(application), this.#jobs)),
    ];
    this.#slots = [
      ...this.#producers,
      ...Array.from({ length: consumers }, (_, i) => this.#slot(`share consumer${i}`, consumeTasks)),
      ...Array.from({ length: workers }, (_, i) => this.#slot(`worker${i}`, (one) => runJobs(one, this.#jobs))),
    ];
  }

  /** Starts creating the topics and configuring the groups. The returned function reports whether they are ready. */
  createTopics(): () => boolean {
    const { scheduler, network, settings } = this.#cluster;
    const topics = [tasksTopic, deadTasksTopic];
    const random = this.#random.fork();
    const id = this.#applications++;
    const client = new SimClient({ scheduler, network, random, id, brokers: settings.brokers, topics });
    let isConfigured: (() => boolean) | undefined;
    new Admin(client, { settings: { ...settings, partitions: 2 }, topics }).createTopics(() => {
      isConfigured = this.#repeatUntil(() => this.#configure());
    });
    return () => isConfigured?.() === true;
  }

  start(): void {
    for (const slot of this.#slots) slot.start();
    this.#stopFaults = injectApplicationFaults(
      this.#cluster,
      this.#random,
      this.#slots,
      2000 * 6 ** this.#random.next(),
    );
  }

  heal(): void {
    this.#stopFaults?.();
    for (const slot of this.#slots) slot.heal();
    // A leader delivers records by its own clock, so the operator corrects clocks that have jumped back.
    for (const { wall } of this.#cluster.nodes) if (wall.offsetMs < -10_000) wall.offsetMs = 0;
  }

  stopProducing(): void {
    this.#isStopped = true;
  }

  /** Returns a function that reports whether the groups have finished all records, and the dead jobs have been read. */
  drain(): () => boolean {
    let previous = '';
    return this.#repeatUntil(async () => {
      const { admin } = this.#operator.kafka;
      const groups = await admin.listShareGroupOffsets([tasksGroup, jobsTopic, delayedTopic]);
      const partitions = Object.values(groups).flatMap((group) => Object.values(group).flatMap(Object.values));
      previous = this.#lags;
      this.#lags = JSON.stringify(groups);
      // The groups are not read atomically, and a job moves between two of them. Two equal results exclude a move.
      const isDrained = partitions.length === 6 && partitions.every(({ lag }) => lag === 0) && previous === this.#lags;
      if (!isDrained || !this.#producers.every(({ isDone }) => isDone)) return false;
      for await (const { value } of queueOf(this.#operator).dead()) this.#deadJobs.add(must(value).name);
      return true;
    });
  }

  async check(): Promise<void> {
    await checkTasks(this.#cluster, this.#deliveries);
    this.#jobs.check(this.#deadJobs);
  }

  describe(): string {
    return `share groups: ${this.#lags}; ${this.#slots.map((slot) => slot.describe()).join(', ')}`;
  }

  async #configure(): Promise<boolean> {
    const { admin } = this.#operator.kafka;
    const { replicationFactor, minInsyncReplicas } = this.#cluster.settings;
    await admin.alterConfig({ topic: tasksTopic }, { 'share.deliver.at.timestamp': true });
    await admin.alterConfig({ topic: deadTasksTopic }, { 'errors.deadletterqueue.group.enable': true });
    await admin.alterConfig(
      { group: tasksGroup },
      {
        'share.auto.offset.reset': 'earliest',
        'share.isolation.level': 'read_committed',
        'share.delivery.count.limit': taskDeliveryLimit,
        'share.retry.backoff.ms': 400 * this.#random.below(2),
        'errors.deadletterqueue.topic.name': deadTasksTopic,
        'errors.deadletterqueue.copy.record.enable': true,
      },
    );
    await queueOf(this.#operator, replicationFactor).setUp();
    // Like the other workloads' topics, the queue's topics allow for wall clocks that are wrong by days.
    const configs = {
      'min.insync.replicas': minInsyncReplicas,
      'retention.ms': -1,
      'message.timestamp.after.max.ms': 1e12,
    };
    for (const topic of [jobsTopic, delayedTopic, deadJobsTopic]) await admin.alterConfig({ topic }, configs);
    return true;
  }

  /** Repeats a step as the operator until it returns true. The returned function reports whether it has. */
  #repeatUntil(step: () => Promise<boolean>): () => boolean {
    let isDone = false;
    const retry = (error: unknown): boolean => {
      if (!(error instanceof KafkaError)) throw error;
      this.#cluster.note(`the operator retries: ${error.message}`);
      return false;
    };
    this.#operator.run(
      async () => {
        while (!(await step().catch(retry))) await this.#operator.sleep(retryMs);
        isDone = true;
      },
      (error) => void (error === undefined || this.#cluster.fail(error)),
    );
    return () => isDone;
  }

  #slot(name: string, program: (application: Application) => Promise<void>): Slot {
    return new Slot({
      cluster: this.#cluster,
      random: this.#random.fork(),
      name,
      nextNumber: () => this.#applications++,
      program: (application) => {
        application.requestListener = this.#exchanges;
        return program(application);
      },
    });
  }
}
