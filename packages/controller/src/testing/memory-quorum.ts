/**
 * An in-memory stand-in for `RaftNode` in which the test controls elections and commits. It is not durable, but it
 * keeps the ordering guarantees of `RaftNode`: listeners receive whole batches in order, and learn of a leader change
 * only after all committed batches.
 */
import { metadataTopicId, runSteps } from '@tidelog/base';
import {
  NotLeaderError,
  type CommittedBatch,
  type RaftListener,
  type RaftNode,
  type RaftNodeState,
} from '@tidelog/raft';

type UsedOfNode =
  | 'leaderEndpoint'
  | 'append'
  | 'state'
  | 'subscribe'
  | 'createSnapshot'
  | 'resign'
  | 'rejectKraftVersion'
  | 'upgradeKraftVersion';

export class MemoryQuorum {
  readonly #batches: CommittedBatch[] = [];
  readonly #listeners: { readonly listener: RaftListener; delivered: number }[] = [];
  readonly #node: RaftNode;
  readonly snapshots: { readonly offset: number; readonly epoch: number; readonly values: readonly Buffer[] }[] = [];
  kraftVersion = 1;
  onAppend: (() => void) | undefined;
  #committed = 0;
  #epoch = 0;
  #leads = false;

  constructor() {
    this.#node = this.#asNode();
  }

  get node(): RaftNode {
    return this.#node;
  }

  get uncommittedBatches(): number {
    return this.#batches.length - this.#committed;
  }

  get batches(): readonly CommittedBatch[] {
    return this.#batches;
  }

  get endOffset(): number {
    return (this.#batches.at(-1)?.lastOffset ?? -1) + 1;
  }

  /** Makes this node the leader in a new epoch, discards uncommitted batches and notifies the listeners. */
  lead(): void {
    this.win();
    this.announce();
  }

  /** Elects this node without notifying the listeners yet. */
  win(): void {
    this.#batches.length = this.#committed;
    this.#epoch++;
    this.#leads = true;
    this.#add([]);
  }

  announce(): void {
    for (const { listener } of this.#listeners) {
      listener.onLeaderChange({ leaderId: 1, epoch: this.#epoch, isLeader: true });
    }
    this.commit();
  }

  /** Makes another node the leader and discards uncommitted batches. */
  follow(): void {
    this.#batches.length = this.#committed;
    this.#epoch++;
    this.#leads = false;
    for (const { listener } of this.#listeners) {
      listener.onLeaderChange({ leaderId: 2, epoch: this.#epoch, isLeader: false });
    }
  }

  /** Loses leadership without notifying the listeners. */
  loseSilently(): void {
    this.#leads = false;
  }

  /** Commits all appended batches and delivers them to the listeners. */
  commit(): void {
    this.#committed = this.#batches.length;
    for (const entry of this.#listeners) this.#deliver(entry);
  }

  /** Commits a batch as if another leader had written it. */
  commitFromElsewhere(values: readonly Buffer[]): void {
    this.#add(values);
    this.commit();
  }

  requestSnapshot(): void {
    for (const { listener } of this.#listeners) listener.onSnapshotDue?.();
  }

  #deliver(entry: { readonly listener: RaftListener; delivered: number }): void {
    for (; entry.delivered < this.#committed; entry.delivered++) {
      const batch = this.#batches[entry.delivered];
      const steps = batch && entry.listener.onCommitted(batch);
      if (steps !== undefined) runSteps(steps);
    }
  }

  /** Appends a batch. An empty `values` list stands for a control batch with one record. */
  #add(values: readonly Buffer[]): { baseOffset: number; lastOffset: number } {
    const baseOffset = this.endOffset;
    const lastOffset = baseOffset + Math.max(1, values.length) - 1;
    const records = values.map((value, i) => ({ offset: baseOffset + i, value }));
    this.#batches.push({ baseOffset, lastOffset, epoch: this.#epoch, appendTimestamp: 0, records });
    return { baseOffset, lastOffset };
  }

  #state(): RaftNodeState {
    return {
      role: this.#leads ? 'leader' : 'follower',
      isVoter: true,
      leaderId: this.#leads ? 1 : 2,
      isLeaderConfirmed: true,
      isFreshVoter: false,
      leaderEpoch: this.#epoch,
      durableEpoch: this.#epoch,
      diskFault: undefined,
      votedId: -1,
      highWatermark: this.#committed,
      logStartOffset: 0,
      logEndOffset: this.endOffset,
      kraftVersion: this.kraftVersion,
      voters: [
        { id: 1, directoryId: metadataTopicId, endpoints: [{ name: 'CONTROLLER', host: 'one', port: 9093 }] },
        { id: 2, directoryId: metadataTopicId, endpoints: [{ name: 'CONTROLLER', host: 'two', port: 9093 }] },
      ],
    };
  }

  #asNode(): RaftNode {
    const unused = (): never => {
      throw new Error('MemoryQuorum does not implement this RaftNode method');
    };
    const node: Pick<RaftNode, UsedOfNode> = {
      append: (values, { epoch }) => {
        this.onAppend?.();
        if (this.#leads && epoch === this.#epoch) return this.#add(values);
        throw new NotLeaderError({ leaderId: 2, leaderEpoch: this.#epoch, detail: 'not the leader' });
      },
      state: () => this.#state(),
      leaderEndpoint: () => (this.#epoch === 0 ? undefined : { nodeId: this.#leads ? 1 : 2, host: 'host', port: 9093 }),
      resign: () => this.follow(),
      rejectKraftVersion: ({ version }) =>
        version < this.kraftVersion ? 'kraft.version cannot be downgraded' : undefined,
      upgradeKraftVersion: ({ version }) => {
        this.kraftVersion = version;
        this.#add([]);
      },
      subscribe: (listener) => {
        const entry = { listener, delivered: 0 };
        this.#listeners.push(entry);
        this.#deliver(entry);
        return () => this.#listeners.splice(this.#listeners.indexOf(entry), 1);
      },
      createSnapshot: ({ offset, epoch }, values) => {
        this.snapshots.push({ offset, epoch, values: [...values] });
        return Promise.resolve(true);
      },
    };
    return new Proxy(node, { get: (target, key) => Reflect.get(target, key) ?? unused }) as RaftNode;
  }
}
