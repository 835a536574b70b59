/** One round of the balancer: it plans from one metadata image, and then starts the moves that fit. */
import { counted, must, type LogEvent, type Steps, type Uuid } from '@tidelog/base';
import { balancerThrottle, type MetadataRecord } from '@tidelog/metadata';
import { planMoves } from '@tidelog/metadata/planner';
import { changesPerBatch, type DecisionContext, type PeriodicDecision } from '../decision.ts';
import { filterEach, without } from '../lists.ts';
import { decideBalancePreferredLeaders } from '../periodic-decisions.ts';
import { paused } from './explanations.ts';
import { planFulfillment } from './intentions.ts';
import { changesBrokers, CopyWindows, startMove, type PlannedMove } from './moves.ts';
import {
  movesInProgress,
  partitionKey,
  planInputOf,
  type MovingPartition,
  type PartitionToPlan,
  type Sources,
} from './plan-input.ts';
import { reportOf, type CopyProgress, type Report } from './report.ts';

/** Each step gets the current context and returns one decision, which the controller appends before the next step. */
export type Round = Generator<PeriodicDecision, PeriodicDecision, DecisionContext>;

export interface RoundOptions extends Sources {
  /** The round adds the partitions that it moves in a rebalance. */
  readonly rebalanced: Set<string>;
  /** The round replaces its contents. */
  readonly shedding: Set<Uuid>;
  readonly progress: CopyProgress;
  readonly onReport: (report: Report) => void;
}

interface Planned {
  /** The moves that change a partition's brokers, and fit into the copy windows. */
  readonly starting: readonly PlannedMove[];
  /** Present if the rebalance has nothing left to copy. These moves only change the order of the replicas. */
  readonly reordering: readonly PlannedMove[] | undefined;
  readonly resizedTopics: ReadonlySet<Uuid>;
}

const nothing: PeriodicDecision = { records: [] };
/** A step of the planner takes time in proportion to the number of brokers. This many take about a millisecond. */
const brokerVisitsAtOnce = 5000;

export function runRound(context: DecisionContext, options: RoundOptions): Round {
  return execute(context, options, plan(context, options, planInputOf(context, options)));
}

function* plan(
  { image, settings, now }: DecisionContext,
  { causes, shedding, progress, onReport }: RoundOptions,
  inputSteps: ReturnType<typeof planInputOf>,
): Steps<Planned> {
  const input = yield* inputSteps;
  const result = yield* planMoves({ ...input, isIncremental: true });
  const inProgress = yield* movesInProgress(input);
  const isPaused = settings.current['balancer.mode'] === 'paused';
  progress.observe(isPaused ? [] : inProgress, now);
  const facts = { image, throttle: balancerThrottle(image.balancer, settings.current) };
  const copying = yield* filterEach(result.moves, changesBrokers);
  const hasRebalanceWait = result.waits.some(({ cause }) => cause === 'rebalance');
  // Reordering is the last step of a rebalance, so one that waits has no such moves to report.
  const reported = hasRebalanceWait ? { ...result, moves: copying } : result;
  onReport(
    yield* reportOf(inProgress, reported, (partition) => (isPaused ? paused : progress.explain(partition, facts))),
  );
  shedding.clear();
  for (const id of copying.flatMap(shedDirectoriesOf)) shedding.add(id);
  const isRebalanced = causes.rebalance !== undefined && copying.length + inProgress.length === 0 && !hasRebalanceWait;
  return {
    starting: yield* withinWindows(copying, inProgress),
    reordering: isRebalanced ? result.moves : undefined,
    resizedTopics: yield* resizedTopicsOf(input.partitions),
  };
}

function* execute(first: DecisionContext, options: RoundOptions, planning: Steps<Planned>): Round {
  const { causes, rebalanced } = options;
  const { cluster, balancer } = first.image;
  /** The partitions are checked one by one, when their move starts. */
  const isOutdated = ({ image, settings }: DecisionContext): boolean =>
    image.cluster !== cluster || image.balancer !== balancer || settings.current['balancer.mode'] === 'paused';

  let step = planning.next();
  for (let visits = 0; step.done !== true; visits += cluster.brokers.size) {
    if (visits >= brokerVisitsAtOnce) {
      visits = 0;
      yield nothing;
    }
    step = planning.next();
  }
  const { starting, reordering, resizedTopics } = step.value;

  let context = yield nothing;
  const moves = reordering ?? starting;
  for (let at = 0; at < moves.length && !isOutdated(context); at += changesPerBatch) {
    const { records, started } = startMoves(context, moves.slice(at, at + changesPerBatch));
    if (causes.rebalance !== undefined) {
      for (const { partition } of started) rebalanced.add(partitionKey(partition.topicId, partition.partition));
    }
    context = yield { records, events: startEvents(started) };
  }
  if (isOutdated(context)) return nothing;
  if (reordering === undefined) return { records: planFulfillment(context, { resizedTopics }) };

  let mustElect = causes.rebalance === 'requested' || context.settings.current['auto.leader.rebalance.enable'];
  while (mustElect) {
    const { records, unfinished } = decideBalancePreferredLeaders(context);
    context = yield { records };
    mustElect = unfinished;
  }
  if (isOutdated(context)) return nothing;
  const events: LogEvent[] = [{ event: 'balancer', message: 'the rebalance is complete' }];
  return { records: planFulfillment(context, { resizedTopics, isRebalanced: true }), events };
}

function shedDirectoriesOf({ cause, partition, replicas }: PlannedMove): Uuid[] {
  if (cause !== 'disk-usage') return [];
  return (partition.directories ?? []).filter((_, at) => !replicas.includes(must(partition.replicas[at])));
}

function* withinWindows(moves: readonly PlannedMove[], inProgress: readonly MovingPartition[]): Steps<PlannedMove[]> {
  const windows = new CopyWindows();
  for (const { image, bytes, movingFor } of inProgress) {
    for (const id of without(image.addingReplicas, image.isr)) windows.add(movingFor, id, bytes);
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
  for (const { topicId, replicationFactor, replicas, isReassigning } of partitions) {
    if (replicationFactor !== undefined) requested.add(topicId);
    if (replicationFactor !== replicas.length || isReassigning === true) unfinished.add(topicId);
    yield;
  }
  return new Set([...requested].filter((topicId) => !unfinished.has(topicId)));
}

function startMoves(
  context: DecisionContext,
  moves: readonly PlannedMove[],
): { readonly records: MetadataRecord[]; readonly started: PlannedMove[] } {
  const records: MetadataRecord[] = [];
  const started: PlannedMove[] = [];
  for (const move of moves) {
    const record = startMove(context, move);
    if (record === undefined) continue;
    records.push(record);
    started.push(move);
  }
  return { records, started };
}

/** Each move also has its own `replicas-changed` event. */
function startEvents(started: readonly PlannedMove[]): LogEvent[] {
  const byCause = Map.groupBy(started, ({ cause }) => cause);
  return Array.from(byCause, ([cause, moves]) => {
    return { event: 'balancer', message: `the balancer reassigns ${counted(moves.length, 'partition')} (${cause})` };
  });
}
