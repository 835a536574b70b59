/** `tidelog transactions`: inspects and aborts transactions, like kafka-transactions. */
import { shellArgument } from '@tidelog/base/shell-word';
import { routeTo, throwIfError, type Kafka } from '@tidelog/client';
import { hangingAmong, type PartitionProducer } from '@tidelog/operations';
import { ErrorCode, WriteTxnMarkers } from '@tidelog/protocol';
import type { Command } from 'commander';
import { oneName, wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printLines } from '../support/escaped-console.ts';
import { printDone, printJson, printTable } from '../support/output.ts';
import { milliseconds, minutes } from '../support/units.ts';
import { producersOf, transactionsOf } from '../transactions/open-transactions.ts';

interface ListFlags extends CommonFlags {
  readonly durationFilter?: string;
  readonly transactionalIdPattern?: string;
}

interface PartitionFlags extends CommonFlags {
  readonly topic?: string;
  readonly partition?: string;
  readonly brokerId?: string;
}

interface HangingFlags extends PartitionFlags {
  readonly maxTransactionTimeout: string;
}

interface EndFlags extends PartitionFlags {
  readonly startOffset: string;
}

interface NameFlags extends CommonFlags {
  readonly transactionalId?: string;
}

const idOption = ['--transactional-id <id>', 'transactional ID (alternative to the argument)'] as const;

export function addTransactions(program: Command): void {
  const transactions = program.command('transactions').description('inspect and abort transactions');
  withCommonOptions(transactions.command('list').description('list transactional IDs and their states'))
    .option('--duration-filter <ms>', 'list only transactions that have been open for longer than this', milliseconds)
    .option('--transactional-id-pattern <pattern>', 'list only IDs that fully match this regular expression')
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags)));
  withCommonOptions(
    transactions.command('describe').description('show the state and partitions of a transaction').argument('[id]'),
  )
    .option(...idOption)
    .action((id: string | undefined, flags: NameFlags) => {
      return withClient(flags, (kafka) =>
        describe(kafka, oneName('--transactional-id', id, flags.transactionalId), flags),
      );
    });
  withCommonOptions(
    transactions
      .command('force-terminate')
      .description("abort a producer's open transaction and fence it")
      .argument('[id]'),
  )
    .option(...idOption)
    .addHelpText('after', '\nExample:\n  tidelog transactions force-terminate billing-3')
    .action((id: string | undefined, flags: NameFlags) => {
      return withClient(flags, (kafka) =>
        terminate(kafka, oneName('--transactional-id', id, flags.transactionalId), flags),
      );
    });
  addPartitionCommands(transactions);
}

/**
 * Adds the subcommands that query partition leaders instead of coordinators. They are needed for hanging transactions,
 * which no coordinator knows about.
 */
function addPartitionCommands(transactions: Command): void {
  withPartition(
    transactions
      .command('describe-producers')
      .description('show the active producers of a partition and their open transactions'),
  )
    .option('--broker-id <id>', 'query this replica instead of the leader', wholeNumber)
    .action((topic: string | undefined, flags: PartitionFlags) => {
      return withClient(flags, (kafka) => describeProducers(kafka, oneName('--topic', topic, flags.topic), flags));
    });
  withPartition(
    transactions
      .command('find-hanging')
      .description('find hanging transactions, which are open in a partition but unknown to their coordinator'),
  )
    .option('--broker-id <id>', 'search only partitions with a replica on this broker', wholeNumber)
    .option(
      '--max-transaction-timeout <minutes>',
      'report only transactions that have been idle for longer than this',
      minutes,
      '15',
    )
    .action((topic: string | undefined, flags: HangingFlags) => {
      return withClient(flags, (kafka) => findHanging(kafka, topic ?? flags.topic, flags));
    });
  for (const outcome of ['abort', 'commit'] as const) {
    withPartition(transactions.command(outcome).description(`${outcome} a hanging transaction in one partition`))
      .requiredOption(
        '--start-offset <offset>',
        'first offset of the transaction, as reported by find-hanging',
        wholeNumber,
      )
      .addHelpText('after', `\nExample:\n  tidelog transactions ${outcome} orders --partition 3 --start-offset 18403`)
      .action((topic: string | undefined, flags: EndFlags) => {
        return withClient(flags, (kafka) => end(kafka, outcome, oneName('--topic', topic, flags.topic), flags));
      });
  }
}

function withPartition(command: Command): Command {
  return withCommonOptions(command.argument('[topic]'))
    .option('--topic <name>', 'topic name (alternative to the argument)')
    .option('--partition <n>', 'partition number', wholeNumber);
}

async function list(kafka: Kafka, flags: ListFlags): Promise<void> {
  const { transactionalIdPattern: pattern, durationFilter } = flags;
  const openForMs = durationFilter === undefined ? undefined : Number(durationFilter);
  const all = await kafka.admin.listTransactions({ pattern, openForMs });
  if (flags.json === true) return printJson(all);
  printTable(all, [
    { title: 'TRANSACTIONAL ID', value: ({ transactionalId }) => transactionalId },
    { title: 'COORDINATOR', value: ({ coordinatorId }) => coordinatorId, right: true },
    { title: 'PRODUCER ID', value: ({ producerId }) => producerId, right: true },
    { title: 'STATE', value: ({ state }) => state },
  ]);
}

async function describe(kafka: Kafka, transactionalId: string, flags: NameFlags): Promise<void> {
  const { [transactionalId]: found } = await kafka.admin.describeTransactions([transactionalId]);
  if (found === undefined || flags.json === true) return printJson(found ?? null);
  const { state, producerId, producerEpoch, startedAt, partitions } = found;
  const begun = startedAt === null ? '' : `, started ${startedAt.toISOString()}`;
  console.log(`${transactionalId}: ${state}${begun}, producer ${producerId} epoch ${producerEpoch}`);
  const topics = Object.entries(partitions);
  if (topics.length === 0) return;
  printTable(topics, [
    { title: 'TOPIC', value: ([topic]) => topic },
    { title: 'PARTITIONS', value: ([, of]) => of.join(', ') },
  ]);
}

async function terminate(kafka: Kafka, transactionalId: string, flags: CommonFlags): Promise<void> {
  // Check that the ID exists. Fencing a misspelled ID would create it and appear to succeed.
  await kafka.admin.describeTransactions([transactionalId]);
  await kafka.admin.fenceProducers([transactionalId]);
  printDone(`Aborted any open transaction of ${transactionalId} and fenced its producer.`, flags);
}

async function describeProducers(kafka: Kafka, topic: string, flags: PartitionFlags): Promise<void> {
  printProducers(await producersOf(kafka, wantedOf(topic, flags)), flags);
}

async function findHanging(kafka: Kafka, topic: string | undefined, flags: HangingFlags): Promise<void> {
  if (flags.partition !== undefined && topic === undefined) throw new Error('--partition requires a topic');
  const idleMs = Number(flags.maxTransactionTimeout) * 60_000;
  const all = await producersOf(kafka, wantedOf(topic, flags));
  const isIdle = (writtenAt: Date | null): boolean => Date.now() - (writtenAt?.getTime() ?? 0) >= idleMs;
  const open = all.filter((one) => one.openSinceOffset !== null && isIdle(one.lastWrittenAt));
  const known = await transactionsOf(
    kafka,
    open.map(({ producerId }) => producerId),
  );
  const hanging = hangingAmong(open, known);
  if (hanging.length === 0 && flags.json !== true) return console.log('No hanging transactions found.');
  printProducers(hanging, flags);
  const [first] = hanging;
  if (first === undefined || flags.json === true) return;
  const { topic: name, partition, openSinceOffset: start } = first;
  printLines([
    '',
    `To abort the first one: tidelog transactions abort ${name} --partition ${partition} --start-offset ${start}`,
    'If it has committed in other partitions, use "commit" instead of "abort".',
  ]);
}

async function end(kafka: Kafka, outcome: 'abort' | 'commit', topic: string, flags: EndFlags): Promise<void> {
  if (flags.partition === undefined) throw new Error('specify a partition with --partition <n>');
  const start = Number(flags.startOffset);
  const producers = await producersOf(kafka, wantedOf(topic, flags));
  const found = producers.find((one) => one.openSinceOffset === start);
  if (found === undefined)
    throw new Error(`no open transaction starts at offset ${start} of ${topic}-${flags.partition}`);
  const { producerId, partition } = found;
  const known = await transactionsOf(kafka, [producerId]);
  if (hangingAmong([found], known).length === 0) {
    const [id = ''] = Object.keys(known);
    const command = `tidelog transactions force-terminate ${shellArgument(id, '--transactional-id')}`;
    const todo = `to abort it in all partitions, run "${command}"`;
    throw new Error(`the transaction is not hanging, because its coordinator still tracks it; ${todo}`);
  }
  await (outcome === 'commit' ? commit(kafka, found) : kafka.admin.abortTransaction(found));
  const done = outcome === 'commit' ? 'Committed' : 'Aborted';
  printDone(`${done} the open transaction of producer ${producerId} in ${topic}-${partition}.`, flags);
}

/** Kafka's admin API can only abort. */
async function commit({ cluster }: Kafka, found: PartitionProducer): Promise<void> {
  const { topic, partition, producerId, producerEpoch } = found;
  const coordinatorEpoch = Math.max(0, found.coordinatorEpoch);
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const markers = [{ producerId, producerEpoch, coordinatorEpoch, transactionResult: true, topics }];
  const response = await cluster.request(routeTo.leader(topic, partition), WriteTxnMarkers, { markers });
  const errorCode = response.markers[0]?.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  throwIfError(`Cannot commit the transaction in ${topic}-${partition}`, errorCode);
}

function wantedOf(topic: string | undefined, { partition, brokerId }: PartitionFlags) {
  const numberOf = (text: string | undefined): number | undefined => (text === undefined ? undefined : Number(text));
  return { topic, partition: numberOf(partition), brokerId: numberOf(brokerId) };
}

function printProducers(producers: readonly PartitionProducer[], { json }: CommonFlags): void {
  if (json === true) return printJson(producers);
  const orNone = (value: number): string => (value < 0 ? '' : String(value));
  printTable(producers, [
    { title: 'TOPIC', value: ({ topic }) => topic },
    { title: 'PARTITION', value: ({ partition }) => partition, right: true },
    { title: 'PRODUCER ID', value: ({ producerId }) => producerId, right: true },
    { title: 'EPOCH', value: ({ producerEpoch }) => producerEpoch, right: true },
    { title: 'COORDINATOR EPOCH', value: ({ coordinatorEpoch }) => orNone(coordinatorEpoch), right: true },
    { title: 'LAST SEQUENCE', value: ({ lastSequence }) => orNone(lastSequence), right: true },
    { title: 'LAST WRITTEN', value: ({ lastWrittenAt }) => lastWrittenAt?.toISOString() ?? '' },
    { title: 'TRANSACTION START OFFSET', value: ({ openSinceOffset }) => openSinceOffset ?? '', right: true },
  ]);
}
