/**
 * Simulates one consumer group and injects faults into its consumers. The group has a few slots, each of which runs one
 * consumer process after another.
 *
 * A process can crash, pause, stop heartbeating, leave, be partitioned from a broker, or be duplicated with the same
 * instance ID. A crashed process may return as a zombie that commits with its old member ID. A mixed group also does
 * rolling migrations between the two protocols, and some of those migrations stop halfway.
 */
import type { Millis, SeededRandom } from '@tidelog/base';
import { OffsetCommit } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import type { SimClient } from '../workload/sim-client.ts';
import { ClassicConsumer } from './classic-consumer.ts';
import { ConsumerProtocolMember } from './consumer-protocol-member.ts';
import { CoordinatorLink } from './coordinator-link.ts';
import type { Coordinators } from './coordinators.ts';
import type { GroupConsumer } from './group-consumer.ts';
import { sharedTopic, type GroupKind, type MemberKind } from './group-settings.ts';
import { MemberList } from './member-list.ts';
import { GroupHistory } from './oracle/group-history.ts';
import type { GroupMember } from './oracle/group-member.ts';

export interface SimGroupOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly groupId: string;
  readonly kind: GroupKind;
  readonly coordinators: Coordinators;
  readonly records: (partition: number) => PartitionHistory | undefined;
  /** Creates a client on its own host. */
  readonly newClient: () => SimClient;
}

interface Slot {
  readonly instanceId: string | null;
  /** The rebalance protocol that the next consumer process in this slot will use. */
  kind: MemberKind;
  consumer: GroupConsumer | undefined;
  incarnations: number;
}

const maxSlots = 4;
const maxFaultMs = 15_000;
/** The probability that a fault in a mixed group also starts a rolling migration to the other protocol. */
const rollShare = 0.15;

export class SimGroup {
  readonly history: GroupHistory;
  readonly #options: SimGroupOptions;
  readonly #slots: Slot[];
  readonly #meanMs: number;
  /** The rebalance protocol (eager or cooperative) that all classic members of a mixed group share. */
  readonly #classicKind: MemberKind;
  #injectsFaults = true;
  #healedAt: Millis = Infinity;
  #memberList: MemberList | undefined;

  constructor(options: SimGroupOptions) {
    const { cluster, random, groupId, kind } = options;
    this.#options = options;
    this.history = new GroupHistory(groupId, {
      now: () => cluster.scheduler.now,
      trace: (what) => cluster.trace(what),
      exempt: cluster.exempt,
      isMixed: kind === 'mixed',
    });
    this.#meanMs = 1000 * 6 ** random.next();
    const instanceIds = Array.from({ length: 2 + random.below(maxSlots - 1) }, (_, i) => {
      return random.next() < 0.3 ? `${groupId}-i${i}` : null;
    });
    this.#classicKind = kind === 'mixed' && random.next() < 0.5 ? 'eager' : 'cooperative';
    const first = kind === 'mixed' ? this.#classicKind : kind;
    this.#slots = instanceIds.map((instanceId) => ({ instanceId, kind: first, consumer: undefined, incarnations: 0 }));
  }

  start(): void {
    for (const slot of this.#slots) this.#start(slot);
    this.#next();
  }

  /** Stops injecting faults, resumes all processes and starts one in every empty slot. */
  heal(): void {
    const { cluster, newClient, groupId, kind, coordinators } = this.#options;
    this.#injectsFaults = false;
    this.#healedAt = cluster.scheduler.now;
    const client = newClient();
    const link = new CoordinatorLink({ client, groupId, coordinators });
    this.#memberList = new MemberList({ client, link, groupId, kind });
    this.#memberList.start();
    for (const slot of this.#slots) {
      const { consumer } = slot;
      if (consumer === undefined) this.#start(slot);
      else this.#resume(consumer);
    }
  }

  /** Returns true if, according to the consumers, all are settled and each partition has one owner. */
  isAssigned(partitions: number): boolean {
    return this.#slots.every(({ consumer }) => consumer?.isSettled === true) && this.isOwned(partitions);
  }

  /**
   * Returns true if every partition has a settled owner and the coordinator lists only the running consumers as
   * members. Any other member would cause a rebalance when its session expires.
   */
  isQuiescent(partitions: number): boolean {
    const consumers = this.#slots.flatMap(({ consumer }) => consumer ?? []);
    const allAccepted = consumers.every(({ acceptedAt }) => acceptedAt >= this.#healedAt);
    const memberIds = consumers.map(({ member }) => member.memberId);
    return this.isAssigned(partitions) && allAccepted && this.#memberList?.isOf(memberIds) === true;
  }

  /** Returns true if, according to the consumers, each partition has exactly one owner. */
  isOwned(partitions: number): boolean {
    const owners = new Array<number>(partitions).fill(0);
    for (const { consumer } of this.#slots) {
      for (const partition of consumer?.reader.partitions ?? []) owners[partition] = (owners[partition] ?? 0) + 1;
    }
    return owners.length === partitions && owners.every((count) => count === 1);
  }

  describe(): string {
    const { groupId, kind } = this.#options;
    const slots = this.#slots.map(({ consumer }, i) => {
      if (consumer === undefined) return `slot ${i} is empty`;
      const { member, reader } = consumer;
      const { memberId, epoch } = member;
      return `${member.name} ${memberId} in epoch ${epoch} owns ${reader.partitions.join() || 'nothing'}`;
    });
    return `group ${groupId} (${kind}), delivered up to ${this.history.delivery.ends.join()}: ${slots.join('; ')}`;
  }

  #next(): void {
    const { cluster, random, kind } = this.#options;
    cluster.scheduler.after(-Math.log(1 - random.next()) * this.#meanMs, undefined, 'group', () => {
      if (!this.#injectsFaults) return;
      if (kind === 'mixed' && random.next() < rollShare) this.#roll();
      const slot = this.#slots[random.below(this.#slots.length)];
      if (slot !== undefined) this.#injectFault(slot, random.below(100));
      this.#next();
    });
  }

  #injectFault(slot: Slot, draw: number): void {
    const { consumer } = slot;
    if (consumer === undefined) this.#start(slot);
    else if (consumer.client.owner.paused || consumer.stalls) return;
    else if (draw < 22) this.#crash(slot, consumer);
    else if (draw < 40) this.#leave(slot, consumer);
    else if (draw < 58) this.#temporarily(consumer, 'is paused', () => (consumer.client.owner.paused = true));
    else if (draw < 75) this.#temporarily(consumer, 'stops heartbeating', () => (consumer.stalls = true));
    else if (draw < 90) this.#partitionFromBroker(consumer);
    else if (slot.instanceId !== null) {
      // Start a second process with the same instance ID while this one is still running.
      this.#start(slot);
      this.#later(() => this.#end(consumer, true));
    }
  }

  /** Migrates some or all of the processes to the other protocol, one at a time. */
  #roll(): void {
    const { cluster, random, groupId } = this.#options;
    const isUpgrade = this.#slots[0]?.kind !== 'consumer';
    const kind = isUpgrade ? 'consumer' : this.#classicKind;
    const count = random.next() < 0.6 ? this.#slots.length : 1 + random.below(this.#slots.length);
    cluster.note(`group ${groupId} migrates to the ${isUpgrade ? 'consumer' : 'classic'} protocol`);
    for (const slot of this.#slots.slice(0, count)) {
      this.#later(() => {
        if (!this.#injectsFaults || slot.kind === kind) return;
        slot.kind = kind;
        const { consumer } = slot;
        if (consumer !== undefined) this.#leave(slot, consumer);
        this.#start(slot);
      });
    }
  }

  #start(slot: Slot): void {
    const { cluster, groupId, random, newClient, coordinators, records } = this.#options;
    const { kind } = slot;
    const client = newClient();
    const member: GroupMember = {
      groupId,
      name: `${groupId}.${this.#slots.indexOf(slot)}.${++slot.incarnations}`,
      isClassic: kind !== 'consumer',
      instanceId: slot.instanceId,
      memberId: kind === 'consumer' ? random.bytes(12).toString('base64url') : '',
      epoch: kind === 'consumer' ? 0 : -1,
    };
    const onFenced = (): void => {
      cluster.note(`${member.name} is fenced and exits`);
      if (slot.consumer === consumer) slot.consumer = undefined;
      this.#end(consumer, true);
      if (!this.#injectsFaults && slot.consumer === undefined) this.#start(slot);
    };
    const toleratesCorruption = cluster.toleratesFetchError.bind(cluster);
    const { history } = this;
    const options = { client, kind, member, history, coordinators, records, toleratesCorruption, onFenced };
    const consumer = kind === 'consumer' ? new ConsumerProtocolMember(options) : new ClassicConsumer(options);
    slot.consumer = consumer;
    cluster.note(`${member.name} starts`);
    consumer.start();
  }

  #crash(slot: Slot, consumer: GroupConsumer): void {
    const { random, cluster } = this.#options;
    const announced = random.next() < 0.7;
    cluster.note(`${consumer.member.name} crashes${announced ? '' : ' with its machine'}`);
    this.#end(consumer, announced);
    slot.consumer = undefined;
    if (random.next() < 0.5) this.#later(() => this.#commitAsZombie(consumer));
  }

  /** Commits the offsets of a crashed consumer with its old member ID and epoch. */
  #commitAsZombie({ member, reader }: GroupConsumer): void {
    const { newClient, coordinators, cluster } = this.#options;
    const { history } = this;
    const { groupId, memberId, instanceId: groupInstanceId, epoch: generationIdOrMemberEpoch } = member;
    const client = newClient();
    const link = new CoordinatorLink({ client, groupId, coordinators });
    client.spawn(async () => {
      await client.refresh();
      const topicId = client.topicId(sharedTopic);
      if (topicId === undefined || reader.progress.length === 0) return;
      cluster.note(`${member.name} returns as a zombie`);
      const attempts = reader.progress.map((attempt) => ({ attempt, notify: history.onCommit(member, attempt) }));
      const partitions = attempts.map(({ attempt }) => ({
        partitionIndex: attempt.partition,
        committedOffset: attempt.offset,
        committedLeaderEpoch: attempt.leaderEpoch,
        committedMetadata: '',
      }));
      const topics = [{ name: sharedTopic, topicId, partitions }];
      const request = { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch, topics };
      const reply = await link.call(OffsetCommit, request, { channel: 'offsets' });
      for (const { partitionIndex, errorCode } of reply?.response.topics[0]?.partitions ?? []) {
        attempts.find(({ attempt }) => attempt.partition === partitionIndex)?.notify(errorCode);
      }
    });
  }

  #leave(slot: Slot, consumer: GroupConsumer): void {
    this.#options.cluster.note(`${consumer.member.name} leaves`);
    slot.consumer = undefined;
    consumer.leave(() => this.#end(consumer, true));
  }

  #temporarily(consumer: GroupConsumer, what: string, begin: () => void): void {
    this.#options.cluster.note(`${consumer.member.name} ${what}`);
    begin();
    this.#later(() => this.#resume(consumer));
  }

  /** Partitions the consumer from one broker, so that requests, responses or both are lost. */
  #partitionFromBroker({ member, client }: GroupConsumer): void {
    const { cluster, random } = this.#options;
    const node = cluster.nodes[random.below(cluster.nodes.length)];
    if (node === undefined) return;
    const to = cluster.network.link(client.hostName, node.hostName);
    const from = cluster.network.link(node.hostName, client.hostName);
    const cuts = [[to], [from], [to, from]][random.below(3)] ?? [];
    cluster.note(`${member.name} is partitioned from node ${node.id}${cuts.length < 2 ? ', in one direction' : ''}`);
    for (const link of cuts) link.cut();
    this.#later(() => {
      for (const link of cuts) link.heal();
    });
  }

  #resume(consumer: GroupConsumer): void {
    const { owner } = consumer.client;
    consumer.stalls = false;
    if (owner.paused && !owner.dead) this.#options.cluster.scheduler.resume(owner);
  }

  /**
   * Runs the callback after a random delay. The callback runs even if fault injection has ended by then, so it must be
   * safe to call after the faults have healed.
   */
  #later(run: () => void): void {
    const { cluster, random } = this.#options;
    cluster.scheduler.after(maxFaultMs * random.next(), undefined, 'group', run);
  }

  #end(consumer: GroupConsumer, announced: boolean): void {
    const { cluster } = this.#options;
    const { owner } = consumer.client;
    this.history.onGone(consumer.member);
    if (owner.dead) return;
    owner.dead = true;
    owner.parked.length = 0;
    cluster.network.abandon(owner, announced);
  }
}
