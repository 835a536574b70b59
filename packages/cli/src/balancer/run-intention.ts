/**
 * The options, dry run and progress output of the commands that store an intention in the balancer. The controller
 * moves the replicas, so ending such a command changes nothing.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaError, type Kafka } from '@tidelog/client';
import { counted, MultilineError } from '@tidelog/base';
import {
  alterBalancer,
  describeBalancer,
  previewBalancer,
  totalWork,
  waitText,
  workText,
  type BalancerPlan,
  type BalancerRequest,
  type BalancerStatus,
} from '@tidelog/operations';
import type { MoveCause } from '@tidelog/protocol';
import type { Command } from 'commander';
import { type CommonFlags } from '../support/common-options.ts';
import { printLines } from '../support/escaped-console.ts';
import { printJson } from '../support/output.ts';
import { StatusLine } from '../support/status-line.ts';
import { onStopSignal } from '../support/stop-signal.ts';
import { seconds } from '../support/units.ts';
import { printPlan } from './plan-output.ts';

export interface IntentionFlags extends CommonFlags {
  readonly dryRun?: boolean;
  readonly wait: boolean;
  readonly stallTimeout: string;
}

interface Warning {
  readonly topic?: string;
  readonly message: string;
}

interface Intention {
  readonly request: BalancerRequest;
  /** The causes of the moves and waits that the command shows. */
  readonly causes: readonly MoveCause[];
  readonly isPending: (status: BalancerStatus) => boolean;
  /** Detects a cancellation other than `balancer cancel`, once the intention is no longer pending. */
  readonly wasCanceled?: (status: BalancerStatus) => boolean | Promise<boolean>;
  readonly warnings?: (status: BalancerStatus) => readonly Warning[] | Promise<readonly Warning[]>;
}

interface Outcome {
  /** The intention remains stored after `started`, `interrupted` and `blocked`. */
  readonly state: 'completed' | 'canceled' | 'started' | 'interrupted' | 'blocked';
  /** The number of partitions that were reassigned while the command ran. */
  readonly moved: number;
  readonly left: number;
  /** The waits that need an operator. */
  readonly reasons: readonly string[];
}

const pollIntervalMs = 500;
/** The interval between progress lines if standard error is not a terminal. */
const logIntervalMs = 10_000;
const followUp = 'Follow it with "tidelog balancer status", or cancel it with "tidelog balancer cancel".';

export function withIntentionOptions(command: Command, examples: string): Command {
  const note =
    'The controller moves the replicas, and continues if you interrupt the command. It needs Tidelog.\n' +
    'The dynamic setting balancer.throttled.rate limits the bytes per second and broker.';
  return command
    .option('--dry-run', 'print the planned reassignments without executing them')
    .option('--no-wait', 'exit once the controller has stored the request')
    .option('--stall-timeout <seconds>', 'fail if the moves need an operator for this long', seconds, '300')
    .addHelpText('after', `\nExamples:${examples}\n\n${note}`);
}

/**
 * Stores an intention and shows its progress. For a dry run, prints the plan and returns undefined.
 *
 * @throws {Error} If the cluster has too few brokers for the intention. Nothing is stored then.
 */
export async function runIntention(
  kafka: Kafka,
  flags: IntentionFlags,
  intention: Intention,
): Promise<Outcome | undefined> {
  const { cluster } = kafka;
  const { request } = intention;
  const before = await describeBalancer(cluster);
  const plan = await previewBalancer(cluster, request);
  const warnings = (await intention.warnings?.(before)) ?? [];
  for (const { message } of warnings) console.error(`Warning: ${message}`);
  if (flags.dryRun === true && flags.json === true) printJson({ ...plan, warnings });
  else if (flags.dryRun === true) printPlan(plan);
  const shortage = plan.waits.find(
    ({ cause, obstacle }) => obstacle === 'too-few-brokers' && intention.causes.some((one) => one === cause),
  );
  if (shortage !== undefined) throw new MultilineError(['no partitions were reassigned:', `  ${waitText(shortage)}`]);
  if (flags.dryRun === true) return undefined;

  const stopping = new AbortController();
  using _ = onStopSignal(() => stopping.abort());
  using progress = new Progress(intention.causes, plan);
  await alterBalancer(cluster, request);
  if (!flags.wait) return progress.outcome('started');
  const { signal } = stopping;
  while (!signal.aborted) {
    const status = await describeBalancer(cluster, { signal }).catch((error: unknown) => {
      if (!signal.aborted) progress.onError(error);
    });
    if (status !== undefined && !intention.isPending(status)) {
      const isCanceled = status.cancellations !== before.cancellations || (await intention.wasCanceled?.(status));
      return progress.outcome(isCanceled === true ? 'canceled' : 'completed');
    }
    if (status?.isPlanned === true) progress.onStatus(status);
    if (progress.isBlockedFor(Number(flags.stallTimeout) * 1000)) return progress.outcome('blocked');
    await sleep(pollIntervalMs);
  }
  return progress.outcome('interrupted');
}

/** Shows the remaining work and the waits of some causes on standard error. */
class Progress implements Disposable {
  readonly #causes: readonly string[];
  readonly #line = new StatusLine();
  /** The messages of the waits that have been printed and still last. */
  #printed: readonly string[] = [];
  #loggedAt = -Infinity;
  #total: number;
  #left: number;
  #blocked: { readonly since: number; readonly reasons: readonly string[] } | undefined;

  constructor(causes: readonly string[], { totals, waits }: BalancerPlan) {
    this.#causes = causes;
    this.#left = remainingOf(totalWork(this.#own(totals)), this.#own(waits));
    this.#total = this.#left;
  }

  onStatus(status: BalancerStatus): void {
    const work = totalWork(this.#own(status.totals));
    const waits = this.#own(status.waits);
    // The totals omit the partitions that wait, and are not planned at all while a whole cause waits.
    if (waits.every(({ partitionCount }) => partitionCount > 0)) {
      this.#left = remainingOf(work, waits);
      this.#total = Math.max(this.#total, this.#left);
      this.#show(`${this.#total - this.#left} moved, ${workText({ ...work, partitions: this.#left })}`);
    }
    for (const wait of waits) {
      if (!this.#printed.includes(wait.message)) this.#line.printAbove(`Waiting: ${waitText(wait)}`);
    }
    this.#printed = waits.map(({ message }) => message);
    this.#setReasons(waits.filter(({ needsOperator }) => needsOperator).map(waitText));
  }

  /** An unreachable controller counts as a wait that needs an operator. Other errors are thrown. */
  onError(error: unknown): void {
    if (!(error instanceof KafkaError) || !(error.retriable || error.code === 'TIMED_OUT')) throw error;
    this.#setReasons([`The progress is unknown: ${error.message}`]);
  }

  isBlockedFor(ms: number): boolean {
    return this.#blocked !== undefined && performance.now() - this.#blocked.since >= ms;
  }

  outcome(state: Outcome['state']): Outcome {
    if (state === 'completed') return { state, moved: this.#total, left: 0, reasons: [] };
    return { state, moved: this.#total - this.#left, left: this.#left, reasons: this.#blocked?.reasons ?? [] };
  }

  [Symbol.dispose](): void {
    this.#line.clear();
  }

  #own<T extends { readonly cause: string }>(items: readonly T[]): T[] {
    return items.filter(({ cause }) => this.#causes.includes(cause));
  }

  #setReasons(reasons: readonly string[]): void {
    this.#blocked = reasons.length === 0 ? undefined : { since: this.#blocked?.since ?? performance.now(), reasons };
  }

  #show(text: string): void {
    this.#line.show(text);
    if (process.stderr.isTTY || performance.now() - this.#loggedAt < logIntervalMs) return;
    this.#loggedAt = performance.now();
    console.error(text);
  }
}

/** Counts the waiting partitions too. A move in progress can also wait, and must not count twice. */
function remainingOf(work: { partitions: number; inProgress: number }, waits: BalancerPlan['waits']): number {
  const waiting = waits.reduce((sum, { partitionCount }) => sum + partitionCount, 0);
  return work.partitions + Math.max(0, waiting - work.inProgress);
}

/** Prints `success` if the intention was fulfilled. The exit code is 1 unless it was, or `--no-wait` was given. */
export function printOutcome(outcome: Outcome, success: string | readonly string[], flags: CommonFlags): void {
  const { state, moved, reasons } = outcome;
  if (state !== 'completed' && state !== 'started') process.exitCode = 1;
  if (flags.json === true) return printJson(outcome);
  const lines = {
    completed: [success].flat(),
    canceled: [`The request was canceled after ${counted(moved, 'partition')} had been reassigned.`],
    started: ['The controller has stored the request.', followUp],
    interrupted: ['Stopped waiting. The request remains, and the controller continues to move the replicas.', followUp],
    blocked: [
      'Stopped waiting, because the moves need an operator:',
      ...reasons.map((reason) => `  ${reason}`),
      'The request remains, and the controller continues when it can.',
      followUp,
    ],
  };
  printLines(lines[state]);
}
