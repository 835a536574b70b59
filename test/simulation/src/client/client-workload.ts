/**
 * Tests `@tidelog/client` itself: a series of producers with full windows and failing batches, and a consumer group
 * whose members pause, seek, fail and are replaced.
 */
import type { Millis, SeededRandom } from '@tidelog/base';
import { Fetch, Produce } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { checkLogs } from '../oracle/final-check.ts';
import { oneOf } from '../random-choice.ts';
import { Admin } from '../workload/admin.ts';
import { Application } from '../workload/application.ts';
import { SimClient } from '../workload/sim-client.ts';
import { injectApplicationFaults, Slot } from '../workload/slot.ts';
import { CheckedConsumer, type RebalanceProtocol } from './checked-consumer.ts';
import { ClientTopics, narrowTopic, narrowTopicBytes, partitionCounts } from './client-topics.ts';
import { commitInBursts } from './commit-bursts.ts';
import { MemberProgram } from './member-program.ts';
import { ProducerSession } from './producer-session.ts';
import { injectConsumerFaults, injectProducerFaults } from './request-faults.ts';

/** The first host number. It is chosen not to overlap with those of the other workloads. */
const firstApplication = 9000;
const maxRequestsPerSecond = 300;
const burstsPerProducer = 4;
const meanMemberFaultMs: Millis = 10_000;

export class ClientWorkload {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #topics: ClientTopics;
  readonly #slots: readonly Slot[];
  readonly #members: CheckedConsumer[] = [];
  #session: ProducerSession | undefined;
  #applications = firstApplication;
  #injectsFaults = true;
  #isProducing = true;
  #stopMemberFaults: (() => void) | undefined;

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.#topics = new ClientTopics(cluster);
    const protocol = oneOf(random, ['consumer', 'cooperative', 'eager']);
    const program = (application: Application): Promise<void> => this.#consume(application, protocol);
    const nextNumber = (): number => this.#applications++;
    this.#slots = ['member0', 'member1'].map(
      (name) => new Slot({ cluster, random: random.fork(), name, program, nextNumber }),
    );
  }

  /** Starts creating the topics. The returned function reports whether they exist. */
  createTopics(): () => boolean {
    const { scheduler, network, settings } = this.#cluster;
    const host = { scheduler, network, random: this.#random.fork(), id: this.#applications++ };
    const client = new SimClient({ ...host, brokers: settings.brokers, topics: [] });
    let exist = false;
    client.spawn(async () => {
      for (const [topic, partitions] of Object.entries(partitionCounts)) {
        const admin = new Admin(client, { settings: { ...settings, partitions, segmentBytes: 1_000_000 }, topics: [] });
        const configs = topic === narrowTopic ? [{ name: 'max.message.bytes', value: String(narrowTopicBytes) }] : [];
        await admin.create(topic, Infinity, configs);
      }
      exist = true;
    });
    return () => exist;
  }

  start(): void {
    const cluster = this.#cluster;
    const number = this.#applications++;
    const application = new Application({ cluster, random: this.#random.fork(), name: 'sender', number });
    application.spawn(() => this.#produce(application));
    const host = { cluster, random: this.#random.fork(), number: this.#applications++ };
    const committer = new Application({ ...host, name: 'committer' });
    committer.spawn(() => commitInBursts(committer, () => this.#injectsFaults));
    for (const slot of this.#slots) slot.start();
    this.#stopMemberFaults = injectApplicationFaults(cluster, this.#random.fork(), this.#slots, meanMemberFaultMs);
  }

  heal(): void {
    this.#injectsFaults = false;
    this.#stopMemberFaults?.();
    for (const slot of this.#slots) slot.heal();
  }

  allSettled(): boolean {
    return !this.#isProducing;
  }

  /** Returns true if each partition has exactly one owner, which has processed and committed all its records. */
  allCommitted(): boolean {
    const assigned = this.#liveMembers().flatMap((member) => member.assigned);
    return this.#topics.partitions.values().every((partition) => {
      const owners = assigned.filter((model) => model.partition === partition);
      return owners.length === 1 && owners.every((model) => model.isAtEnd);
    });
  }

  async check(): Promise<void> {
    await checkLogs(this.#cluster, this.#topics.partitions);
  }

  describe(): string {
    const members = this.#liveMembers().map(({ application, assigned }) => {
      return `${application.name}: ${assigned.map((model) => model.describe()).join(', ')}`;
    });
    return [this.#session?.describe(), ...members].join('\n');
  }

  #liveMembers(): CheckedConsumer[] {
    return this.#members.filter(({ application }) => !application.isDead);
  }

  async #produce(application: Application): Promise<void> {
    const { random } = application;
    const { expiry, clientBurstIntervalMs } = this.#cluster.settings;
    let failureRate = 0;
    injectProducerFaults(application, () => (this.#injectsFaults ? failureRate : 0));
    this.#watchWindow(application);
    watchRequestRate(application);
    for (let number = 0; this.#injectsFaults; number++) {
      for (const topic of Object.keys(partitionCounts)) await application.awaitTopic(topic);
      this.#pickLatency(application);
      const idempotent = !expiry && random.next() < 0.9;
      const session = new ProducerSession({ application, topics: this.#topics, name: `sender${number}`, idempotent });
      this.#session = session;
      this.#cluster.trace(session.describe());
      failureRate = oneOf(random, [0.1, 0.3, 0.5]);
      for (let burst = 0; burst < burstsPerProducer; burst++) {
        await session.sendBurst();
        await application.sleep(2 * clientBurstIntervalMs * random.next());
      }
      await session.reachEveryPartition();
      await session.sendBurst();
      await session.close();
    }
    this.#isProducing = false;
  }

  #watchWindow(application: Application): void {
    const inFlight: number[] = [];
    application.intercept(Produce, async ({ nodeId, send }) => {
      inFlight.push(nodeId);
      const { length } = inFlight.filter((id) => id === nodeId);
      if (length > (this.#session?.maxInFlight ?? 0)) {
        application.fail('window exceeded', `${length} requests to node ${nodeId} are in flight`);
      }
      return await send().finally(() => inFlight.splice(inFlight.indexOf(nodeId), 1));
    });
  }

  async #consume(application: Application, protocol: RebalanceProtocol): Promise<void> {
    const failureRate = oneOf(application.random, [0.01, 0.1]);
    injectConsumerFaults(application, () => (this.#injectsFaults ? failureRate : 0));
    this.#pickLatency(application);
    watchRequestRate(application);
    const member = new CheckedConsumer(application, this.#topics, protocol);
    this.#members.push(member);
    await new MemberProgram(member, () => this.#injectsFaults).run();
  }

  /** With latency, the application often acts while a response is on its way. */
  #pickLatency({ hostName, random }: Application): void {
    const { network, nodes } = this.#cluster;
    const latencyMs = oneOf(random, [0.2, 5, 30]);
    for (const node of nodes) network.link(node.hostName, hostName).settings.latencyMs = latencyMs;
  }
}

/** Detects retries without a backoff. The rate of Produce and Fetch requests depends on the load, so it is ignored. */
function watchRequestRate(application: Application): void {
  const sentAt: Millis[] = [];
  application.requestListener = {
    onSent: ({ api }) => {
      if (api === Produce || api === Fetch) return;
      sentAt.push(application.now);
      if (application.now - (sentAt.at(-maxRequestsPerSecond) ?? -Infinity) > 1000) return;
      application.fail('retry storm', `sent ${maxRequestsPerSecond} requests in a second, such as ${api.name}`);
    },
  };
}
