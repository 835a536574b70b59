/**
 * The share group workload, which uses `@tidelog/client`. Share consumers read the tasks topic, and workers run the
 * jobs of a queue. All applications crash, pause and lose their connections like those of the transactional workload.
 */
import { KafkaError } from '@tidelog/client';
import { must, type SeededRandom } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { Admin } from '../workload/admin.ts';
import { Application } from '../workload/application.ts';
import { SimClient } from '../workload/sim-client.ts';
import { injectApplicationFaults, Slot } from '../workload/slot.ts';
import { addJobs, queueOf, runJobs } from './jobs.ts';
import { DeliveryHistory } from './oracle/delivery-history.ts';
import { entryOf } from './oracle/entry-of.ts';
import { checkTasks } from './oracle/finished-tasks.ts';
import { JobHistory } from './oracle/job-history.ts';
import { LockWatch } from './oracle/lock-watch.ts';
import { ReplacedRuns } from './oracle/replaced-runs.ts';
import { ShareExchanges } from './oracle/share-exchange.ts';
import { UndeliveredRecords } from './oracle/undelivered-records.ts';
import { watchWorkerLocks } from './oracle/worker-locks.ts';
import {
  deadTasksTopic,
  longestDelayMs,
  queueName,
  reminderDelayMs,
  scheduleId,
  taskDeliveryLimit,
  tasksGroup,
  tasksTopic,
} from './share-settings.ts';
import { consumeTasks, produceTasks, type LoadOptions } from './tasks.ts';

/** The first host number. It is chosen not to overlap with those of the other workloads. */
const firstApplication = 5000;
const consumers = 2;
const workers = 2;
const retryMs = 1000;

export class ShareWorkload {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #deliveries: DeliveryHistory;
  readonly #jobs: JobHistory;
  readonly #locks: LockWatch;
  readonly #replaced: ReplacedRuns;
  readonly #operator: Application;
  readonly #producers: Slot[];
  readonly #slots: Slot[];
  /** The names of the dead jobs and reminders at the end of the run. */
  readonly #storedJobs = new Set<string>();
  /** When the operator first saw each delay, by job ID and due time. */
  readonly #delayedSince = new Map<string, number>();
  #applications = firstApplication;
  #isStopped = false;
  #stopFaults: (() => void) | undefined;
  /** The last observed lag of each group. */
  #lags = 'unknown';

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#locks = new LockWatch(cluster.exempt);
    this.#random = random;
    this.#deliveries = new DeliveryHistory(cluster);
    this.#jobs = new JobHistory(cluster);
    this.#replaced = new ReplacedRuns(cluster);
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
      ...Array.from({ length: consumers }, (_, i) => this.#slot(`share consumer${i}`, (one) => this.#consume(one))),
      ...Array.from({ length: workers }, (_, i) => this.#slot(`worker${i}`, (one) => this.#work(one))),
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
    for (const { wall, correctDate } of this.#cluster.nodes) {
      // A wrong date must end first, or its later correction would move the clock into the future.
      correctDate?.();
      if (wall.offsetMs < -10_000) wall.offsetMs = 0;
    }
  }

  stopProducing(): void {
    this.#isStopped = true;
  }

  /** Returns a function that reports whether the groups have finished all records, and the dead jobs have been read. */
  drain(): () => boolean {
    return this.#repeatUntil(async () => {
      const isProduced = this.#producers.every(({ isDone }) => isDone);
      const groups = await this.#operator.kafka.admin.listShareGroupOffsets([tasksGroup]);
      const partitions = Object.values(groups).flatMap((group) => Object.values(group).flatMap(Object.values));
      this.#lags = JSON.stringify(groups);
      if (!isProduced) return false;
      return (await this.#drainQueue()) && partitions.length === 2 && partitions.every(({ lag }) => lag === 0);
    });
  }

  async check(): Promise<void> {
    await checkTasks(this.#cluster, this.#deliveries);
    this.#jobs.check(this.#storedJobs);
  }

  describe(): string {
    return `share groups: ${this.#lags}; ${this.#slots.map((slot) => slot.describe()).join(', ')}`;
  }

  /** Returns true if only reminders and dead jobs are left. */
  async #drainQueue(): Promise<boolean> {
    const queue = queueOf(this.#operator);
    await queue.unschedule(scheduleId);
    const { jobs } = await queue.list({ state: 'delayed', limit: 500 });
    const status = must(await queue.describe());
    this.#lags += `; queue: ${JSON.stringify(status)}`;
    const reminders = jobs.filter(({ value }) => value?.delayMs === reminderDelayMs);
    for (const { id, dueAt } of jobs.filter((job) => !reminders.includes(job))) {
      const { now } = this.#operator;
      if (now - entryOf(this.#delayedSince, `${id} ${dueAt}`, () => now) < longestDelayMs + 5000) continue;
      if (status.waiting === 0 && status.oldestDueAgeMs > 2000) throw new Violation('due job held up', id);
      // The job is not due, because the leader that computed its due time had a clock that was ahead.
      if (status.oldestDueAgeMs > 0) continue;
      this.#jobs.onRescheduled(id);
      await queue.reschedule(id);
    }
    if (status.waiting + status.active + status.delayed > reminders.length) return false;
    // The jobs of a transaction are indexed only after its markers.
    const { admin } = this.#operator.kafka;
    const { leaderId } = must((await admin.describeTopics([queueName]))[queueName]?.partitions[0]);
    const [stats] = this.#cluster.nodes.find(({ id }) => id === leaderId)?.node?.broker?.broker.queues.stats() ?? [];
    if (stats?.isCaughtUp !== true || stats.waiting + stats.active + stats.delayed > reminders.length) return false;
    for (const { id } of reminders) this.#storedJobs.add(id);
    for await (const { value } of queue.dead()) this.#storedJobs.add(must(value).name);
    return true;
  }

  async #configure(): Promise<boolean> {
    const { admin } = this.#operator.kafka;
    const { replicationFactor, minInsyncReplicas } = this.#cluster.settings;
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
    // Like the other workloads' topics, the queue's topic allows for wall clocks that are wrong by days.
    const configs = {
      'min.insync.replicas': minInsyncReplicas,
      // Compaction runs during the faults.
      'segment.ms': 10_000,
      'message.timestamp.after.max.ms': 1e12,
    };
    await admin.alterConfig({ topic: queueName }, configs);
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

  #consume(application: Application): Promise<void> {
    const undelivered = new UndeliveredRecords(this.#cluster);
    const observers = [this.#locks, undelivered, this.#deliveries];
    application.requestListener = new ShareExchanges(this.#cluster, [tasksTopic], observers);
    return consumeTasks(application, undelivered);
  }

  #work(application: Application): Promise<void> {
    application.requestListener = watchWorkerLocks(this.#cluster, this.#replaced, (nodeId) => {
      this.#jobs.onFetch(nodeId);
      this.#checkLocks();
    });
    return runJobs(application, this.#jobs);
  }

  #checkLocks(): void {
    try {
      for (const { node } of this.#cluster.nodes) node?.broker?.broker.queues.checkInvariants();
    } catch (error) {
      this.#cluster.fail(new Violation('inconsistent job locks', String(error)));
    }
  }

  #slot(name: string, program: (application: Application) => Promise<void>): Slot {
    return new Slot({
      cluster: this.#cluster,
      random: this.#random.fork(),
      name,
      nextNumber: () => this.#applications++,
      program,
    });
  }
}
