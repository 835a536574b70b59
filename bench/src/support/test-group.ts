/**
 * Runs many members of one consumer group in this process, each with its own connection, and detects when the group is
 * stable.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { Metadata } from '@tidelog/protocol';
import type { Assignor } from './classic-assignors.ts';
import { ClassicMember } from './classic-member.ts';
import { ConsumerMember } from './consumer-member.ts';
import type { GroupMember, MemberOptions } from './group-member.ts';

export type GroupKind = Assignor | 'consumer';

export interface TestGroupOptions {
  readonly kind: GroupKind;
  readonly port: number;
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: number;
  readonly size: number;
}

export class TestGroup implements Disposable {
  readonly members: readonly GroupMember[];
  readonly #options: TestGroupOptions;
  readonly #connections: readonly Connection[];
  #present: GroupMember[] = [];
  #failed: Error | undefined;
  #onStable: (() => void) | undefined;

  private constructor(options: TestGroupOptions, connections: readonly Connection[], topicId: string) {
    this.#options = options;
    this.#connections = connections;
    const { kind, groupId, topic, partitions } = options;
    this.members = connections.map((connection) => {
      const own: MemberOptions = { connection, groupId, topic, partitions, onChange: () => this.#checkStable() };
      return kind === 'consumer'
        ? new ConsumerMember({ ...own, topicId })
        : new ClassicMember({ ...own, assignor: kind });
    });
  }

  /** Creates and connects the members without joining the group. */
  static async prepare(options: TestGroupOptions): Promise<TestGroup> {
    const connections = Array.from({ length: options.size }, () => connectTo(options.port));
    await Promise.all(connections.map((connection) => connection.versions()));
    const request = { topics: [{ name: options.topic }], allowAutoTopicCreation: false };
    const { topics } = (await connections[0]?.send(Metadata, request, { version: 12 })) ?? { topics: [] };
    return new TestGroup(options, connections, topics[0]?.topicId ?? '');
  }

  /** Starts one member every `everyMs` ms. Returns the milliseconds from the last join until the group is stable. */
  async join(everyMs: number): Promise<number> {
    for (const [i, member] of this.members.entries()) {
      if (everyMs > 0 && i > 0) await sleep(everyMs);
      this.#present.push(member);
      member.run().catch((error: unknown) => {
        this.#failed ??= error instanceof Error ? error : new Error(String(error));
        this.#onStable?.();
      });
    }
    return await this.#waitUntilStable();
  }

  /**
   * Removes one member. Returns the time until the group is stable, and the number of partitions revoked from others.
   */
  async leave(): Promise<{ readonly tookMs: number; readonly revoked: number }> {
    const [gone, ...others] = this.#present;
    if (gone === undefined) throw new Error('the group has no members');
    const revokedCount = (): number => others.reduce((sum, member) => sum + member.revokedCount, 0);
    const before = revokedCount();
    this.#present = others;
    await gone.leave();
    const tookMs = await this.#waitUntilStable();
    return { tookMs, revoked: revokedCount() - before };
  }

  /** Stops all members without leaving the group. */
  stop(): void {
    for (const member of this.members) member.stop();
  }

  [Symbol.dispose](): void {
    // Mark the group as failed before closing its connections, so that the resulting errors of in-flight requests are
    // ignored.
    this.#failed ??= new Error('the group is disposed');
    this.stop();
    for (const connection of this.#connections) connection.close();
  }

  async #waitUntilStable(): Promise<number> {
    const from = performance.now();
    const timeout = setTimeout(() => this.#fail(), 120_000);
    await new Promise<void>((resolve) => {
      this.#onStable = resolve;
      this.#checkStable();
    });
    clearTimeout(timeout);
    this.#onStable = undefined;
    if (this.#failed !== undefined) throw this.#failed;
    return performance.now() - from;
  }

  #fail(): void {
    this.#failed ??= new Error(`group ${this.#options.groupId} did not stabilize within two minutes`);
    this.#onStable?.();
  }

  #checkStable(): void {
    if (this.#onStable !== undefined && this.#isStable()) this.#onStable();
  }

  /** Returns true if all members are stable, each has its fair share, and every partition has exactly one owner. */
  #isStable(): boolean {
    const { kind, partitions } = this.#options;
    const fair = Math.floor(partitions / this.#present.length);
    const generation = this.#present[0]?.stableGeneration;
    if (generation === undefined) return false;
    const owned = new Set<number>();
    let count = 0;
    for (const { stableGeneration, assigned } of this.#present) {
      const isIn = kind === 'consumer' ? stableGeneration !== undefined : stableGeneration === generation;
      if (!isIn || assigned.size < fair || assigned.size > fair + 1) return false;
      for (const partition of assigned) owned.add(partition);
      count += assigned.size;
    }
    return count === partitions && owned.size === partitions;
  }
}
