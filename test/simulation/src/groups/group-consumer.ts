/** The base class for a group's consumer processes. Holds the logic that both group protocols share. */
import type { Millis } from '@tidelog/base';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import type { SimClient } from '../workload/sim-client.ts';
import { CoordinatorLink, type Reply } from './coordinator-link.ts';
import type { Coordinators } from './coordinators.ts';
import type { MemberKind } from './group-settings.ts';
import type { GroupHistory } from './oracle/group-history.ts';
import type { GroupMember } from './oracle/group-member.ts';
import { PartitionReader } from './partition-reader.ts';

export interface GroupConsumerOptions {
  readonly client: SimClient;
  readonly kind: MemberKind;
  readonly member: GroupMember;
  readonly history: GroupHistory;
  readonly coordinators: Coordinators;
  readonly records: (partition: number) => PartitionHistory | undefined;
  readonly toleratesCorruption: (topic: string, partition: number) => boolean;
  /** Called when another process has taken over the group instance ID. */
  readonly onFenced: () => void;
}

export abstract class GroupConsumer {
  readonly client: SimClient;
  readonly member: GroupMember;
  readonly reader: PartitionReader;
  /** While true, the consumer sends no heartbeats but keeps fetching and committing. */
  stalls = false;
  /** The send time of the last request that the coordinator accepted. */
  acceptedAt: Millis = -Infinity;
  protected readonly history: GroupHistory;
  protected readonly link: CoordinatorLink;
  readonly #onFenced: () => void;
  #isFenced = false;
  #onGone: (() => void) | undefined;

  constructor({ client, member, history, coordinators, records, toleratesCorruption, onFenced }: GroupConsumerOptions) {
    this.client = client;
    this.member = member;
    this.history = history;
    this.link = new CoordinatorLink({ client, groupId: member.groupId, coordinators });
    this.reader = new PartitionReader({ client, link: this.link, member, history, records, toleratesCorruption });
    this.#onFenced = onFenced;
  }

  /** True if the consumer has its assignment and knows of no pending rebalance. */
  abstract get isSettled(): boolean;

  start(): void {
    this.reader.start();
    this.client.spawn(async () => {
      while (this.#onGone === undefined) {
        if (this.stalls) await this.client.sleep(100);
        else await this.runProtocolRound();
      }
      await this.reader.commit();
      this.reader.revoke();
      if (!this.#isFenced && (await this.sendLeave())) this.history.onLeft(this.member);
      this.#onGone();
    });
  }

  /** Leaves the group after the current request. Calls `onGone` once the leave request has succeeded or failed. */
  leave(onGone: () => void): void {
    this.#onGone ??= onGone;
  }

  /**
   * Records that the coordinator accepted a request from this member. `revokingSince` is the earliest time at which the
   * coordinator can have requested a revocation that is still pending.
   */
  protected onAccepted(reply: Reply<unknown>, revokingSince: Millis = reply.sentAt): void {
    this.acceptedAt = reply.sentAt;
    this.history.onAlive(this.member, reply, revokingSince);
  }

  /** Performs one round of the group protocol and waits until the next one is due. */
  protected abstract runProtocolRound(): Promise<void>;

  /** Sends the leave request. Returns true if the coordinator accepted it. */
  protected abstract sendLeave(): Promise<boolean>;

  /** Ends the process after FENCED_INSTANCE_ID. */
  protected fenced(): void {
    this.#isFenced = true;
    this.reader.revoke();
    this.#onGone ??= () => undefined;
    this.#onFenced();
  }

  /** Drops all partitions without committing and resets the member epoch. */
  protected lose(epoch: number): void {
    this.reader.revoke();
    this.member.epoch = epoch;
  }
}
