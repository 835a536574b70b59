/** The options, dry run and progress output of the commands that reassign partitions and wait for the result. */
import { partitionName, type Kafka } from '@tidelog/client';
import { bytesText, counted } from '@tidelog/base';
import {
  previewPlan,
  ReassignmentLoop,
  type ClusterSnapshot,
  type ReassignmentGoal,
  type ReassignmentOutcome,
} from '@tidelog/operations';
import type { Command } from 'commander';
import { wholeNumber, type CommonFlags } from '../support/common-options.ts';
import { printLines } from '../support/escaped-console.ts';
import { printJson, printTable } from '../support/output.ts';
import { StatusLine } from '../support/status-line.ts';
import { onStopSignal } from '../support/stop-signal.ts';
import { byteCount } from '../support/units.ts';

export interface GoalFlags extends CommonFlags {
  readonly dryRun?: boolean;
  readonly throttle?: string;
  readonly stallTimeout: string;
}

/** The interval between progress lines if standard error is not a terminal. */
const logIntervalMs = 10_000;

export function withGoalOptions(command: Command, examples: string): Command {
  const resuming = 'If the command is interrupted, reassignments in progress continue. Run it again to resume.';
  return command
    .option('--dry-run', 'print the planned reassignments without executing them')
    .option('--throttle <bytes>', 'replication throttle per broker, in bytes per second, such as 50MB', byteCount)
    .option('--stall-timeout <seconds>', 'abort if there is no progress for this long', wholeNumber, '300')
    .addHelpText('after', `\nExamples:${examples}\n\n${resuming}`);
}

/** Prints the warnings about a goal, and for a dry run also its plan. */
export async function previewGoal(
  { admin }: Kafka,
  goal: ReassignmentGoal,
  snapshot: ClusterSnapshot,
  flags: GoalFlags,
): Promise<void> {
  const plan = goal.plan(snapshot, { isFirstRound: true });
  const preview = await previewPlan(admin, plan, snapshot);
  for (const { message } of preview.warnings) console.error(`Warning: ${message}`);
  if (flags.dryRun !== true) return;
  const current = new Map(snapshot.partitions.map((partition) => [partitionName(partition), partition.replicas]));
  const moves = plan.moves.map((move) => {
    const { topic, partition, replicas: to, adding } = move;
    const bytes = adding.length * snapshot.sizeOf(move);
    return { topic, partition, from: current.get(partitionName(move)) ?? [], to, bytes };
  });
  if (flags.json === true) return printJson({ ...preview, leaderships: plan.leaderTransfers.length, moves });
  if (moves.length === 0)
    return console.log(`Nothing to reassign; ${counted(preview.inProgress, 'reassignment')} in progress.`);
  printTable(moves, [
    { title: 'PARTITION', value: partitionName },
    { title: 'REPLICAS', value: ({ from }) => from.join(',') },
    { title: 'NEW REPLICAS', value: ({ to }) => to.join(',') },
    { title: 'TO COPY', value: ({ bytes }) => bytesText(bytes), right: true },
  ]);
  console.log('');
  printTable(preview.brokers, [
    { title: 'BROKER', value: ({ nodeId }) => nodeId, right: true },
    { title: 'RACK', value: ({ rack }) => rack ?? '-' },
    { title: 'REPLICAS', value: ({ before, after }) => `${before.replicas} -> ${after.replicas}` },
    { title: 'PREFERRED LEADERS', value: ({ before, after }) => `${before.leaders} -> ${after.leaders}` },
  ]);
  const copied = `${counted(preview.newReplicas, 'replica')} (${bytesText(preview.bytes)})`;
  printLines(['', `Would reassign ${counted(moves.length, 'partition')} and copy ${copied}.`]);
}

/** Reassigns partitions until the goal is reached, the reassignments stall or the user interrupts the command. */
export async function runGoal(kafka: Kafka, goal: ReassignmentGoal, flags: GoalFlags): Promise<ReassignmentOutcome> {
  const status = new StatusLine();
  const stopping = new AbortController();
  using _ = onStopSignal(() => stopping.abort());
  let lastReasons = '';
  let loggedAt = -Infinity;
  const loop = new ReassignmentLoop(kafka, {
    goal,
    throttle: flags.throttle === undefined ? undefined : Number(flags.throttle),
    stallTimeoutMs: Number(flags.stallTimeout) * 1000,
    signal: stopping.signal,
    onProgress: ({ moved, left, bytes, reasons }) => {
      const line = `${moved} of ${counted(moved + left, 'partition')} moved, ${bytesText(bytes)} remaining`;
      status.show(line);
      if (!process.stderr.isTTY && performance.now() - loggedAt >= logIntervalMs) {
        loggedAt = performance.now();
        console.error(line);
      }
      // Ignore the elapsed seconds when comparing, so that unchanged reasons are printed only once.
      const text = reasons.join('\n').replaceAll(/\d+ s:/g, '');
      if (text !== lastReasons && reasons.length > 0)
        status.printAbove('No progress:', ...reasons.map((reason) => `  ${reason}`));
      lastReasons = text;
    },
  });
  return await loop.run().finally(() => status.clear());
}

/** Prints `success` if the goal was reached. Otherwise prints how to resume, and sets the exit code to 1. */
export function printOutcome(
  outcome: ReassignmentOutcome,
  success: string | readonly string[],
  flags: CommonFlags,
): void {
  const { moved, left, reasons } = outcome;
  if (left > 0) process.exitCode = 1;
  if (flags.json === true) return printJson(outcome);
  if (left === 0) return printLines([success].flat());
  if (reasons.length > 0)
    printLines(['Aborted because there was no progress:', ...reasons.map((reason) => `  ${reason}`)]);
  console.log(`${counted(left, 'partition')} remaining, ${moved} reassigned.`);
  console.log('Reassignments in progress will continue. Run the same command again to resume.');
}
