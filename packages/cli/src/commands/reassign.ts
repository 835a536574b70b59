/**
 * `tidelog reassign`: what Kafka's kafka-reassign-partitions does, with its file. `execute` prints the assignment as it
 * was, in the same format, so that a move can be undone.
 */
import { KafkaError, partitionName, settle, type Kafka } from '@tidelog/client';
import { balancedAssignment } from '@tidelog/operations';
import type { Command } from 'commander';
import { alterReplicas, listReassignments } from '../reassign/reassignments.ts';
import { noRetry } from '../support/admin.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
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

interface ExecuteFlags extends FileFlags {
  readonly additional?: boolean;
  readonly disallowReplicationFactorChange?: boolean;
}

export function addReassign(program: Command): void {
  const reassign = program.command('reassign').description('move partitions to other replicas');
  withCommonOptions(reassign.command('generate').description('propose how to spread topics over brokers'))
    .requiredOption('--broker-list <id,...>', 'over which brokers')
    .option('--topic <name,...>', 'which topics (repeatable)', collect, [])
    .option('--topics-to-move-json-file <path>', 'which topics, as a file: {"topics":[{"topic":"orders"}],"version":1}')
    .option('--disable-rack-aware', 'spread as if every broker were in a rack of its own')
    .addHelpText('after', '\nExample:\n  tidelog reassign generate --topic orders --broker-list 1,2,3')
    .action((flags: GenerateFlags) => withClient(flags, (kafka) => generate(kafka, flags)));
  withFile(reassign.command('execute').description('start the moves of a file'))
    .option('--additional', 'also while other moves are going on')
    .option('--disallow-replication-factor-change', 'reject moves that change the number of replicas')
    .addHelpText(
      'after',
      '\nThe file: {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}',
    )
    .action((flags: ExecuteFlags) => withClient(flags, (kafka) => execute(kafka, flags)));
  withFile(
    reassign.command('verify').description('tell how far the moves of a file are; exit code 1 when not done'),
  ).action((flags: FileFlags) => withClient(flags, (kafka) => verify(kafka, flags)));
  withFile(reassign.command('cancel').description('call off the moves of a file')).action((flags: FileFlags) =>
    withClient(flags, (kafka) => cancel(kafka, flags)),
  );
  withCommonOptions(reassign.command('list').description('list the moves that are going on')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => list(kafka, flags)),
  );
}

function withFile(command: Command): Command {
  return withCommonOptions(command).requiredOption('--reassignment-json-file <path>', "Kafka's reassignment file");
}

/** In the words of Kafka's tool, whose output scripts cut in two. */
async function generate(kafka: Kafka, flags: GenerateFlags): Promise<void> {
  const { topic, topicsToMoveJsonFile: file } = flags;
  const topics = [...topic.flatMap((names) => names.split(',')), ...(file === undefined ? [] : readTopicsFile(file))];
  if (topics.length === 0) throw new Error('say which topics: --topic or --topics-to-move-json-file');
  const { brokers } = await kafka.admin.describeCluster(noRetry);
  const chosen = flags.brokerList.split(',').map((id) => {
    const broker = brokers.find(({ nodeId }) => String(nodeId) === id.trim());
    if (broker === undefined) throw new Error(`--broker-list: there is no broker ${id}, or it does not serve now`);
    return { id: broker.nodeId, rack: flags.disableRackAware === true ? null : broker.rack };
  });
  const current = await assignmentOf(kafka, topics);
  const unknown = topics.find((name) => !current.some((entry) => entry.topic === name));
  if (unknown !== undefined) throw new Error(`there is no topic ${unknown}, or you may not describe it`);
  const proposed = balancedAssignment(current, chosen);
  if (flags.json === true) return printJson({ current, proposed });
  console.log(`Current partition replica assignment\n${JSON.stringify({ version: 1, partitions: current })}\n`);
  console.log(`Proposed partition reassignment configuration\n${JSON.stringify({ version: 1, partitions: proposed })}`);
}

async function execute(kafka: Kafka, flags: ExecuteFlags): Promise<void> {
  const entries = readPartitionsFile(flags.reassignmentJsonFile, { replicas: true });
  const others = await listReassignments(kafka.admin);
  if (others.size > 0 && flags.additional !== true) {
    throw new Error(`${others.size} partitions are being moved already: wait, cancel them, or add --additional`);
  }
  const before = await currentAssignment(kafka, entries);
  if (flags.json !== true) {
    console.log('The assignment as it is; keep it to be able to go back:');
    console.log(`${JSON.stringify({ version: 1, partitions: before })}\n`);
  }
  const mayResize = flags.disallowReplicationFactorChange !== true;
  const rejected = await alterReplicas(kafka.admin, entries, { mayResize });
  report(flags, 'is being moved', { entries, rejected, before });
}

async function cancel(kafka: Kafka, flags: FileFlags): Promise<void> {
  const entries = readPartitionsFile(flags.reassignmentJsonFile, { replicas: false });
  const none = entries.map((entry) => ({ ...entry, replicas: null }));
  const rejected = await alterReplicas(kafka.admin, none, { mayResize: true });
  report(flags, 'stays where it was', { entries, rejected });
}

interface Outcome {
  readonly entries: readonly PartitionEntry[];
  readonly rejected: Readonly<Record<string, KafkaError>>;
  readonly before?: readonly PartitionEntry[];
}

function report(flags: CommonFlags, done: string, { entries, rejected, before }: Outcome): void {
  const results = entries.map(({ topic, partition }) => {
    return { topic, partition, error: rejected[`${topic}-${partition}`]?.message ?? null };
  });
  if (flags.json === true) printJson({ results, before });
  else for (const { topic, partition, error } of results) console.log(error ?? `${topic}-${partition} ${done}.`);
  if (results.some(({ error }) => error !== null)) process.exitCode = 1;
}

async function verify(kafka: Kafka, flags: FileFlags): Promise<void> {
  const entries = readPartitionsFile(flags.reassignmentJsonFile, { replicas: true });
  const [current, active] = [await currentAssignment(kafka, entries), await listReassignments(kafka.admin)];
  const rows = entries.map((entry) => {
    const name = `${entry.topic}-${entry.partition}`;
    const now = current.find(({ topic, partition }) => `${topic}-${partition}` === name);
    if (active.has(name)) return { ...entry, state: 'in progress' };
    if (now === undefined) return { ...entry, state: 'no such partition' };
    const same = now.replicas.join() === entry.replicas.join();
    return { ...entry, state: same ? 'complete' : `replicas are ${now.replicas.join(',')}` };
  });
  if (flags.json === true) printJson(rows);
  else for (const { topic, partition, state } of rows) console.log(`${topic}-${partition}: ${state}`);
  if (rows.some(({ state }) => state !== 'complete')) process.exitCode = 1;
}

async function list(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const rows = [...(await listReassignments(kafka.admin))].map(([name, partition]) => ({ name, ...partition }));
  if (flags.json === true) return printJson(rows);
  if (rows.length === 0) return console.log('No partition is being moved.');
  printTable(rows, [
    { title: 'PARTITION', value: ({ name }) => name },
    { title: 'REPLICAS', value: ({ replicas }) => replicas.join(',') },
    { title: 'ADDING', value: ({ addingReplicas }) => addingReplicas.join(',') },
    { title: 'REMOVING', value: ({ removingReplicas }) => removingReplicas.join(',') },
  ]);
}

/** The replicas that the partitions have now; without those that do not exist. */
async function currentAssignment(kafka: Kafka, entries: readonly PartitionEntry[]): Promise<PartitionEntry[]> {
  const wanted = new Set(entries.map(({ topic, partition }) => `${topic}-${partition}`));
  const all = await assignmentOf(kafka, [...byTopic(entries).keys()]);
  return all.filter(({ topic, partition }) => wanted.has(`${topic}-${partition}`));
}

/** A partition that is being moved has its old and its new replicas for a while: only the new ones count. */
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
