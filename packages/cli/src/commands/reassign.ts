/**
 * `tidelog reassign`: the equivalent of kafka-reassign-partitions, with the same file format. `execute` prints the
 * previous assignment in that format, so that it can be used to roll back.
 */
import { counted } from '@tidelog/base';
import { partitionName, settle, type Kafka } from '@tidelog/client';
import { alterReplicas, listReassignments, listReassignmentsWithCauses } from '@tidelog/operations';
import type { Command } from 'commander';
import { cancelMoves, startMoves, unfinishedMoves, withLogDirs } from '../reassign/log-dirs.ts';
import { proposedAssignment } from '../reassign/proposed-assignment.ts';
import { printResults } from '../reassign/results.ts';
import { noRetry } from '../support/admin.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { requireConfirmation, type ConfirmationFlags } from '../support/confirmation.ts';
import { printLines } from '../support/escaped-console.ts';
import { printJson, printTable } from '../support/output.ts';
import { byTopic, readPartitionsFile, readTopicsFile, type PartitionEntry } from '../support/partitions-file.ts';

interface FileFlags extends CommonFlags {
  readonly reassignmentJsonFile: string;
}

interface GenerateFlags extends CommonFlags {
  readonly topicsToMoveJsonFile?: string;
  readonly topic: string[];
  readonly brokerList: string;
  readonly disableRackAware?: boolean;
}

interface ExecuteFlags extends FileFlags, ConfirmationFlags {
  readonly additional?: boolean;
  readonly disallowReplicationFactorChange?: boolean;
}

export function addReassign(program: Command): void {
  const reassign = program.command('reassign').description('reassign partition replicas between brokers');
  withCommonOptions(reassign.command('generate').description('propose a balanced assignment of topics to brokers'))
    .requiredOption('--broker-list <id,...>', 'IDs of the target brokers')
    .option('--topic <name,...>', 'topics to reassign (repeatable)', collect, [])
    .option('--topics-to-move-json-file <path>', 'file that lists topics: {"topics":[{"topic":"orders"}],"version":1}')
    .option('--disable-rack-aware', 'ignore racks when placing replicas')
    .addHelpText('after', '\nExample:\n  tidelog reassign generate --topic orders --broker-list 1,2,3')
    .action((flags: GenerateFlags) => withClient(flags, (kafka) => generate(kafka, flags)));
  withFile(reassign.command('execute').description('start the reassignments in a file'))
    .option('--additional', 'start even if other reassignments are in progress')
    .option('--disallow-replication-factor-change', 'reject reassignments that change the replication factor')
    .option('-y, --yes', 'do not prompt if a partition gets fewer replicas')
    .addHelpText(
      'after',
      '\nFile format: {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}',
    )
    .action((flags: ExecuteFlags) => withClient(flags, (kafka) => execute(kafka, flags)));
  withFile(
    reassign.command('verify').description('check the reassignments in a file; exits with 1 if any is incomplete'),
  ).action((flags: FileFlags) => withClient(flags, (kafka) => verify(kafka, flags)));
  withFile(reassign.command('cancel').description('cancel the reassignments in a file'))
    .addHelpText('after', '\n"tidelog balancer cancel" cancels all reassignments.')
    .action((flags: FileFlags) => withClient(flags, (kafka) => cancel(kafka, flags)));
  withCommonOptions(reassign.command('list').description('list the reassignments in progress')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => list(kafka, flags)),
  );
}

function withFile(command: Command): Command {
  return withCommonOptions(command).requiredOption(
    '--reassignment-json-file <path>',
    "reassignment file, in Kafka's format",
  );
}

/**
 * Prints the current and proposed assignments. It uses the same headings as Kafka's tool, because scripts split the
 * output at them.
 */
async function generate(kafka: Kafka, flags: GenerateFlags): Promise<void> {
  const { topic, topicsToMoveJsonFile: file } = flags;
  const topics = [...topic.flatMap((names) => names.split(',')), ...(file === undefined ? [] : readTopicsFile(file))];
  if (topics.length === 0) throw new Error('specify topics with --topic or --topics-to-move-json-file');
  const { brokers } = await kafka.admin.describeCluster(noRetry);
  const chosen = [...new Set(flags.brokerList.split(',').map((id) => id.trim()))].map((id) => {
    const broker = brokers.find(({ nodeId }) => String(nodeId) === id);
    if (broker === undefined) throw new Error(`--broker-list: broker ${id} is unknown or offline`);
    return { id: broker.nodeId, rack: flags.disableRackAware === true ? null : broker.rack };
  });
  const current = await assignmentOf(kafka, topics);
  const unknown = topics.find((name) => !current.some((entry) => entry.topic === name));
  if (unknown !== undefined)
    throw new Error(`topic ${unknown} does not exist, or you are not authorized to describe it`);
  const proposed = proposedAssignment(current, chosen);
  if (flags.json === true) return printJson({ current, proposed });
  printLines(['Current partition replica assignment', JSON.stringify({ version: 1, partitions: current }), '']);
  printLines(['Proposed partition reassignment configuration', JSON.stringify({ version: 1, partitions: proposed })]);
}

async function execute(kafka: Kafka, flags: ExecuteFlags): Promise<void> {
  const entries = readPartitionsFile(flags.reassignmentJsonFile, { replicas: true });
  const others = await listReassignments(kafka.admin);
  if (others.size > 0 && flags.additional !== true) {
    throw new Error(
      `${others.size} partitions are already being reassigned: wait for them, cancel them, or use --additional`,
    );
  }
  const current = await currentAssignment(kafka, entries);
  const before = entries.some((entry) => 'log_dirs' in entry) ? await withLogDirs(kafka.admin, current) : current;
  if (flags.json !== true) {
    console.log('Current assignment (save it to roll back):');
    printLines([JSON.stringify({ version: 1, partitions: before }), '']);
  }
  const mayResize = flags.disallowReplicationFactorChange !== true;
  const counts = new Map(current.map((entry) => [partitionName(entry), entry.replicas.length]));
  const reduced = entries.filter((entry) => entry.replicas.length < (counts.get(partitionName(entry)) ?? 0));
  if (mayResize && reduced.length > 0) {
    console.error(
      `warning: ${counted(reduced.length, 'partition')} would have fewer replicas, and survive fewer failures`,
    );
    await requireConfirmation('Start the reassignment?', 'nothing was reassigned', flags);
  }
  const rejected = await alterReplicas(kafka.admin, entries, { mayResize });
  const unmoved = await startMoves(
    kafka.admin,
    entries.filter((entry) => !(partitionName(entry) in rejected)),
  );
  printResults(flags, 'reassignment started', { entries, rejected: { ...rejected, ...unmoved }, before });
}

async function cancel(kafka: Kafka, flags: FileFlags): Promise<void> {
  const entries = readPartitionsFile(flags.reassignmentJsonFile, { replicas: false });
  const none = entries.map((entry) => ({ ...entry, replicas: null }));
  const canceled = await cancelMoves(kafka.admin, entries);
  const errors = Object.entries(await alterReplicas(kafka.admin, none, { mayResize: true }));
  const rejected = Object.fromEntries(
    errors.filter(([name, { code }]) => code !== 'NO_REASSIGNMENT_IN_PROGRESS' || !canceled.has(name)),
  );
  printResults(flags, 'reassignment canceled', { entries, rejected });
}

async function verify(kafka: Kafka, flags: FileFlags): Promise<void> {
  const entries = readPartitionsFile(flags.reassignmentJsonFile, { replicas: true });
  const current = await currentAssignment(kafka, entries);
  const active = await listReassignments(kafka.admin);
  const unfinished = await unfinishedMoves(kafka.admin, entries);
  const rows = entries.map((entry) => {
    const name = `${entry.topic}-${entry.partition}`;
    const now = current.find(({ topic, partition }) => `${topic}-${partition}` === name);
    if (active.has(name)) return { ...entry, state: 'in progress' };
    if (now === undefined) return { ...entry, state: 'no such partition' };
    const same = now.replicas.join() === entry.replicas.join();
    return { ...entry, state: same ? (unfinished.get(name) ?? 'complete') : `replicas are ${now.replicas.join(',')}` };
  });
  if (flags.json === true) printJson(rows);
  else for (const { topic, partition, state } of rows) console.log(`${topic}-${partition}: ${state}`);
  if (rows.some(({ state }) => state !== 'complete')) process.exitCode = 1;
}

async function list(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const rows = (await listReassignmentsWithCauses(kafka)).map((one) => ({ name: partitionName(one), ...one }));
  if (flags.json === true) return printJson(rows);
  if (rows.length === 0) return console.log('No reassignments are in progress.');
  printTable(rows, [
    { title: 'PARTITION', value: ({ name }) => name },
    { title: 'REPLICAS', value: ({ replicas }) => replicas.join(',') },
    { title: 'ADDING', value: ({ addingReplicas }) => addingReplicas.join(',') },
    { title: 'REMOVING', value: ({ removingReplicas }) => removingReplicas.join(',') },
    { title: 'CAUSE', value: ({ cause }) => cause ?? 'unknown' },
  ]);
}

/** Returns the current replicas of the given partitions. Partitions that do not exist are omitted. */
async function currentAssignment(kafka: Kafka, entries: readonly PartitionEntry[]): Promise<PartitionEntry[]> {
  const wanted = new Set(entries.map(({ topic, partition }) => `${topic}-${partition}`));
  const all = await assignmentOf(kafka, [...byTopic(entries).keys()]);
  return all.filter(({ topic, partition }) => wanted.has(`${topic}-${partition}`));
}

/** Returns the replicas of all partitions of the topics. For an ongoing reassignment, returns the target replicas. */
async function assignmentOf(kafka: Kafka, topics: readonly string[]): Promise<PartitionEntry[]> {
  const moves = await listReassignments(kafka.admin);
  const { results } = await settle(kafka.admin.describeTopics(topics, noRetry));
  const described = new Map(Object.entries(results));
  return topics.flatMap((topic) =>
    (described.get(topic)?.partitions ?? []).map(({ partition, replicas }) => {
      const move = moves.get(partitionName({ topic, partition }));
      const target = move?.replicas.filter((id) => !move.removingReplicas.includes(id));
      return { topic, partition, replicas: target ?? replicas };
    }),
  );
}
