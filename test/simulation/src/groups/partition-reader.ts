/**
 * Fetches a group member's assigned partitions, starting at their committed offsets, and commits its position
 * periodically. The reader continues for as long as the member believes that it owns the partitions, even if the
 * coordinator has fenced the member.
 *
 *   assigned ─▶ committed offset fetched ─▶ fetch, deliver, commit ─▶ revoked
 */
import {
  batchesOf,
  ErrorCode,
  errorName,
  Fetch,
  isRetriable,
  Metadata,
  OffsetCommit,
  OffsetFetch,
  recordsOf,
  verifyCrc,
  type ResponseOf,
} from '@tidelog/protocol';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { Violation } from '../violation.ts';
import { onlyNetworkErrors, type SimClient } from '../workload/sim-client.ts';
import { nameOf } from '../workload/record-name.ts';
import type { CoordinatorLink } from './coordinator-link.ts';
import { sharedTopic } from './group-settings.ts';
import type { CommitAttempt } from './oracle/committed-offsets.ts';
import type { RequestInfo, GroupHistory } from './oracle/group-history.ts';
import type { GroupMember } from './oracle/group-member.ts';

export interface PartitionReaderOptions {
  readonly client: SimClient;
  readonly link: CoordinatorLink;
  readonly member: GroupMember;
  readonly history: GroupHistory;
  readonly records: (partition: number) => PartitionHistory | undefined;
  /** Returns true while a replica of the partition is corrupt. Its fetch errors are then no violations. */
  readonly toleratesCorruption: (topic: string, partition: number) => boolean;
}

interface Owned {
  readonly partition: number;
  /** The member's epoch when the partition was assigned. */
  readonly since: number;
  /** The offset of the next record, or undefined until the committed offset is known. */
  position: number | undefined;
  /** The leader epoch of the last record. A leader with an older epoch may not have that record (KIP-320). */
  leaderEpoch: number;
  committed: number;
  /** The offset of the latest commit, even if its outcome is unknown. */
  sent: number;
}

type Fetched = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

const idleMs = 100;
const longestCommitIntervalMs = 1500;

export class PartitionReader {
  readonly #options: PartitionReaderOptions;
  #owned = new Map<number, Owned>();
  #nextCommitAt = 0;
  #committing: Promise<void> = Promise.resolve();

  constructor(options: PartitionReaderOptions) {
    this.#options = options;
  }

  /** The partitions that the member believes it owns. */
  get partitions(): number[] {
    return [...this.#owned.keys()];
  }

  /** The offsets that the member would commit now. */
  get progress(): (CommitAttempt & { readonly leaderEpoch: number })[] {
    return [...this.#owned.values()].flatMap(({ partition, since, position, leaderEpoch }) => {
      return position === undefined ? [] : [{ partition, since, offset: position, leaderEpoch }];
    });
  }

  start(): void {
    this.#options.client.spawn(() => this.#run());
  }

  take(partitions: readonly number[], requested: RequestInfo): void {
    const { member, history } = this.#options;
    const given = partitions.filter((partition) => !this.#owned.has(partition));
    for (const partition of given) {
      const nothing = { position: undefined, leaderEpoch: -1, committed: -1, sent: -1 };
      this.#owned.set(partition, { partition, since: member.epoch, ...nothing });
    }
    history.onAssigned(member, given, requested);
  }

  revoke(partitions: readonly number[] = this.partitions): void {
    for (const partition of partitions) this.#owned.delete(partition);
    this.#options.history.onRevoked(this.#options.member, partitions);
  }

  /** Commits the current positions. Resolves when the request has completed or failed. */
  commit(): Promise<void> {
    return (this.#committing = this.#committing.then(() => this.#commit()));
  }

  async #run(): Promise<void> {
    const { client } = this.#options;
    for (;;) {
      if (this.#owned.size === 0 || !(await this.#readOnce())) await client.sleep(idleMs * (1 + client.random.next()));
      if (client.now < this.#nextCommitAt) continue;
      await this.commit();
      this.#nextCommitAt = client.now + longestCommitIntervalMs * client.random.next();
    }
  }

  /** Fetches once from every leader. Returns false if the caller should back off before retrying. */
  async #readOnce(): Promise<boolean> {
    const { client } = this.#options;
    await this.#seek();
    let isGood = true;
    const byLeader = new Map<number, Owned[]>();
    for (const owned of this.#owned.values()) {
      const leader = client.leaderOf(sharedTopic, owned.partition);
      const isKnown = owned.position !== undefined && leader !== undefined && leader.leaderEpoch >= owned.leaderEpoch;
      if (!isKnown) {
        isGood = false;
        continue;
      }
      const others = byLeader.get(leader.nodeId);
      if (others === undefined) byLeader.set(leader.nodeId, [owned]);
      else others.push(owned);
    }
    const results = await Promise.all(Array.from(byLeader, ([nodeId, owned]) => this.#fetch(nodeId, owned)));
    if (isGood && results.every(Boolean)) return true;
    await client.refresh();
    return false;
  }

  /** Fetches the committed offsets of the partitions that have no position yet. */
  async #seek(): Promise<void> {
    const { client, link, member, history } = this.#options;
    const topicId = client.topicId(sharedTopic);
    const lost = [...this.#owned.values()].filter(({ position }) => position === undefined);
    if (lost.length === 0 || topicId === undefined) return;
    const { groupId, memberId, epoch, isClassic } = member;
    const callbacks = new Map(lost.map((owned) => [owned, history.onOffsetFetch(owned.partition, owned.since)]));
    const topics = [{ name: sharedTopic, topicId, partitionIndexes: lost.map(({ partition }) => partition) }];
    const who = isClassic ? {} : { memberId, memberEpoch: epoch };
    const request = { groups: [{ groupId, ...who, topics }], requireStable: true };
    const reply = await link.call(OffsetFetch, request, { channel: 'offsets' });
    const group = reply?.response.groups?.[0];
    if (reply === undefined || group === undefined) return;
    if (group.errorCode !== ErrorCode.NONE) return void link.mustRetry(group.errorCode);
    // Ignore a response from a former coordinator, whose offsets are stale.
    if (!reply.wasCurrent) {
      history.onStaleOffsets();
      return void link.mustRetry(ErrorCode.NOT_COORDINATOR);
    }
    for (const { partitionIndex, committedOffset, committedLeaderEpoch, errorCode } of group.topics[0]?.partitions ??
      []) {
      const owned = lost.find(({ partition }) => partition === partitionIndex);
      if (errorCode !== ErrorCode.NONE || owned === undefined) continue;
      callbacks.get(owned)?.(committedOffset);
      owned.committed = committedOffset;
      owned.leaderEpoch = committedLeaderEpoch;
      owned.position = Math.max(0, committedOffset);
    }
  }

  async #fetch(nodeId: number, wanted: readonly Owned[]): Promise<boolean> {
    const { client } = this.#options;
    const topicId = client.topicId(sharedTopic);
    if (topicId === undefined) return false;
    const partitions = wanted.map(({ partition, position }) => ({
      partition,
      currentLeaderEpoch: client.leaderOf(sharedTopic, partition)?.leaderEpoch ?? -1,
      fetchOffset: position ?? 0,
      partitionMaxBytes: 16_384,
    }));
    const topics = [{ topic: sharedTopic, topicId, partitions }];
    const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 65_536, topics, forgottenTopicsData: [] };
    const to = { nodeId, channel: 'fetch' };
    const fetching = client.send(to, Fetch, request).catch(onlyNetworkErrors);
    // Like librdkafka, the member sends other requests after its long poll, which ends the poll early.
    if (client.random.next() < 0.1) void client.send(to, Metadata, { topics: [] }).catch(onlyNetworkErrors);
    const response = await fetching;
    const fetched = response?.responses[0]?.partitions ?? [];
    let isGood = fetched.length > 0 || response?.errorCode === ErrorCode.NONE;
    for (const one of fetched) {
      const owned = wanted.find(({ partition }) => partition === one.partitionIndex);
      // Skip the partition if it was revoked while the fetch was in flight, even if it has been assigned again since.
      if (owned === undefined || this.#owned.get(owned.partition) !== owned) continue;
      if (!this.#deliver(owned, one)) isGood = false;
    }
    return isGood;
  }

  #deliver(owned: Owned, { errorCode, records }: Fetched): boolean {
    const { history, toleratesCorruption } = this.#options;
    const { partition } = owned;
    if (errorCode !== ErrorCode.NONE) {
      if (isRetriable(errorCode) || toleratesCorruption(sharedTopic, partition)) return false;
      this.#fail(
        'unexpected error code',
        partition,
        `the fetch at offset ${owned.position} failed with ${errorName(errorCode)}`,
      );
    }
    if (records === null) return true;
    for (const { header, bytes } of batchesOf(records)) {
      if (!verifyCrc(bytes, 0, header)) {
        this.#fail('corrupt record served', partition, `the batch at offset ${header.baseOffset} has an invalid CRC`);
      }
      for (const { offset, value } of recordsOf(bytes)) {
        const position = owned.position ?? 0;
        if (offset < position) continue;
        if (offset > position)
          this.#fail('offset skipped', partition, `expected offset ${position}, but received ${offset}`);
        owned.position = offset + 1;
        owned.leaderEpoch = header.partitionLeaderEpoch;
        this.#options.records(partition)?.onSeen(offset, nameOf(value));
        history.delivery.onDelivered(partition, offset);
      }
    }
    return true;
  }

  /** Sometimes sends several commits without waiting for their responses. The last has the current positions. */
  async #commit(): Promise<void> {
    const { client, link } = this.#options;
    const lags = link.isKnown && client.random.next() < 0.3 ? [2, 1, 0] : [0];
    await Promise.all(lags.map((lag) => this.#commitPositions(lag)));
  }

  /** Commits the offset that is `lag` records before each position, unless a higher one may be committed already. */
  async #commitPositions(lag: number): Promise<void> {
    const { client, link, member, history } = this.#options;
    const topicId = client.topicId(sharedTopic);
    const ahead = [...this.#owned.values()].filter(
      ({ position = -1, committed, sent }) => position - lag > committed && position - lag >= sent,
    );
    if (ahead.length === 0 || topicId === undefined) return;
    const attempts = ahead.map((owned) => {
      const { partition, since, position = 0 } = owned;
      const offset = position - lag;
      owned.sent = offset;
      return { owned, offset, notify: history.onCommit(member, { partition, since, offset }) };
    });
    const partitions = attempts.map(({ owned, offset }) => ({
      partitionIndex: owned.partition,
      committedOffset: offset,
      committedLeaderEpoch: owned.leaderEpoch,
      committedMetadata: '',
    }));
    const { groupId, memberId, instanceId: groupInstanceId, epoch: generationIdOrMemberEpoch } = member;
    const topics = [{ name: sharedTopic, topicId, partitions }];
    const request = { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch, topics };
    const reply = await link.call(OffsetCommit, request, { channel: 'offsets' });
    const results = new Map(
      reply?.response.topics[0]?.partitions.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode]),
    );
    for (const { owned, offset, notify } of attempts) {
      const error = results.get(owned.partition);
      notify(error);
      if (error === ErrorCode.NONE) owned.committed = Math.max(owned.committed, offset);
      // Ignore fencing errors here. A fenced member finds out from its next heartbeat.
      else if (error !== undefined) link.mustRetry(error);
    }
  }

  #fail(invariant: string, partition: number, message: string): never {
    throw new Violation(invariant, `${sharedTopic}-${partition}, ${this.#options.member.name}: ${message}`);
  }
}
