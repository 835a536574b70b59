/** The parts of one round of the balancer: the plan for one metadata image, and the start of its moves. */
import { counted, must, type LogEvent, type Steps, type Uuid } from '@tidelog/base';
import type { MetadataRecord } from '@tidelog/metadata';
import { planMoves, type Plan, type PlanInput } from '@tidelog/metadata/planner';
import type { DecisionContext } from '../decision.ts';
import { filterEach, without } from '../lists.ts';
import { changesBrokers, CopyWindows, startMove, type PlannedMove } from './moves.ts';
import { movesInProgress, type MovingPartition, type PartitionToPlan } from './plan-input.ts';

export interface RoundPlan {
  readonly inProgress: readonly MovingPartition[];
  /** All moves and waits that remain after those in progress, for the report. */
  readonly remaining: Plan<PartitionToPlan>;
  /** The moves that this round starts. */
  readonly starting: readonly PlannedMove[];
  /** True if the rebalance has nothing left to copy. `starting` then only changes the order of the replicas. */
  readonly endsRebalance: boolean;
  /** The log directories from which replicas must move because of their disk usage. */
  readonly shedding: ReadonlySet<Uuid>;
  readonly resizedTopics: ReadonlySet<Uuid>;
}

export function* planRound(inputSteps: Steps<PlanInput<PartitionToPlan>>): Steps<RoundPlan> {
  const input = yield* inputSteps;
  const { moves, waits } = yield* planMoves({ ...input, isIncremental: true });
  const inProgress = yield* movesInProgress(input);
  const copying = yield* filterEach(moves, changesBrokers);
  const hasRebalanceWait = waits.some(({ cause }) => cause === 'rebalance');
  const hasCopies = copying.length > 0 || inProgress.length > 0;
  const endsRebalance = input.rebalance !== undefined && !hasCopies && !hasRebalanceWait;
  return {
    inProgress,
    // Reordering is the last step of a rebalance, so one that waits has no such moves to report.
    remaining: { moves: hasRebalanceWait ? copying : moves, waits },
    starting: endsRebalance ? moves : yield* withinWindows(copying, inProgress),
    endsRebalance,
    shedding: new Set(copying.flatMap(shedDirectoriesOf)),
    resizedTopics: yield* resizedTopicsOf(input.partitions),
  };
}

interface StartedMoves {
  readonly started: readonly PlannedMove[];
  readonly records: readonly MetadataRecord[];
  readonly events: readonly LogEvent[];
}

/** Starts those of the moves whose plan is still valid. */
export function startMoves(context: DecisionContext, moves: readonly PlannedMove[]): StartedMoves {
  const records: MetadataRecord[] = [];
  const started: PlannedMove[] = [];
  for (const move of moves) {
    const record = startMove(context, move);
    if (record === undefined) continue;
    records.push(record);
    started.push(move);
  }
  return { started, records, events: startEvents(started) };
}

function shedDirectoriesOf({ cause, partition, replicas }: PlannedMove): Uuid[] {
  if (cause !== 'disk-usage') return [];
  return (partition.directories ?? []).filter((_, at) => !replicas.includes(must(partition.replicas[at])));
}

function* withinWindows(moves: readonly PlannedMove[], inProgress: readonly MovingPartition[]): Steps<PlannedMove[]> {
  const windows = new CopyWindows();
  for (const { image, bytes, movingFor, reassignedBy } of inProgress) {
    const copying = reassignedBy === 'balancer' ? without(image.addingReplicas, image.isr) : [];
    for (const id of copying) windows.add(movingFor, id, bytes);
    yield;
  }
  return yield* filterEach(moves, ({ cause, newReplicas, partition: { bytes } }) => {
    const targets = [...newReplicas.keys()];
    if (!targets.every((id) => windows.admits(cause, id, bytes))) return false;
    for (const id of targets) windows.add(cause, id, bytes);
    return true;
  });
}

/** Returns the topics whose partitions all have their requested replication factor. */
function* resizedTopicsOf(partitions: readonly PartitionToPlan[]): Steps<ReadonlySet<Uuid>> {
  const requested = new Set<Uuid>();
  const unfinished = new Set<Uuid>();
  for (const { topicId, replicationFactor, replicas, reassignedBy } of partitions) {
    if (replicationFactor !== undefined) requested.add(topicId);
    if (replicationFactor !== replicas.length || reassignedBy !== undefined) unfinished.add(topicId);
    yield;
  }
  return new Set([...requested].filter((topicId) => !unfinished.has(topicId)));
}

/** Each move also has its own `replicas-changed` event. */
function startEvents(started: readonly PlannedMove[]): LogEvent[] {
  const byCause = Map.groupBy(started, ({ cause }) => cause);
  return Array.from(byCause, ([cause, moves]) => {
    return { event: 'balancer', message: `the balancer reassigns ${counted(moves.length, 'partition')} (${cause})` };
  });
}
