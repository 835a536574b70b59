/** `tidelog brokers`: lists brokers, and drains them before they are decommissioned. */
import { partitionName, type Kafka } from '@tidelog/client';
import { counted } from '@tidelog/core';
import {
  unplaceableReason,
  readClusterSnapshot,
  planDrain,
  type DrainPlan,
  type ClusterSnapshot,
} from '@tidelog/operations';
import type { Command } from 'commander';
import { cordonBrokers, cordonedKey } from '../drain/cordon.ts';
import { BrokerDrain, type DrainOutcome } from '../drain/drain-brokers.ts';
import { bytesText } from '../support/bytes-text.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';
import { StatusLine } from '../support/status-line.ts';
import { onStopSignal } from '../support/stop-signal.ts';
import { describeCluster, showBrokers } from './cluster.ts';
import { byteCount } from '../support/units.ts';

interface DrainFlags extends CommonFlags {
  readonly dryRun?: boolean;
  readonly throttle?: string;
  readonly stallTimeout: string;
}

const examples = `
Examples:
  tidelog brokers drain 3 --dry-run                show the planned reassignments
  tidelog brokers drain 3 --throttle 50000000      throttle replication to 50 MB/s per broker

If the command is interrupted, reassignments in progress continue. Run it again to resume the drain.`;

export function addBrokers(program: Command): void {
  const brokers = program.command('brokers').description('list brokers and drain them for decommissioning');
  withCommonOptions(brokers.command('list').description('list all registered brokers, including fenced ones')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => showBrokers(kafka, flags)),
  );
  withCommonOptions(brokers.command('drain <id...>').description('move all leadership and replicas to other brokers'))
    .option('--dry-run', 'print the planned reassignments without executing them')
    .option('--throttle <bytes>', 'replication throttle per broker, in bytes per second, such as 50MB', byteCount)
    .option('--stall-timeout <seconds>', 'abort if there is no progress for this long', wholeNumber, '300')
    .addHelpText('after', examples)
    .action((ids: string[], flags: DrainFlags) => withClient(flags, (kafka) => drain(kafka, ids, flags)));
}

async function drain(kafka: Kafka, texts: readonly string[], flags: DrainFlags): Promise<void> {
  const drained = await knownBrokers(kafka, texts);
  const look = await readClusterSnapshot(kafka);
  const plan = planDrain({ ...look, drained, redirect: true });
  const [unplaceable] = plan.unplaceable;
  if (unplaceable !== undefined) throw new Error(`no partitions were reassigned: ${unplaceableReason(unplaceable)}`);
  if (flags.dryRun === true) return showPlan(plan, look, flags);
  // Cordon the brokers first, so that they get no new replicas during the drain. Continue if that fails, because not
  // every cluster supports cordoning.
  const isCordoned = await cordonBrokers(kafka.admin, drained, true).then(
    () => true,
    (error: unknown) => {
      console.error(`Warning: cordoning failed, so the drained brokers may be assigned new replicas: ${String(error)}`);
      return false;
    },
  );
  const outcome = await run(kafka, drained, flags);
  const next = outcome.left === 0 ? await nextSteps(kafka, drained, { isCordoned }) : [];
  if (flags.json === true) printJson({ brokers: [...drained], ...outcome, next });
  else for (const line of outcome.left === 0 ? next : unfinishedSummary(outcome)) console.log(line);
  if (outcome.left > 0) process.exitCode = 1;
}

async function knownBrokers(kafka: Kafka, texts: readonly string[]): Promise<Set<number>> {
  const { brokers } = await describeCluster(kafka);
  const ids = texts
    .flatMap((text) => text.split(','))
    .map((text) => {
      const broker = brokers.find(({ nodeId }) => String(nodeId) === text.trim());
      if (broker !== undefined) return broker.nodeId;
      throw new Error(
        `unknown broker "${text}". Registered brokers: ${brokers.map(({ nodeId }) => nodeId).join(', ')}`,
      );
    });
  return new Set(ids);
}

async function run(kafka: Kafka, drained: ReadonlySet<number>, flags: DrainFlags): Promise<DrainOutcome> {
  const status = new StatusLine();
  const stopping = new AbortController();
  using _ = onStopSignal(() => stopping.abort());
  let lastReasons = '';
  const outcome = await new BrokerDrain(kafka, {
    drained,
    throttle: flags.throttle === undefined ? undefined : Number(flags.throttle),
    stallTimeoutMs: Number(flags.stallTimeout) * 1000,
    signal: stopping.signal,
    onProgress: (line) => status.show(line),
    onStuck: (reasons) => {
      // Ignore the elapsed seconds when comparing, so that unchanged reasons are printed only once.
      const text = reasons.join('\n').replaceAll(/\d+ s:/g, '');
      if (text !== lastReasons && reasons.length > 0) status.printAbove(`No progress:\n  ${reasons.join('\n  ')}`);
      lastReasons = text;
    },
  }).run();
  status.clear();
  return outcome;
}

function unfinishedSummary({ moved, left, reasons }: DrainOutcome): string[] {
  const what = `${counted(left, 'partition')} remaining, ${moved} reassigned.`;
  const why =
    reasons.length === 0 ? [] : ['Aborted because there was no progress:', ...reasons.map((reason) => `  ${reason}`)];
  return [...why, what, 'Reassignments in progress will continue. Run the same command again to resume the drain.'];
}

function showPlan({ leaderTransfers, moves, inProgress }: DrainPlan, look: ClusterSnapshot, flags: CommonFlags): void {
  const before = new Map(look.partitions.map((partition) => [partitionName(partition), partition.replicas]));
  const rows = moves.map((move) => {
    const { topic, partition, replicas: to } = move;
    return { topic, partition, from: before.get(partitionName(move)) ?? [], to, bytes: look.sizeOf(move) };
  });
  if (flags.json === true)
    return printJson({ leaderships: leaderTransfers.length, inProgress: inProgress.length, moves: rows });
  if (rows.length === 0)
    return console.log(`Nothing to reassign; ${counted(inProgress.length, 'reassignment')} in progress.`);
  printTable(rows, [
    { title: 'PARTITION', value: partitionName },
    { title: 'REPLICAS', value: ({ from }) => from.join(',') },
    { title: 'NEW REPLICAS', value: ({ to }) => to.join(',') },
    { title: 'SIZE', value: ({ bytes }) => bytesText(bytes), right: true },
  ]);
  const bytes = bytesText(rows.reduce((total, row) => total + row.bytes, 0));
  console.log(
    `\nWould reassign ${counted(rows.length, 'partition')} (${bytes}), after ` +
      `${counted(leaderTransfers.length, 'leader change')}.`,
  );
}

/** Returns the instructions for finishing the decommissioning. */
async function nextSteps(
  kafka: Kafka,
  drained: ReadonlySet<number>,
  { isCordoned }: { readonly isCordoned: boolean },
): Promise<string[]> {
  const { voters, isStatic } = await quorumOf(kafka);
  return Array.from(drained).flatMap((id) => {
    const directoryId = voters.get(id);
    const remove = `tidelog quorum remove-controller --controller-id ${id} --controller-directory-id ${directoryId}`;
    const isStaticVoter = isStatic && directoryId !== undefined;
    return [
      isCordoned
        ? `Broker ${id} has no replicas left and is cordoned, so it will not be assigned new ones.`
        : `Broker ${id} has no replicas left, but may be assigned new ones because setting ${cordonedKey} failed.`,
      ...(isStaticVoter ? ['It is listed in controller.quorum.voters, so stopping it takes one voter offline.'] : []),
      'To decommission it, stop it and run:',
      ...(directoryId === undefined || isStatic ? [] : [`  ${remove}`]),
      `  tidelog cluster unregister --id ${id}`,
      `To keep it instead, run: tidelog configs alter --broker ${id} --delete-config ${cordonedKey}`,
    ];
  });
}

interface Quorum {
  /** The directory ID of each voter, by node ID. */
  readonly voters: ReadonlyMap<number, string>;
  /** True for a static quorum (kraft.version 0), whose voters are set by controller.quorum.voters. */
  readonly isStatic: boolean;
}

async function quorumOf({ admin }: Kafka): Promise<Quorum> {
  const { voters } = await admin.describeMetadataQuorum();
  const features = await admin.describeFeatures();
  return {
    voters: new Map(voters.map(({ nodeId, directoryId }) => [nodeId, directoryId])),
    isStatic: (features['kraft.version']?.level ?? 0) === 0,
  };
}
