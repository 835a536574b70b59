/** `tidelog transactions`: what Kafka's kafka-transactions does: who has one open, for how long, and how to end it. */
import type { Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import { oneName, wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';
import {
  hangingAmong,
  producersOf,
  transactionsOf,
  type PartitionProducer,
} from '../transactions/open-transactions.ts';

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

interface AbortFlags extends PartitionFlags {
  readonly startOffset: string;
}

interface NameFlags extends CommonFlags {
  readonly transactionalId?: string;
}

const idOption = ['--transactional-id <id>', 'the transactional id'] as const;

export function addTransactions(program: Command): void {
  const noun = program.command('transactions').description('see and end transactions');
  withCommonOptions(noun.command('list').description('list transactional ids and what they are doing'))
    .option('--duration-filter <ms>', 'only transactions that are open for longer', wholeNumber)
    .option('--transactional-id-pattern <pattern>', 'only ids that this regular expression matches as a whole')
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags)));
  withCommonOptions(noun.command('describe').description('show a transaction and its partitions').argument('[id]'))
    .option(...idOption)
    .action((id: string | undefined, flags: NameFlags) => {
      return withClient(flags, (kafka) =>
        describe(kafka, oneName('--transactional-id', id, flags.transactionalId), flags),
      );
    });
  withCommonOptions(
    noun.command('force-terminate').description('abort what a producer has open, and fence it').argument('[id]'),
  )
    .option(...idOption)
    .addHelpText('after', '\nExample:\n  tidelog transactions force-terminate billing-3')
    .action((id: string | undefined, flags: NameFlags) => {
      return withClient(flags, (kafka) =>
        terminate(kafka, oneName('--transactional-id', id, flags.transactionalId), flags),
      );
    });
  addPartitionVerbs(noun);
}

/** What partitions know of transactions, which is more than their coordinators do when one hangs. */
function addPartitionVerbs(noun: Command): void {
  withPartition(noun.command('describe-producers').description('show who has written to a partition, and what is open'))
    .option('--broker-id <id>', 'what this replica knows, instead of the leader', wholeNumber)
    .action((topic: string | undefined, flags: PartitionFlags) => {
      return withClient(flags, (kafka) => describeProducers(kafka, oneName('--topic', topic, flags.topic), flags));
    });
  withPartition(noun.command('find-hanging').description('find open transactions that no coordinator will end'))
    .option('--broker-id <id>', 'only partitions with a replica on this broker', wholeNumber)
    .option('--max-transaction-timeout <minutes>', 'only those that are silent for longer', wholeNumber, '15')
    .action((topic: string | undefined, flags: HangingFlags) => {
      return withClient(flags, (kafka) => findHanging(kafka, topic ?? flags.topic, flags));
    });
  withPartition(noun.command('abort').description('end a hanging transaction in a partition, as if it was aborted'))
    .requiredOption('--start-offset <offset>', 'where it begins, as find-hanging says', wholeNumber)
    .addHelpText('after', '\nExample:\n  tidelog transactions abort orders --partition 3 --start-offset 18403')
    .action((topic: string | undefined, flags: AbortFlags) => {
      return withClient(flags, (kafka) => abort(kafka, oneName('--topic', topic, flags.topic), flags));
    });
}

function withPartition(command: Command): Command {
  return withCommonOptions(command.argument('[topic]'))
    .option('--topic <name>', 'the topic')
    .option('--partition <n>', 'one of its partitions', wholeNumber);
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
  const begun = startedAt === null ? '' : `, begun ${startedAt.toISOString()}`;
  console.log(`${transactionalId}: ${state}${begun}, producer ${producerId} epoch ${producerEpoch}`);
  const topics = Object.entries(partitions);
  if (topics.length === 0) return;
  printTable(topics, [
    { title: 'TOPIC', value: ([topic]) => topic },
    { title: 'PARTITIONS', value: ([, of]) => of.join(', ') },
  ]);
}

async function terminate(kafka: Kafka, transactionalId: string, flags: CommonFlags): Promise<void> {
  // An id that is misspelt would be made, and fenced with success.
  await kafka.admin.describeTransactions([transactionalId]);
  await kafka.admin.fenceProducers([transactionalId]);
  printDone(`What ${transactionalId} had open is aborted; its producer cannot go on.`, flags);
}

async function describeProducers(kafka: Kafka, topic: string, flags: PartitionFlags): Promise<void> {
  printProducers(await producersOf(kafka, wantedOf(topic, flags)), flags);
}

async function findHanging(kafka: Kafka, topic: string | undefined, flags: HangingFlags): Promise<void> {
  if (flags.partition !== undefined && topic === undefined) throw new Error('--partition needs a topic');
  const silentForMs = Number(flags.maxTransactionTimeout) * 60_000;
  const all = await producersOf(kafka, wantedOf(topic, flags));
  const isSilent = (writtenAt: Date | null): boolean => Date.now() - (writtenAt?.getTime() ?? 0) >= silentForMs;
  const open = all.filter((one) => one.openSinceOffset !== null && isSilent(one.lastWrittenAt));
  const known = await transactionsOf(
    kafka,
    open.map(({ producerId }) => producerId),
  );
  const hanging = hangingAmong(open, known);
  if (hanging.length === 0 && flags.json !== true) return console.log('No transaction hangs.');
  printProducers(hanging, flags);
  const [first] = hanging;
  if (first === undefined || flags.json === true) return;
  const { topic: name, partition, openSinceOffset: start } = first;
  console.log(`\nTo end one: tidelog transactions abort ${name} --partition ${partition} --start-offset ${start}`);
}

async function abort(kafka: Kafka, topic: string, flags: AbortFlags): Promise<void> {
  if (flags.partition === undefined) throw new Error('say which partition: --partition <n>');
  const start = Number(flags.startOffset);
  const producers = await producersOf(kafka, wantedOf(topic, flags));
  const found = producers.find((one) => one.openSinceOffset === start);
  if (found === undefined)
    throw new Error(`no open transaction begins at offset ${start} of ${topic}-${flags.partition}`);
  const { producerId, partition } = found;
  const known = await transactionsOf(kafka, [producerId]);
  if (hangingAmong([found], known).length === 0) {
    const [id = ''] = Object.keys(known);
    const todo = `tidelog transactions force-terminate ${id} ends it everywhere`;
    throw new Error(`this transaction does not hang: its coordinator will end it; ${todo}`);
  }
  await kafka.admin.abortTransaction(found);
  printDone(`What producer ${producerId} had open in ${topic}-${partition} is aborted.`, flags);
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
    { title: 'OPEN SINCE OFFSET', value: ({ openSinceOffset }) => openSinceOffset ?? '', right: true },
  ]);
}
