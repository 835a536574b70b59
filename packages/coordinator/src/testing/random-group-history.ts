/**
 * Base class for randomized tests of one group under either protocol. It picks weighted random actions, replays the log
 * into a second `GroupCore`, and tracks the committed offsets.
 *
 * Each consumer starts at the committed offset and commits only higher offsets. So if the coordinator accepts a commit
 * that does not advance the offset, two consumers must have been allowed to commit to the same partition.
 */
import { assert, SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { GroupCore } from '../group/core/group-core.ts';
import { commitOffset, fetchOffset, type CommitSpec } from './classic-members.ts';
import type { GroupHarness } from './group-harness.ts';

/** The relative frequency of each random action. */
interface Weights {
  readonly join: number;
  /** A consumer sends its next protocol request. */
  readonly sendNext: number;
  readonly commit: number;
  readonly leave: number;
  /** A consumer stops sending requests but keeps its member ID and assignment. */
  readonly crash: number;
  /** A crashed consumer commits an offset with its old identity. */
  readonly zombieCommit: number;
  readonly pause: number;
  readonly failOver: number;
  readonly failAppends: number;
  readonly grow: number;
}

export interface RandomGroupOptions {
  readonly harness: GroupHarness;
  readonly seed: number;
  readonly weights: Weights;
  readonly groupId: string;
  readonly partitions: number;
  readonly maxPartitions: number;
  readonly maxConsumers: number;
  readonly longestPauseMs: number;
  /** The error names that a fenced member may receive for a commit. */
  readonly rejections: readonly string[];
}

export abstract class RandomGroupHistory<Consumer> {
  readonly random: SeededRandom;
  readonly committed: number[] = [];
  partitions: number;
  readonly #options: RandomGroupOptions;
  readonly #actions: readonly (readonly [weight: number, action: () => void])[];
  readonly #follower: GroupCore;
  #followed = 0;

  constructor(options: RandomGroupOptions) {
    const { harness, seed, weights, partitions, maxConsumers, longestPauseMs } = options;
    this.#options = options;
    this.random = new SeededRandom(seed);
    this.partitions = partitions;
    harness.createTopic('t', partitions);
    this.#follower = harness.replayed();
    const toOne = (action: (consumer: Consumer) => void) => (): void => {
      const consumer = this.pick(this.all());
      if (consumer !== undefined) action(consumer);
    };
    this.#actions = [
      [weights.join, () => this.all().length < maxConsumers && this.join()],
      [weights.sendNext, toOne((consumer) => this.sendNext(consumer))],
      [weights.commit, toOne((consumer) => this.commit(consumer))],
      [weights.leave, toOne((consumer) => this.leave(consumer))],
      [weights.crash, toOne((consumer) => this.crash(consumer))],
      [weights.zombieCommit, () => this.zombieCommit()],
      [weights.pause, () => harness.wait(this.random.below(longestPauseMs))],
      [weights.failOver, () => harness.failOver()],
      [weights.failAppends, () => this.#failAppends()],
      [weights.grow, () => this.#grow()],
    ];
  }

  step(): void {
    let dice = this.random.below(this.#actions.reduce((sum, [weight]) => sum + weight, 0));
    for (const [weight, action] of this.#actions) {
      if (dice < weight) return action();
      dice -= weight;
    }
  }

  protected abstract all(): Consumer[];
  protected abstract join(): void;
  protected abstract sendNext(consumer: Consumer): void;
  protected abstract commit(consumer: Consumer): void;
  protected abstract leave(consumer: Consumer): void;
  protected abstract crash(consumer: Consumer): void;
  protected abstract zombieCommit(): void;
  /** Like `sendNext`, but called while appends are blocked, so the response may be lost. */
  protected abstract sendNextWhileBlocked(consumer: Consumer): void;
  protected abstract onGrown(): void;

  protected pick<T>(from: readonly T[]): T | undefined {
    return from[this.random.below(Math.max(1, from.length))];
  }

  /** Returns an offset a few records after `position`. */
  protected offsetAfter(position: number | undefined): number {
    return (position ?? 0) + 1 + this.random.below(5);
  }

  /** Commits an offset and returns true if it was accepted. Asserts that it is rejected if `expectRejection` is set. */
  protected tryToCommit(
    spec: CommitSpec & { readonly partition: number },
    { expectRejection }: { expectRejection: boolean },
  ): boolean {
    const { memberId, partition, offset } = spec;
    const result = commitOffset(this.#options.harness, spec);
    if (expectRejection) this.mustBeRejected(spec, result);
    if (result !== 'NONE') return false;
    const before = this.committed[partition] ?? -1;
    assert(offset > before, () => `${memberId} moved partition ${partition} back from offset ${before} to ${offset}`);
    this.committed[partition] = offset;
    return true;
  }

  protected mustBeRejected({ memberId, partition }: CommitSpec, result: string): void {
    assert(
      this.#options.rejections.includes(result),
      () => `commit by fenced member ${memberId} for partition ${partition} returned ${result}`,
    );
  }

  protected committedOffset(partition: number): number {
    const { harness, groupId } = this.#options;
    return Number(fetchOffset(harness, { groupId, partition }));
  }

  /** Returns a second `GroupCore` that has replayed the whole log. */
  protected replayed(): GroupCore {
    const { log } = this.#options.harness;
    for (; this.#followed < log.length; this.#followed++) {
      const record = log[this.#followed];
      if (record !== undefined) this.#follower.load({ ...record, offset: this.#followed, producerId: -1 });
    }
    return this.#follower;
  }

  protected checkOffsets(): void {
    for (let partition = 0; partition < this.partitions; partition++) {
      const promised = this.committed[partition] ?? -1;
      const found = this.committedOffset(partition);
      assert(found === promised, () => `partition ${partition} has committed offset ${found}, expected ${promised}`);
    }
  }

  /** Blocks appends while a few consumers send requests, then either commits or fails those appends. */
  #failAppends(): void {
    const { harness } = this.#options;
    harness.holds = true;
    for (const consumer of this.all().slice(0, 1 + this.random.below(3))) this.sendNextWhileBlocked(consumer);
    if (this.random.below(2) === 0) harness.commit();
    else harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
    harness.holds = false;
  }

  #grow(): void {
    const { harness, maxPartitions } = this.#options;
    if (this.partitions >= maxPartitions) return;
    harness.growTopic('t', ++this.partitions);
    this.onGrown();
  }
}

export function offsetsOf(core: GroupCore, groupId: string): unknown {
  return [...(core.offsets.ofGroup(groupId) ?? [])].map(([topic, of]) => [topic, new Map(of)]);
}
