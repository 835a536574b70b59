/**
 * A seeded scenario for `orderBy: 'key'`. Two group members read a partition in which some keys keep failing, so that
 * their commits carry finished ranges. The members are replaced, crash and seek, and elections truncate the log.
 */
import type { Consumer, Message } from '@tidelog/client';
import { must, SeededRandom, type Millis } from '@tidelog/base';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';
import { groupProperties, heartbeatMs, sessionTimeoutMs } from '../groups/group-settings.ts';
import { oneOf } from '../random-choice.ts';
import { Violation } from '../violation.ts';
import { Application } from '../workload/application.ts';

const topic = 'orders';
const keyCount = 12;
const recordsPerBurst = 40;
/** Outlasts a session of a member or a broker, and the rebalance or election that follows. */
const failoverMs: Millis = 15_000;
const handoverMs: Millis = 4000;

interface Member {
  readonly application: Application;
  readonly consumer: Consumer;
}

/** Follows the handlers of all members. Each record's value is unique, because a truncation reuses offsets. */
class KeyOrderOracle {
  /** The values in the order in which they first finished. */
  readonly #finished = new Set<string>();
  /** The values that have finished since the last crash, seek or truncation. */
  readonly #mustNotRepeat = new Set<string>();
  #mayRepeat = false;

  /** Allows everything that has finished before or during the fault to run again. */
  async during(fault: () => Promise<void>): Promise<void> {
    this.#mayRepeat = true;
    this.#mustNotRepeat.clear();
    await fault();
    this.#mayRepeat = false;
  }

  onStarted(application: Application, { offset, value }: Message): void {
    if (this.#mustNotRepeat.has(String(value))) application.fail('message repeated', `offset ${offset} ran again`);
  }

  onFinished({ value }: Message): void {
    this.#finished.add(String(value));
    if (!this.#mayRepeat) this.#mustNotRepeat.add(String(value));
  }

  check(log: readonly Message[]): void {
    const ranks = new Map([...this.#finished].map((value, rank) => [value, rank]));
    const latestByKey = new Map<string, number>();
    for (const { offset, key, value } of log) {
      const rank = ranks.get(String(value));
      if (rank === undefined) throw new Violation('offset skipped', `no member has processed offset ${offset}`);
      if (rank < (latestByKey.get(String(key)) ?? -1))
        throw new Violation('key order violated', `offset ${offset} finished before an earlier one of its key`);
      latestByKey.set(String(key), rank);
    }
  }
}

export class KeyOrderRun {
  readonly #random: SeededRandom;
  readonly #cluster = new LinkedCluster(
    3,
    { ...groupProperties(), 'self.healing.enable': 'false' },
    { minInsyncReplicas: 1 },
  );
  readonly #kafka = this.#cluster.client('writer');
  readonly #oracle = new KeyOrderOracle();
  readonly #protocol: 'consumer' | 'classic';
  readonly #members: Member[] = [];
  #failingKeys = new Set<string>();
  #applications = 0;
  #sent = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#protocol = oneOf(this.#random, ['consumer', 'classic']);
  }

  /** Rejects with a `Violation`. Otherwise returns the number of records that the truncations have removed. */
  run(): Promise<number> {
    return this.#cluster.run(() => this.#run(), 1_000_000);
  }

  async #run(): Promise<number> {
    const config = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
    await this.#cluster.sleep(5000);
    await this.#kafka.admin.createTopics({ [topic]: { assignment: [[1, 2]], config } });
    await this.#startMembers();
    const steps = [
      () => this.#deploy(),
      () => this.#deploy(),
      () => this.#oracle.during(() => this.#crash()),
      () => this.#oracle.during(() => this.#seek()),
      () => this.#oracle.during(() => this.#truncate({ whileStopped: false })),
      () => this.#oracle.during(() => this.#truncate({ whileStopped: true })),
    ];
    while (steps.length > 0) {
      this.#failingKeys = new Set([this.#randomKey(), this.#randomKey()]);
      await this.#sendBurst();
      await this.#cluster.sleep(oneOf(this.#random, [20, 2000]));
      await must(steps.splice(this.#random.below(steps.length), 1)[0])();
    }
    this.#failingKeys = new Set();
    await this.#cluster.sleep(failoverMs);
    const log = await Array.fromAsync(this.#kafka.consumer({ topics: [topic], stopAtEnd: true }));
    this.#oracle.check(log);
    return this.#sent - log.length;
  }

  async #deploy(): Promise<void> {
    for (const { consumer } of this.#members.splice(0)) {
      await consumer.close();
      await this.#startMembers(this.#members.length + 1);
    }
  }

  async #crash(): Promise<void> {
    for (const { application } of this.#members.splice(0)) application.kill({ announced: true });
    await this.#startMembers();
    await this.#cluster.sleep(failoverMs);
  }

  async #seek(): Promise<void> {
    for (const { consumer } of this.#members) {
      for (const { processed = 0 } of consumer.lag())
        consumer.seek(topic, 0, Math.max(0, processed - this.#random.below(10)));
    }
    await this.#cluster.sleep(handoverMs);
  }

  /** Replaces the latest records with others at the same offsets, after the members have finished most of them. */
  async #truncate({ whileStopped }: { readonly whileStopped: boolean }): Promise<void> {
    const { metadata } = this.#kafka.cluster;
    await metadata.refresh([topic]);
    const leaderId = must(metadata.image.leaderOf(topic, 0)).nodeId;
    const [leader, follower] = [leaderId, 3 - leaderId].map((id) => must(this.#cluster.sim.nodes[id - 1]));
    follower?.kill();
    await this.#cluster.sleep(failoverMs);
    await this.#sendBurst();
    await this.#cluster.sleep(handoverMs);
    if (whileStopped) for (const { consumer } of this.#members.splice(0)) await consumer.close();
    leader?.kill();
    follower?.start();
    await this.#cluster.sleep(2 * failoverMs);
    for (let bursts = 1 + this.#random.below(2); bursts > 0; bursts--) await this.#sendBurst();
    leader?.start();
    await this.#startMembers();
    await this.#cluster.sleep(failoverMs);
  }

  async #sendBurst(): Promise<void> {
    await using producer = this.#kafka.producer();
    const record = () => ({ key: this.#randomKey(), value: String(this.#sent++) });
    await producer.send(topic, Array.from({ length: recordsPerBurst }, record));
  }

  #randomKey(): string {
    return `key-${this.#random.below(keyCount)}`;
  }

  async #startMembers(count = 2): Promise<void> {
    while (this.#members.length < count) this.#members.push(this.#startMember());
    await this.#cluster.sleep(handoverMs);
  }

  #startMember(): Member {
    const number = ++this.#applications;
    const host = { cluster: this.#cluster.sim, random: this.#random.fork(), number };
    const application = new Application({ ...host, name: `member${number}` });
    const timing = { sessionTimeoutMs, heartbeatIntervalMs: heartbeatMs, commitIntervalMs: 1000 };
    const consumer = application.kafka.consumer({
      group: 'billing',
      topics: [topic],
      protocol: this.#protocol,
      ...timing,
    });
    const runningKeys = new Set<string>();
    const handle = async (message: Message): Promise<void> => {
      const key = String(message.key);
      if (runningKeys.has(key)) application.fail('key order violated', `two handlers of ${key} are running`);
      this.#oracle.onStarted(application, message);
      runningKeys.add(key);
      await application.sleep(50 * application.random.next());
      runningKeys.delete(key);
      if (this.#failingKeys.has(key)) throw new Error(`${key} is failing`);
      this.#oracle.onFinished(message);
    };
    const options = { orderBy: 'key', concurrency: 4, attempts: Infinity, backoff: { maxMs: 2000 } } as const;
    application.spawn(() => consumer.run(handle, options));
    return { application, consumer };
  }
}
