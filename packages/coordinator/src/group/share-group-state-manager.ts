/**
 * Initializes, alters and deletes the state of share groups in the share coordinators, as planned by the group
 * coordinator (see share-state-changes.ts). It runs one change per group at a time, so that an initialization cannot
 * overwrite altered offsets, and a deletion cannot overtake an initialization.
 */
import { must, type Logger, type Uuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { SharePartitionKey } from '../share/core/share-partition-key.ts';
import { noOffset, type ShareStateCall } from '../share/core/share-state-calls.ts';
import type { ShareStateClient } from '../share/share-state-client.ts';
import type { Assignment } from './core/modern/assignment.ts';
import type { ShareStateChange, StartOffsets } from './core/share/share-inputs.ts';
import { rejectedPlan, type ShareStatePlan } from './core/share/share-state-changes.ts';
import type { GroupCoordinator } from './group-coordinator.ts';

export interface ShareStateOutcome {
  /** The error for the whole request. */
  readonly error: ErrorCode;
  /** The result for each topic whose state was to be changed. */
  readonly topics: ReadonlyMap<Uuid, ErrorCode>;
}

/** State epoch 0 is below every group epoch, so a repair never replaces existing state. Offset 0 skips no record. */
const repairedState = { stateEpoch: 0, startOffset: 0 };

export class ShareGroupStateManager {
  readonly #groups: GroupCoordinator;
  readonly #client: ShareStateClient;
  readonly #logger: Logger;
  /** The last change that was requested for each group, until it completes. */
  readonly #changes = new Map<string, Promise<unknown>>();

  constructor(groups: GroupCoordinator, client: ShareStateClient, logger: Logger) {
    this.#groups = groups;
    this.#client = client;
    this.#logger = logger;
  }

  /** Starts initializing the group's subscribed partitions, unless a change is in progress. Heartbeats retry it. */
  initialize(groupId: string): void {
    if (!this.#changes.has(groupId)) void this.#change(groupId, { kind: 'initialize' });
  }

  /** Sets the start offsets of an empty group, and creates the group if necessary. */
  alterOffsets(groupId: string, offsets: StartOffsets): Promise<ShareStateOutcome> {
    return this.#change(groupId, { kind: 'alter', offsets });
  }

  /** Deletes the state of an empty group for the given topics or, if null, for all topics. */
  deleteOffsets(groupId: string, topicIds: readonly Uuid[] | null): Promise<ShareStateOutcome> {
    return this.#change(groupId, { kind: 'delete', topicIds });
  }

  /** Initializes the partitions again whose state the share coordinators have lost. Never rejects. */
  async repair(groupId: string): Promise<void> {
    // The first search does not delay other changes. The second one excludes state that they have deleted on purpose.
    if ((await this.#findLost(groupId)).length === 0) return;
    await this.#enqueue(groupId, async () => {
      const lost = await this.#findLost(groupId);
      const results = await this.#client.callAll(
        lost.map((key) => ({ operation: 'initialize', key, ...repairedState })),
      );
      const partitions = results.filter(({ error }) => error === ErrorCode.NONE).length;
      const message =
        'the state of share-partitions was lost; delivering their records again from the log start offset';
      if (partitions > 0) this.#logger.warn({ group: groupId, partitions }, message);
    });
  }

  /** Returns the initialized partitions for which the share coordinator reports no state. */
  async #findLost(groupId: string): Promise<SharePartitionKey[]> {
    const initialized = await this.#groups.call<Assignment>(groupId, {
      input: (to) => ({ type: 'listSharePartitions', groupId, to }),
      failed: () => new Map(),
    });
    const keys = [...initialized].flatMap(([topicId, partitions]) =>
      Array.from(partitions, (partition) => ({ groupId, topicId, partition })),
    );
    const summaries = await this.#client.callAll(keys.map((key) => ({ operation: 'summary', key })));
    return keys.filter((_, index) => {
      const { error, stateEpoch, startOffset } = must(summaries[index]);
      return error === ErrorCode.NONE && stateEpoch === 0 && startOffset === noOffset;
    });
  }

  #change(groupId: string, change: ShareStateChange): Promise<ShareStateOutcome> {
    return this.#enqueue(groupId, () => this.#run(groupId, change));
  }

  async #enqueue<Result>(groupId: string, run: () => Promise<Result>): Promise<Result> {
    const running = this.#changes.get(groupId)?.then(run) ?? run();
    this.#changes.set(groupId, running);
    const outcome = await running;
    if (this.#changes.get(groupId) === running) this.#changes.delete(groupId);
    return outcome;
  }

  async #run(groupId: string, change: ShareStateChange): Promise<ShareStateOutcome> {
    const plan = await this.#groups.call<ShareStatePlan>(groupId, {
      input: (to) => ({ type: 'beginShareChange', groupId, change, to }),
      failed: rejectedPlan,
    });
    const topics = new Map<Uuid, ErrorCode>();
    if (plan.error !== ErrorCode.NONE) return { error: plan.error, topics };
    const deletions = await this.#callAll(this.#deletionsOf(groupId, plan));
    for (const topicId of plan.toDelete) {
      const error = deletions.get(topicId) ?? ErrorCode.NONE;
      // The share coordinator has already dropped the state of a deleted topic.
      topics.set(topicId, error === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? ErrorCode.NONE : error);
    }
    const isGood = (topicId: Uuid): boolean => (topics.get(topicId) ?? ErrorCode.NONE) === ErrorCode.NONE;
    const deleted = plan.toDelete.filter(isGood);
    const initializations = initializationsOf(groupId, plan).filter(({ key }) => isGood(key.topicId));
    for (const [topicId, error] of await this.#callAll(initializations)) {
      // FENCED_STATE_EPOCH means that newer state exists. Members can use that state, so the initialization has
      // succeeded.
      const exists = error === ErrorCode.FENCED_STATE_EPOCH && change.kind === 'initialize';
      topics.set(topicId, exists ? ErrorCode.NONE : error);
    }
    // Mark a topic as initialized only if all its partitions succeeded. Otherwise the remaining partitions would later
    // be treated as newly added, and start at offset 0.
    const progress = { deleted, initialized: new Map([...plan.toInitialize].filter(([topicId]) => isGood(topicId))) };
    if (deleted.length === 0 && progress.initialized.size === 0) return { error: ErrorCode.NONE, topics };
    const error = await this.#groups.call<ErrorCode>(groupId, {
      input: (to) => ({ type: 'finishShareChange', groupId, progress, to }),
      failed: (code) => code,
    });
    return { error, topics };
  }

  #deletionsOf(groupId: string, { toDelete }: ShareStatePlan): ShareStateCall[] {
    return toDelete.flatMap((topicId) => {
      const partitions = this.#groups.image.topics.getById(topicId)?.partitions.keys() ?? [];
      return Array.from(partitions, (partition): ShareStateCall => ({
        operation: 'delete',
        key: { groupId, topicId, partition },
      }));
    });
  }

  /** Returns the first error for each topic, or NONE. */
  async #callAll(calls: readonly ShareStateCall[]): Promise<ReadonlyMap<Uuid, ErrorCode>> {
    const errors = new Map<Uuid, ErrorCode>();
    const results = await this.#client.callAll(calls);
    for (const [index, { key }] of calls.entries()) {
      errors.set(key.topicId, errors.get(key.topicId) || must(results[index]).error);
    }
    return errors;
  }
}

function initializationsOf(groupId: string, { toInitialize, stateEpoch }: ShareStatePlan): ShareStateCall[] {
  return [...toInitialize].flatMap(([topicId, offsets]) =>
    Array.from(offsets, ([partition, startOffset]): ShareStateCall => ({
      operation: 'initialize',
      key: { groupId, topicId, partition },
      stateEpoch,
      startOffset,
    })),
  );
}
