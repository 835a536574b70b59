/** `tidelog brokers`: shows the brokers, and empties those that are to go. */
import { partitionName, type Kafka } from '@tidelog/client';
import { counted } from '@tidelog/core';
import { homelessReason, lookAt, planDrain, type DrainPlan, type Look } from '@tidelog/operations';
import type { Command } from 'commander';
import { cordonBrokers, cordonedKey } from '../drain/cordon.ts';
import { BrokerDrain, type DrainOutcome } from '../drain/drain-brokers.ts';
import { bytesText } from '../support/bytes-text.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';
import { StatusLine } from '../support/status-line.ts';
import { describeCluster, showBrokers } from './cluster.ts';

interface DrainFlags extends CommonFlags {
  readonly dryRun?: boolean;
  readonly throttle?: string;
  readonly patience: string;
}

const examples = `
Examples:
  tidelog brokers drain 3 --dry-run                what would move where
  tidelog brokers drain 3 --throttle 50000000      copies take 50 MB/s of each broker at most
Broken off, the moves that have begun go on; the same command goes on with the rest.`;

export function addBrokers(program: Command): void {
  const brokers = program.command('brokers').description('show the brokers of the cluster, take one out of it');
  withCommonOptions(brokers.command('list').description('show every broker, fenced ones too')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => showBrokers(kafka, flags)),
  );
  withCommonOptions(
    brokers.command('drain <id...>').description('move leaderships and then replicas to the other brokers'),
  )
    .option('--dry-run', 'only show what would move')
    .option('--throttle <bytes>', 'how much a broker may copy in a second', wholeNumber)
    .option('--patience <s>', 'give up when nothing has moved for so long', wholeNumber, '300')
    .addHelpText('after', examples)
    .action((ids: string[], flags: DrainFlags) => withClient(flags, (kafka) => drain(kafka, ids, flags)));
}

async function drain(kafka: Kafka, texts: readonly string[], flags: DrainFlags): Promise<void> {
  const drained = await knownBrokers(kafka, texts);
  const look = await lookAt(kafka);
  const plan = planDrain({ ...look, drained, redirect: true });
  const [homeless] = plan.homeless;
  if (homeless !== undefined) throw new Error(`nothing was moved: ${homelessReason(homeless)}`);
  if (flags.dryRun === true) return showPlan(plan, look, flags);
  // So that nothing comes in while the rest goes out. Not every cluster knows how.
  const isCordoned = await cordonBrokers(kafka.admin, drained, true).then(
    () => true,
    (error: unknown) => {
      console.error(`New partitions may still come to what is drained: ${String(error)}`);
      return false;
    },
  );
  const outcome = await run(kafka, drained, flags);
  const next = outcome.left === 0 ? await nextSteps(kafka, drained, { isCordoned }) : [];
  if (flags.json === true) printJson({ brokers: [...drained], ...outcome, next });
  else for (const line of outcome.left === 0 ? next : remains(outcome)) console.log(line);
  if (outcome.left > 0) process.exitCode = 1;
}

async function knownBrokers(kafka: Kafka, texts: readonly string[]): Promise<Set<number>> {
  const { brokers } = await describeCluster(kafka);
  const ids = texts
    .flatMap((text) => text.split(','))
    .map((text) => {
      const broker = brokers.find(({ nodeId }) => String(nodeId) === text.trim());
      if (broker !== undefined) return broker.nodeId;
      throw new Error(`there is no broker "${text}"; there are ${brokers.map(({ nodeId }) => nodeId).join(', ')}`);
    });
  return new Set(ids);
}

async function run(kafka: Kafka, drained: ReadonlySet<number>, flags: DrainFlags): Promise<DrainOutcome> {
  const status = new StatusLine();
  const stopping = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stopping.abort());
  let told = '';
  const outcome = await new BrokerDrain(kafka, {
    drained,
    throttle: flags.throttle === undefined ? undefined : Number(flags.throttle),
    patienceMs: Number(flags.patience) * 1000,
    signal: stopping.signal,
    onProgress: (line) => status.show(line),
    onStuck: (reasons) => {
      // The seconds go on; what is said again says nothing new.
      const text = reasons.join('\n').replaceAll(/\d+ s:/g, '');
      if (text !== told && reasons.length > 0) status.printAbove(`Nothing moves:\n  ${reasons.join('\n  ')}`);
      told = text;
    },
  }).run();
  status.clear();
  return outcome;
}

function remains({ moved, left, reasons }: DrainOutcome): string[] {
  const what = `${counted(left, 'partition')} still to move, ${moved} moved.`;
  const why = reasons.length === 0 ? [] : ['Given up, as nothing moves:', ...reasons.map((reason) => `  ${reason}`)];
  return [...why, what, 'Moves that have begun go on. Run the same command again to go on with the rest.'];
}

function showPlan({ handOvers, moves, underWay }: DrainPlan, look: Look, flags: CommonFlags): void {
  const before = new Map(look.partitions.map((partition) => [partitionName(partition), partition.replicas]));
  const rows = moves.map((move) => {
    const { topic, partition, replicas: to } = move;
    return { topic, partition, from: before.get(partitionName(move)) ?? [], to, bytes: look.sizeOf(move) };
  });
  if (flags.json === true) return printJson({ leaderships: handOvers.length, underWay: underWay.length, moves: rows });
  if (rows.length === 0) return console.log(`Nothing to move; ${counted(underWay.length, 'move')} under way.`);
  printTable(rows, [
    { title: 'PARTITION', value: partitionName },
    { title: 'REPLICAS', value: ({ from }) => from.join(',') },
    { title: 'THEN', value: ({ to }) => to.join(',') },
    { title: 'SIZE', value: ({ bytes }) => bytesText(bytes), right: true },
  ]);
  const bytes = bytesText(rows.reduce((total, row) => total + row.bytes, 0));
  console.log(
    `\n${counted(rows.length, 'partition')} would move, ${bytes}; ${counted(handOvers.length, 'leadership')} first.`,
  );
}

/** What is left to a person. */
async function nextSteps(
  kafka: Kafka,
  drained: ReadonlySet<number>,
  { isCordoned }: { readonly isCordoned: boolean },
): Promise<string[]> {
  const { voters, areFixed } = await quorumOf(kafka);
  return Array.from(drained).flatMap((id) => {
    const directoryId = voters.get(id);
    const remove = `tidelog quorum remove-controller --controller-id ${id} --controller-directory-id ${directoryId}`;
    const isFixed = areFixed && directoryId !== undefined;
    return [
      isCordoned
        ? `Broker ${id} holds no partitions, and gets no new ones.`
        : `Broker ${id} holds no partitions, but may get new ones until it stops: ${cordonedKey} could not be set.`,
      ...(isFixed ? ['It is a controller by controller.quorum.voters: without it the quorum has a member less.'] : []),
      'Stop it, then:',
      ...(directoryId === undefined || areFixed ? [] : [`  ${remove}`]),
      `  tidelog cluster unregister --id ${id}`,
      `If it is to stay: tidelog configs alter --broker ${id} --delete-config ${cordonedKey}`,
    ];
  });
}

interface Quorum {
  /** The directories of the voters by node. */
  readonly voters: ReadonlyMap<number, string>;
  /** They are those of controller.quorum.voters, until kraft.version is 1. */
  readonly areFixed: boolean;
}

async function quorumOf({ admin }: Kafka): Promise<Quorum> {
  const { voters } = await admin.describeMetadataQuorum();
  const features = await admin.describeFeatures();
  return {
    voters: new Map(voters.map(({ nodeId, directoryId }) => [nodeId, directoryId])),
    areFixed: (features['kraft.version']?.level ?? 0) === 0,
  };
}
