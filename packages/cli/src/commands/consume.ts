/** `tidelog consume`: prints records from topics, like kcat and Kafka's console consumers. */
import { Kafka, partitionName, type Message } from '@tidelog/client';
import { escapeForTerminals, Scheduler, type TopicPartition } from '@tidelog/base';
import { likelyPartitionOf } from '@tidelog/operations';
import { Option, type Command } from 'commander';
import { RecordDecoder, withDecodingOptions, type DecodedMessage } from '../schemas/records.ts';
import { lookUpTopics } from '../support/admin.ts';
import { collect, wholeNumber, withCommonOptions } from '../support/common-options.ts';
import { LineOutput } from '../support/line-output.ts';
import { printFailures } from '../support/output.ts';
import {
  confirmRange,
  isOffset,
  offsetRanges,
  startAt,
  takeUntil,
  untilOption,
  type OffsetRanges,
  type RangeFlags,
} from '../records/offset-ranges.ts';
import { formatPrinter, jsonLine, visible } from '../records/record-format.ts';
import { RecordSearch, withSearchOptions, type SearchFlags } from '../records/record-search.ts';
import { onStopSignal } from '../support/stop-signal.ts';
import { milliseconds } from '../support/units.ts';
import { WaitNotices } from '../support/wait-notices.ts';

export interface ConsumeFlags extends SearchFlags, RangeFlags {
  readonly topic: readonly string[];
  readonly release?: boolean;
  readonly reject?: boolean;
  readonly maxMessages?: string;
  readonly timeoutMs?: string;
  readonly exit?: boolean;
  readonly key?: boolean;
  readonly format?: string;
}

const examples = `
Examples:
  tidelog consume orders                          print all records, then wait for new ones
  tidelog consume orders --exit | wc -l           count the existing records
  tidelog consume orders --from -5 --exit         print the last 5 records of each partition
  tidelog consume orders --from 10m --key         start ten minutes ago and print keys
  tidelog consume orders --from 2h --until 1h     print the records of one hour, and exit
  tidelog consume orders --from latest --json     print new records as JSON lines
  tidelog consume orders --with-key o-42 --exit   find the records with this key
  tidelog consume orders --filter 'value.n > 9'   find records by a JSON field; --contains finds text
  tidelog consume orders --value-schema | jq .    decode values with the schema registry for a pipe, too
  tidelog consume orders --group billing          consume in a group, from its committed offsets
  tidelog consume orders --share-group packers    share the records with the other members, and accept each one
  tidelog consume orders --format '%p@%o %k %s\\n'  use a custom output format`;

const defaultBatchSize = 500;

/** The start position and the isolation level of a share group are part of the group's configuration. */
const notInShareGroups = ['group', 'from', 'fromBeginning', 'partition', 'exit', 'isolationLevel'];

export function addConsume(program: Command): void {
  const command = program
    .command('consume')
    .description('consume records from topics and print them')
    .argument('[topics...]', 'topics to consume');
  withCommonOptions(command)
    .option('--topic <name>', 'topic to consume (repeatable)', collect, [])
    .option(
      '--from <where>',
      'start position: earliest, latest, a timestamp (2026-12-24T18:00Z), an age (10m, 2h, 7d), an offset, or -N for ' +
        'the last N offsets of each partition',
      'earliest',
    )
    .addOption(new Option('--from-beginning', 'same as --from earliest').conflicts('from'))
    .addOption(untilOption().conflicts(['group', 'shareGroup']).implies({ exit: true }))
    .option('-p, --partition <n>', 'consume only this partition (repeatable; required with an offset)', collect, [])
    .option('-g, --group <id>', 'join this consumer group and commit offsets')
    .addOption(
      new Option('--share-group <id>', 'join this share group and accept each printed record').conflicts(
        notInShareGroups,
      ),
    )
    .addOption(new Option('--release', 'with --share-group, release each record for redelivery').conflicts('reject'))
    .option('--reject', 'with --share-group, reject each record')
    .option('-n, --max-messages <n>', 'exit after this many records', wholeNumber)
    .option('--timeout-ms <ms>', 'exit if no record arrives for this long', milliseconds)
    .option('-e, --exit', 'exit after reaching the end offsets that the partitions had at startup')
    .option('--key', 'print the key before the value, separated by a tab')
    .option(
      '--format <text>',
      'output format: %t topic, %p partition, %o offset, %k key, %s value, %T timestamp, %h headers, ' +
        '%d delivery count',
    )
    .addOption(
      new Option('--isolation-level <level>', 'read_uncommitted includes records of open and aborted transactions')
        .choices(['read_committed', 'read_uncommitted'])
        .default('read_committed'),
    );
  withDecodingOptions(withSearchOptions(command, 'print')).addHelpText('after', examples).action(consume);
}

async function consume(names: readonly string[], flags: ConsumeFlags): Promise<void> {
  const topics = [...names, ...flags.topic];
  if (topics.length === 0) throw new Error('no topic specified. Example: tidelog consume orders');
  const { bootstrapServer: brokers, clientId = 'tidelog-consume', tls, sasl, shareGroup } = flags;
  if (shareGroup === undefined && (flags.release ?? flags.reject) === true) {
    throw new Error('--release and --reject require --share-group <id>');
  }
  // A group commits the position that --from selects.
  confirmRange(flags, flags.group === undefined ? 'reads' : 'changes');
  const print = printerFor(flags);
  await using kafka = new Kafka({ brokers, clientId, tls, sasl, requestListener: new WaitNotices() });
  const decoder = await RecordDecoder.create(flags);
  const search = new RecordSearch(Scheduler.of(kafka.cluster.world), decoder, flags);
  await checkTopicsExist(kafka, topics, flags);
  // As in kafka-console-consumer, -1 means no limit.
  const limit = Number(flags.maxMessages ?? -1) < 0 ? Infinity : Number(flags.maxMessages);
  // With --max-messages, take one record at a time so that the group consumes only the records that were printed.
  const isInGroup = (flags.group ?? shareGroup) !== undefined;
  const selection = { topics, decoder, batchSize: isInGroup && limit !== Infinity ? 1 : defaultBatchSize };
  const source = await openSource(kafka, selection, flags);
  if (limit > 0) await printRecords(source, { print, limit, decoder, search }, flags);
  search.printGaps();
}

/**
 * Yields the undecoded records that `tidelog consume <topic> --exit` would print with these options. Throws at the end
 * if a schema was unavailable, because a replay that continues later would skip the matches that are missing now.
 */
export async function* findRecords(kafka: Kafka, topic: string, given: ConsumeFlags): AsyncGenerator<Message> {
  const flags = { ...given, exit: true };
  const decoder = await RecordDecoder.create(flags);
  const search = new RecordSearch(Scheduler.of(kafka.cluster.world), decoder, flags);
  await checkTopicsExist(kafka, [topic], flags);
  const source = await openSource(kafka, { topics: [topic], decoder, batchSize: defaultBatchSize }, flags);
  for await (const { messages } of source.batches()) {
    for (const message of messages) {
      if (decoder.check(message) && (await search.select(message)) !== undefined) yield message;
    }
  }
  search.requireSchemas();
  search.printGaps();
}

async function openSource(kafka: Kafka, selection: Selection, flags: ConsumeFlags): Promise<RecordSource> {
  const { shareGroup, withKey, partition, from } = flags;
  if (shareGroup !== undefined) return shareSource(kafka, selection, shareGroup, flags);
  const ranges = await offsetRanges(kafka, selection.topics, flags);
  if (withKey === undefined || partition.length > 0 || from === 'latest') {
    return consumerSource(kafka, selection, ranges, flags);
  }
  const likely = selection.topics
    .flatMap((topic) => kafka.cluster.metadata.topic(topic) ?? [])
    .map(({ name, partitions }) => ({ topic: name, partition: likelyPartitionOf(withKey, partitions.length) }))
    // An offline partition must not delay the search of the others.
    .filter((one) => kafka.cluster.metadata.image.leaderOf(one.topic, one.partition) !== undefined);
  return likelyFirstSource(kafka, { ...selection, likely }, ranges, flags);
}

/** Reads the `likely` partitions to their ends, and then all partitions, without repeating a record. */
function likelyFirstSource(
  kafka: Kafka,
  { likely, ...selection }: Selection & { readonly likely: readonly TopicPartition[] },
  { starts, ends }: OffsetRanges,
  flags: ConsumeFlags,
): RecordSource {
  const positions = new Map(starts);
  const passes = likely.map(({ topic, partition }): [Selection, ConsumeFlags] => [
    { ...selection, topics: [topic] },
    { ...flags, partition: [String(partition)], exit: true },
  ]);
  passes.push([selection, flags]);
  let current: RecordSource | undefined;
  return {
    async *batches() {
      for (const [part, options] of passes) {
        current = consumerSource(kafka, part, { starts: new Map(positions), ends }, options);
        for await (const batch of current.batches()) {
          const last = batch.messages.at(-1);
          if (last !== undefined) positions.set(partitionName(last), last.offset + 1);
          yield batch;
        }
        await current.close();
      }
    },
    async close() {
      passes.length = 0;
      await current?.close();
    },
  };
}

interface Selection {
  readonly topics: readonly string[];
  readonly decoder: RecordDecoder;
  readonly batchSize: number;
}

interface RecordSource {
  /** Ends after `close`. The caller runs `onPrinted` once it has written or skipped the messages. */
  batches(): AsyncIterable<{
    readonly messages: readonly DecodedMessage[];
    readonly onPrinted?: (isSkipped: boolean) => void;
  }>;
  close(): Promise<void>;
}

function shareSource(
  kafka: Kafka,
  { topics, decoder, batchSize }: Selection,
  group: string,
  flags: ConsumeFlags,
): RecordSource {
  const outcome = outcomeOf(flags);
  const consumer = kafka.shareConsumer({
    group,
    topics: topics.map((name) => decoder.topic(name)),
    acknowledgement: 'explicit',
    maxMessages: batchSize,
    onAcknowledgeFailed: (error) => printFailures([error]),
  });
  return {
    async *batches() {
      for await (const message of consumer) {
        // Accepting a skipped record would keep it out of the group's dead-letter topic.
        const onPrinted = (isSkipped: boolean) =>
          void message[isSkipped && outcome === 'accept' ? 'reject' : outcome]();
        yield { messages: [message], onPrinted };
      }
    },
    close: () => consumer.close(),
  };
}

function outcomeOf(flags: ConsumeFlags): 'accept' | 'release' | 'reject' {
  if (flags.release === true) return 'release';
  return flags.reject === true ? 'reject' : 'accept';
}

function consumerSource(
  kafka: Kafka,
  { topics, decoder, batchSize }: Selection,
  { starts, ends }: OffsetRanges,
  flags: ConsumeFlags,
): RecordSource {
  // A partition that has no start offset although --from is a number was created after the lookup.
  const defaultStart = isOffset(flags.from) ? Math.max(0, Number(flags.from)) : undefined;
  const positioned = new Set<string>();
  const consumer = kafka.consumer({
    topics: topics.map((name) => decoder.topic(name)),
    group: flags.group,
    from: isOffset(flags.from) ? 'latest' : startAt(flags.from),
    onAssigned: (assigned) => {
      for (const [topic, partitions] of assigned) {
        for (const partition of partitions) {
          const name = partitionName({ topic, partition });
          const start = starts.get(name) ?? defaultStart;
          // A later rebalance must not rewind the partition.
          if (start !== undefined && !positioned.has(name)) consumer.seek(topic, partition, start);
          positioned.add(name);
        }
      }
    },
    partitions: flags.partition.length === 0 ? undefined : flags.partition.map(Number),
    stopAtEnd: flags.exit,
    isolation: flags.isolationLevel,
  });
  return {
    async *batches() {
      for await (const { messages } of consumer.batches({ maxMessages: batchSize })) {
        yield { messages: takeUntil(consumer, messages, ends) };
      }
    },
    close: () => consumer.close(),
  };
}

interface Printing {
  readonly print: (message: Message) => string | Buffer;
  readonly limit: number;
  readonly decoder: RecordDecoder;
  readonly search: RecordSearch;
}

async function printRecords(
  source: RecordSource,
  { print, limit, decoder, search }: Printing,
  flags: ConsumeFlags,
): Promise<void> {
  const output = new LineOutput();
  let left = limit;
  const stop = (): void => void source.close();
  using _ = onStopSignal(stop);
  void decoder.failure.then(stop);
  void decoder.failure.then((error) => printFailures([error]));
  let isPrinting = false;
  // Time spent waiting for a slow pipe reader does not count toward the timeout.
  const onIdle = (): void => {
    if (isPrinting) return;
    if (decoder.isWaiting) printFailures([new Error('--timeout-ms expired while waiting for the schema registry')]);
    stop();
  };
  const idleTimer = flags.timeoutMs === undefined ? undefined : setTimeout(onIdle, Number(flags.timeoutMs)).unref();
  const printIdleNotice = (): void => {
    notice = undefined;
    console.error('Waiting for new records. Press Ctrl-C to stop.');
  };
  let notice =
    process.stderr.isTTY && flags.exit !== true ? setTimeout(printIdleNotice, idleNoticeMs).unref() : undefined;
  for await (const { messages, onPrinted } of source.batches()) {
    // The output of a search does not show whether it has reached the end.
    if (search.isFiltering) notice?.refresh();
    else clearTimeout(notice);
    isPrinting = true;
    let isSkipped = false;
    try {
      for (const message of messages) {
        if (left <= 0) break;
        if (!decoder.check(message)) {
          isSkipped = true;
          left--;
          continue;
        }
        const selected = search.isActive ? await search.select(message) : message;
        if (selected === undefined) continue;
        output.text(print(selected));
        left--;
      }
    } finally {
      await output.flush({ all: true });
    }
    onPrinted?.(isSkipped);
    isPrinting = false;
    idleTimer?.refresh();
    if (left <= 0) stop();
  }
  clearTimeout(idleTimer);
  clearTimeout(notice);
}

const idleNoticeMs = 3000;

/**
 * Fails immediately if the cluster is unreachable or a topic or partition is unknown. Without this check, the consumer
 * would keep waiting.
 */
async function checkTopicsExist({ cluster }: Kafka, topics: readonly string[], flags: ConsumeFlags): Promise<void> {
  const { exit, partition: wanted } = flags;
  await lookUpTopics(cluster, topics);
  for (const { name, partitions } of topics.flatMap((topic) => cluster.metadata.topic(topic) ?? [])) {
    const unknown = wanted.find((number) => partitions[Number(number)] === undefined);
    if (unknown === undefined) continue;
    throw new Error(`topic ${name} has no partition ${unknown}: its partitions are 0 to ${partitions.length - 1}`);
  }
  for (const topic of topics.filter((name) => cluster.metadata.topic(name) === undefined)) {
    if (exit === true) throw new Error(`topic ${topic} does not exist; run "tidelog topics list" to see all topics`);
    console.error(`Topic ${topic} does not exist yet. Waiting for it to be created.`);
  }
}

function printerFor({ json, format, key }: ConsumeFlags): (message: Message) => string | Buffer {
  if (json === true && process.stdout.isTTY) return (message) => `${escapeForTerminals(jsonLine(message))}\n`;
  if (json === true) return (message) => `${jsonLine(message)}\n`;
  const print = formatPrinter(format ?? (key === true ? '%k\\t%s\\n' : '%s\\n'));
  return process.stdout.isTTY ? (message) => visible(print(message).toString()) : print;
}
