/** Summarizes a plan and the moves in progress for DescribeBalancer, a dry run and the metrics. */
import { getOrCreate, must, type Millis, type Steps } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { Blocked, Plan, PlanInput } from '@tidelog/metadata/planner';
import { maxListedMoves, type AlterBalancer, type MoveCause, type ResponseOf } from '@tidelog/protocol';
import { without } from '../lists.ts';
import { settleMs } from './causes.ts';
import * as explain from './explanations.ts';
import { partitionKey, type MovingPartition, type PartitionToPlan } from './plan-input.ts';

type Response = ResponseOf<typeof AlterBalancer>;
export type Report = Readonly<Pick<Response, 'totals' | 'moves' | 'waits'>>;

export const emptyReport: Report = { totals: [], moves: [], waits: [] };

const maxListedPartitions = 10;

export interface ReportFacts extends explain.WaitFacts {
  /** Returns what keeps a move in progress from completing, or undefined if it advances. */
  readonly obstacleOf: (partition: MovingPartition) => Blocked | undefined;
}

export function* reportOf(
  inProgress: readonly MovingPartition[],
  plan: Plan<PartitionToPlan>,
  facts: ReportFacts,
): Steps<Report> {
  const report = new ReportBuilder();
  // A move that the plan redirects counts only once.
  const planned = new Set(plan.moves.map(({ partition }) => partition));
  for (const partition of inProgress.filter((one) => !planned.has(one))) {
    const { replicas, isr, addingReplicas } = partition.image;
    const cause = partition.movingFor;
    const move = { from: without(replicas, addingReplicas), to: partition.replicas, bytes: partition.missingBytes };
    report.addMove(partition, { ...move, cause, isStarted: true }, without(addingReplicas, isr).length);
    const explanation = explainMove(partition, facts);
    if (explanation !== undefined) report.addWait(cause, explanation, partition);
    yield;
  }
  for (const { partition, cause, replicas, newReplicas } of plan.moves) {
    const move = { from: partition.replicas, to: replicas, bytes: newReplicas.size * partition.bytes };
    report.addMove(partition, { ...move, cause, isStarted: false }, newReplicas.size);
    yield;
  }
  for (const wait of plan.waits) {
    report.addWait(wait.cause, explain.blocked(wait.cause, wait, facts), wait.partition);
    yield;
  }
  return report.build();
}

function explainMove(partition: MovingPartition, facts: ReportFacts): explain.Explanation | undefined {
  const obstacle = facts.obstacleOf(partition);
  const explanation = obstacle && explain.blocked(partition.movingFor, obstacle, facts);
  if (partition.reassignedBy === 'balancer') return explanation;
  return explain.clientReassignment({ isStuck: explanation?.needsOperator === true });
}

/** Returns the load of each broker before and after the plan. The moves in progress count as complete in both. */
export function* loadsOf(
  { brokers, partitions }: PlanInput<PartitionToPlan>,
  { moves }: Plan<PartitionToPlan>,
): Steps<Response['brokers']> {
  const none = { replicas: 0, leaders: 0, bytes: 0 };
  const loads = new Map(
    brokers.map(({ id, rack }) => [id, { brokerId: id, rack, before: { ...none }, after: { ...none } }]),
  );
  const targets = new Map(moves.map(({ partition, replicas }) => [partition, replicas]));
  const count = (side: 'before' | 'after', replicas: readonly number[], bytes: number): void => {
    for (const id of replicas) {
      const load = must(loads.get(id))[side];
      load.replicas++;
      load.bytes += bytes;
      if (id === replicas[0]) load.leaders++;
    }
  };
  for (const partition of partitions) {
    count('before', partition.replicas, partition.bytes);
    count('after', targets.get(partition) ?? partition.replicas, partition.bytes);
    yield;
  }
  return [...loads.values()];
}

/** Notices the copies that do not catch up. A copy advances when it lacks fewer bytes than ever before. */
export class CopyProgress {
  #copies = new Map<string, { readonly leastMissing: number; readonly advancedAt: Millis }>();
  /** The copies to a broker share one rate limit, so they are reported only if none of them advances. */
  #stalledBrokers: ReadonlySet<number> = new Set();

  observe(inProgress: readonly PartitionToPlan[], { cluster }: MetadataImage, now: Millis): void {
    const before = this.#copies;
    this.#copies = new Map();
    const stalled = new Set<number>();
    const advancing = new Set<number>();
    for (const partition of inProgress) {
      const { image, missingBytes } = partition;
      // The measurement starts over after a redirection, an election or the restart of a target.
      const targets = image.addingReplicas.map((id) => `${id}@${cluster.brokerEpoch(id)}`);
      const key = [partitionKey(partition.topicId, partition.partition), image.leaderEpoch, ...targets].join();
      const known = before.get(key);
      const hasAdvanced = known === undefined || missingBytes < known.leastMissing;
      const copy = hasAdvanced ? { leastMissing: missingBytes, advancedAt: now } : known;
      this.#copies.set(key, copy);
      const brokers = now - copy.advancedAt >= settleMs ? stalled : advancing;
      for (const id of without(image.addingReplicas, image.isr)) brokers.add(id);
    }
    this.#stalledBrokers = new Set(without([...stalled], [...advancing]));
  }

  /** Returns what keeps a move in progress from completing, or undefined if it advances. */
  obstacleOf(partition: MovingPartition, { cluster }: MetadataImage): Blocked | undefined {
    if (partition.leader < 0) return { obstacle: 'no-leader' };
    const copying = without(partition.image.addingReplicas, partition.isr);
    // After the copy, a move can still wait for its other replicas to be in sync.
    const awaited = copying.length > 0 ? copying : without(partition.replicas, partition.isr);
    const offline = awaited.find((id) => !cluster.isActive(id));
    if (offline !== undefined) return { obstacle: 'broker-unavailable', brokerId: offline };
    const stalled = copying.find((id) => this.#stalledBrokers.has(id));
    return stalled === undefined ? undefined : { obstacle: 'stalled', brokerId: stalled };
  }
}

interface ListedMove {
  readonly cause: MoveCause;
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly bytes: number;
  readonly isStarted: boolean;
}

class ReportBuilder {
  readonly #totals = new Map<MoveCause, Report['totals'][number]>();
  readonly #moves: Report['moves'][number][] = [];
  readonly #waits = new Map<string, explain.ExplainedWait>();

  addMove({ topic, partition }: PartitionToPlan, move: ListedMove, newReplicas: number): void {
    const { cause, from, to, bytes, isStarted } = move;
    const total = getOrCreate(this.#totals, cause, () => ({
      cause,
      partitions: 0,
      inProgress: 0,
      newReplicas: 0,
      bytes: 0,
    }));
    this.#totals.set(cause, {
      cause,
      partitions: total.partitions + 1,
      inProgress: total.inProgress + Number(isStarted),
      newReplicas: total.newReplicas + newReplicas,
      bytes: total.bytes + bytes,
    });
    if (this.#moves.length < maxListedMoves)
      this.#moves.push({ topic, partition, ...move, from: [...from], to: [...to] });
  }

  addWait(cause: MoveCause, explanation: explain.Explanation, waiting: PartitionToPlan | undefined): void {
    const key = `${cause} ${explanation.message}`;
    const { partitionCount = 0, partitions = [] } = this.#waits.get(key) ?? {};
    const added = waiting === undefined ? [] : [{ topic: waiting.topic, partition: waiting.partition }];
    this.#waits.set(key, {
      cause,
      ...explanation,
      partitionCount: partitionCount + added.length,
      partitions: [...partitions, ...added].slice(0, maxListedPartitions),
    });
  }

  build(): Report {
    return { totals: [...this.#totals.values()], moves: this.#moves, waits: [...this.#waits.values()] };
  }
}
