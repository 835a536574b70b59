/**
 * The active controller's loop that moves replicas. docs/design/balancer.md describes its rules.
 *
 *    every second ──▶ cancel moves ──▶ find causes ──▶ collect log sizes ──▶ round: plan, then start moves
 *
 * It keeps no plan between rounds, so a controller failover loses only its timers.
 */
import { counted, must, sameList, type LogEvent, type Millis, type Steps, type Uuid } from '@tidelog/base';
import type { BalancerIntentions } from '@tidelog/metadata';
import { planMoves } from '@tidelog/metadata/planner';
import { ErrorCode, type AlterBalancer, type DescribeBalancer, type ResponseInputOf } from '@tidelog/protocol';
import { isBrokerCordoned } from '../cordoned-directories.ts';
import { changesPerBatch, type DecisionContext, type PeriodicDecision } from '../decision.ts';
import { decideBalancePreferredLeaders } from '../periodic-decisions.ts';
import {
  activeBrokers,
  findCauses,
  findLostBroker,
  isPaused,
  namesOf,
  rebalanceOf,
  Stability,
  type Causes,
  type History,
} from './causes.ts';
import type { ExplainedWait } from './explanations.ts';
import { planFulfillment, planReplacement } from './intentions.ts';
import { cancelMoves } from './moves.ts';
import { movesInProgress, partitionKey, planInputOf } from './plan-input.ts';
import { CopyProgress, emptyReport, loadsOf, reportOf, type Report, type ReportFacts } from './report.ts';
import { planRound, startMoves, type RoundPlan } from './round.ts';

type Preview = ResponseInputOf<typeof AlterBalancer>;
/** Each step gets the current context and returns one decision, which the controller appends before the next step. */
type Round<Result = PeriodicDecision> = Generator<PeriodicDecision, Result, DecisionContext>;

/** How often an unchanged cluster is planned again, because sizes change. Moves in progress also need a report. */
const replanMs = { moving: 3000, waiting: 30_000 };
/** The pause after a round, as a multiple of its duration. */
const pauseFactor = 3;
/** A step of the planner takes time in proportion to the number of brokers. This many take about a millisecond. */
const brokerVisitsAtOnce = 5000;
const nothing: PeriodicDecision = { records: [] };

export class Balancer {
  readonly #stability: Stability;
  readonly #progress = new CopyProgress();
  /** The partitions that the current rebalance has moved. */
  readonly #rebalanced = new Set<string>();
  /** The log directories that are on their way from the `shed` limit down to `fill`. */
  #shedding: ReadonlySet<Uuid> = new Set();
  #round: { readonly steps: Round; readonly startedAt: Millis } | undefined;
  /** What the last round was planned from, unless that round has changed it. */
  #planned: { readonly inputs: readonly unknown[]; readonly at: Millis } | undefined;
  #pausedUntil: Millis = -Infinity;
  #report: Report = emptyReport;
  #reportedIntentions: BalancerIntentions | undefined;
  #causeWaits: readonly ExplainedWait[] = [];
  #loggedWaits: ReadonlySet<string> = new Set();

  /** `now` is the time at which this controller became active. */
  constructor(now: Millis) {
    this.#stability = new Stability(now);
  }

  /** The remaining moves as of the last round, and everything that waits. */
  get report(): Report {
    return { ...this.#report, waits: [...this.#causeWaits, ...this.#report.waits] };
  }

  /** Call it every second, and again soon if the decision is unfinished. */
  decide(context: DecisionContext): PeriodicDecision {
    // A broker that starts or stops can call for other moves than those that the rebalance has made.
    if (this.#stability.observe(context)) this.#rebalanced.clear();
    const decision = this.#round === undefined ? this.#check(context) : this.#continueRound(context);
    return { ...decision, events: [...(decision.events ?? []), ...this.#newWaits()] };
  }

  describe({ image, index, settings }: DecisionContext): ResponseInputOf<typeof DescribeBalancer> {
    const { balancer: intentions, cluster, topics } = image;
    const isDrained = (id: number): boolean => isBrokerCordoned(image, id) && index.replicasOn(id) === 0;
    return {
      errorCode: ErrorCode.NONE,
      ...intentions,
      mode: settings.current['balancer.mode'],
      throttle: settings.current['balancer.throttled.rate'],
      replicationFactors: intentions.replicationFactors.flatMap(({ topicId, replicas }) => {
        const topic = topics.getById(topicId);
        return topic === undefined ? [] : { topic: topic.name, replicationFactor: replicas };
      }),
      drainedBrokers: [...cluster.brokers.keys()].filter(isDrained),
      isPlanned: this.#reportedIntentions === intentions,
      ...this.report,
    };
  }

  /**
   * Returns the steps that plan the requests among these intentions, even if they have to wait. Returns undefined until
   * the brokers have reported their log sizes.
   */
  preview(context: DecisionContext, intentions: BalancerIntentions): Steps<Preview> | undefined {
    const reports = context.sessions.storage.collectSizes(activeBrokers(context.image), context.now);
    if (reports === undefined) return undefined;
    const found = findCauses(context, intentions, this.#history);
    const { drainingBrokers, replicationFactors } = intentions;
    const causes = {
      ...found.causes,
      drainingBrokers,
      replicationFactors,
      rebalance: rebalanceOf(context, intentions),
    };
    const inputSteps = planInputOf(context, { causes, reports, ...this.#history });
    const facts = this.#factsOf(context);
    return (function* () {
      const input = yield* inputSteps;
      const plan = yield* planMoves(input);
      const report = yield* reportOf(yield* movesInProgress(input), plan, facts);
      const brokers = yield* loadsOf(input, plan);
      return { errorCode: ErrorCode.NONE, ...report, waits: [...found.waits, ...report.waits], brokers };
    })();
  }

  get #history(): History {
    return { stability: this.#stability, rebalanced: this.#rebalanced, shedding: this.#shedding };
  }

  /** Does the work that needs no plan, and starts a round if there is a cause. */
  #check(context: DecisionContext): PeriodicDecision {
    const { balancer: intentions } = context.image;
    const fulfilled = planFulfillment(context);
    if (fulfilled.length > 0) return { records: fulfilled, unfinished: true };
    const nodeId = findLostBroker(context, this.#stability);
    if (nodeId !== undefined) {
      const message = `broker ${nodeId} has been offline for replace.lost.replicas.after.ms, and counts as lost`;
      return { records: planReplacement(context, nodeId), events: [{ event: 'self-healing', message, nodeId }] };
    }
    const { records, reasons, hasMoves } = cancelMoves(context, intentions);
    if (records.length > 0) {
      const message = `the balancer canceled ${counted(records.length, 'move')}, because ${[...reasons].join(' and ')}`;
      return { records, events: [{ event: 'balancer', message }] };
    }
    const { causes, waits } = findCauses(context, intentions, this.#history);
    this.#causeWaits = waits;
    if (rebalanceOf(context, intentions) === undefined) this.#rebalanced.clear();
    if (namesOf(causes).length === 0 && !hasMoves) this.#publish(emptyReport, intentions);
    else this.#startRoundIfDue(context, causes, replanMs[hasMoves ? 'moving' : 'waiting']);
    return { records: [], unfinished: this.#round !== undefined };
  }

  /** A round is due if its inputs have changed, or after `intervalMs`. It also needs the brokers' log sizes. */
  #startRoundIfDue(context: DecisionContext, causes: Causes, intervalMs: Millis): void {
    const { image, index, sessions, now } = context;
    const counts = [index.reassigning.total, index.leaderless.total];
    const inputs = [image.cluster, image.balancer, image.configs, namesOf(causes).join(), ...counts];
    const plannedAt = this.#planned && sameList(inputs, this.#planned.inputs) ? this.#planned.at : -Infinity;
    if (now < this.#pausedUntil || now - plannedAt < intervalMs) return;
    const reports = sessions.storage.collectSizes(activeBrokers(image), now);
    if (reports === undefined) return;
    const planning = planRound(planInputOf(context, { causes, reports, ...this.#history }));
    this.#round = { steps: this.#runRound(context, causes, planning), startedAt: now };
    this.#planned = { inputs, at: now };
  }

  *#runRound(first: DecisionContext, causes: Causes, planning: Steps<RoundPlan>): Round {
    const plan = yield* inSlices(planning, first);
    const { starting, endsRebalance, resizedTopics } = plan;
    this.#shedding = plan.shedding;
    this.#progress.observe(isPaused(first) ? [] : plan.inProgress, first.image, first.now);
    const report = yield* inSlices(reportOf(plan.inProgress, plan.remaining, this.#factsOf(first)), first);
    this.#publish(report, first.image.balancer);

    let context = yield nothing;
    for (let at = 0; at < starting.length && !isOutdated(first, context); at += changesPerBatch) {
      const { started, records, events } = startMoves(context, starting.slice(at, at + changesPerBatch));
      if (causes.rebalance !== undefined) {
        for (const { partition } of started) this.#rebalanced.add(partitionKey(partition.topicId, partition.partition));
      }
      context = yield { records, events };
    }
    if (isOutdated(first, context)) return nothing;
    if (!endsRebalance) return { records: planFulfillment(context, { resizedTopics }) };

    let mustElect = causes.rebalance === 'requested' || context.settings.current['auto.leader.rebalance.enable'];
    while (mustElect) {
      const { records, unfinished } = decideBalancePreferredLeaders(context);
      context = yield { records };
      mustElect = unfinished;
    }
    if (isOutdated(first, context)) return nothing;
    const events: LogEvent[] = [{ event: 'balancer', message: 'the rebalance is complete' }];
    return { records: planFulfillment(context, { resizedTopics, isRebalanced: true }), events };
  }

  #factsOf(context: DecisionContext): ReportFacts {
    return {
      bytesPerSecond: context.settings.current['balancer.throttled.rate'],
      mayBeRestarting: (brokerId) => this.#stability.mayBeRestarting(context, brokerId),
      obstacleOf: (move) =>
        isPaused(context) ? { obstacle: 'paused' } : this.#progress.obstacleOf(move, context.image),
    };
  }

  #continueRound(context: DecisionContext): PeriodicDecision {
    const round = must(this.#round);
    const { done, value: decision } = round.steps.next(context);
    if (decision.records.length > 0) this.#planned = undefined;
    if (done !== true) return { ...decision, unfinished: true };
    this.#round = undefined;
    this.#pausedUntil = context.now + pauseFactor * (context.now - round.startedAt);
    return decision;
  }

  #publish(report: Report, intentions: BalancerIntentions): void {
    this.#report = report;
    this.#reportedIntentions = intentions;
  }

  #newWaits(): LogEvent[] {
    const lines = this.report.waits.map(({ cause, message, command }) => {
      return { cause, reason: command === '' ? message : `${message} Run: ${command}` };
    });
    const logged = this.#loggedWaits;
    this.#loggedWaits = new Set(lines.map(({ cause, reason }) => cause + reason));
    return lines
      .filter(({ cause, reason }) => !logged.has(cause + reason))
      .map(({ cause, reason }) => ({ event: 'balancer-waiting', message: `the balancer waits (${cause})`, reason }));
  }
}

/** Runs the planner's steps for about a millisecond in each decision. */
function* inSlices<Result>(steps: Steps<Result>, { image }: DecisionContext): Round<Result> {
  const stepsAtOnce = Math.ceil(brokerVisitsAtOnce / image.cluster.brokers.size);
  for (let count = 1; ; count++) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (count % stepsAtOnce === 0) yield nothing;
  }
}

/** Returns true if a plan is no longer valid as a whole. `startMove` checks each partition. */
function isOutdated(planned: DecisionContext, current: DecisionContext): boolean {
  const { cluster, balancer } = planned.image;
  return current.image.cluster !== cluster || current.image.balancer !== balancer || isPaused(current);
}
