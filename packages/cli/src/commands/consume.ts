/** `tidelog consume`: prints the records of topics, as Kafka's console consumer and kcat do. */
import { Kafka, partitionName, type Message, type StartPosition } from '@tidelog/client';
import { readOffsets } from '@tidelog/operations';
import { Option, type Command } from 'commander';
import { collect, wholeNumber, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { LineOutput } from '../support/line-output.ts';
import { formatPrinter, jsonLine, visible } from '../support/record-format.ts';

interface ConsumeFlags extends CommonFlags {
  readonly topic: readonly string[];
  readonly from: string;
  readonly partition: readonly string[];
  readonly group?: string;
  readonly maxMessages?: string;
  readonly timeoutMs?: string;
  readonly exit?: boolean;
  readonly key?: boolean;
  readonly format?: string;
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
}

const examples = `
Examples:
  tidelog consume orders                          everything there is, then what comes
  tidelog consume orders --exit | wc -l           everything there is
  tidelog consume orders --from 10m --key         the last ten minutes, keys too
  tidelog consume orders --from latest --json     what comes from now on, a line of JSON each
  tidelog consume orders --group billing          as a member of a group, which remembers how far it is
  tidelog consume orders --format '%p@%o %k %s\\n'`;

export function addConsume(program: Command): void {
  const command = program.command('consume').description('print the records of topics').argument('[topics...]');
  withCommonOptions(command)
    .option('--topic <name>', 'a topic (repeatable)', collect, [])
    .option(
      '--from <where>',
      'earliest, latest, a time (2026-12-24T18:00Z), how long ago (30s, 10m, 2h, 7d), or the offset in a --partition',
      'earliest',
    )
    .addOption(new Option('--from-beginning', 'the same as --from earliest').conflicts('from'))
    .option('--partition <n>', 'only this partition (repeatable)', collect, [])
    .option('--group <id>', 'share the partitions with the other members of a group')
    .option('--max-messages <n>', 'end after so many', wholeNumber)
    .option('--timeout-ms <ms>', 'end when nothing comes for so long', wholeNumber)
    .option('-e, --exit', 'end when everything is printed that was there at the beginning')
    .option('--key', 'print keys too, before a tab')
    .option(
      '--format <text>',
      'print by a format: %t topic, %p partition, %o offset, %k key, %s value, %T time, %h headers',
    )
    .addOption(
      new Option('--isolation-level <level>', 'read_uncommitted shows records of open and aborted transactions too')
        .choices(['read_committed', 'read_uncommitted'])
        .default('read_committed'),
    )
    .addHelpText('after', examples)
    .action(consume);
}

async function consume(names: readonly string[], flags: ConsumeFlags): Promise<void> {
  const topics = [...names, ...flags.topic];
  if (topics.length === 0) throw new Error('Which topic? For example: tidelog consume orders');
  const print = printerFor(flags);
  const output = new LineOutput();
  const { bootstrapServer: brokers, clientId = 'tidelog-consume', tls, sasl } = flags;
  await using kafka = new Kafka({ brokers, clientId, tls, sasl });
  await tellOfMissing(kafka, topics, flags);
  const offset = /^\d+$/.test(flags.from) ? Number(flags.from) : undefined;
  if (offset !== undefined && flags.partition.length === 0) {
    throw new Error(`--from ${offset} is an offset: say of which partition, --partition <n>`);
  }
  const places = topics.flatMap((topic) => flags.partition.map((one) => ({ topic, partition: Number(one) })));
  const starts = await readOffsets(kafka.admin, offset === undefined ? [] : places, 'earliest');
  const consumer = kafka.consumer({
    topics,
    group: flags.group,
    from: offset === undefined ? startAt(flags.from) : 'latest',
    onAssigned: (assigned) => {
      if (offset === undefined) return;
      for (const [topic, partitions] of assigned) {
        // From an offset that was deleted it would go to the end, past all that is still there.
        const first = (partition: number): number => starts.get(partitionName({ topic, partition })) ?? 0;
        for (const one of partitions) consumer.seek(topic, one, Math.max(offset, first(one)));
      }
    },
    partitions: flags.partition.length === 0 ? undefined : flags.partition.map(Number),
    stopAtEnd: flags.exit,
    isolation: flags.isolationLevel,
  });
  // As for Kafka's tool, -1 is no limit.
  const most = Number(flags.maxMessages ?? -1);
  let left = most < 0 ? Infinity : most;
  if (left === 0) return;
  const stop = (): void => void consumer.close();
  process.once('SIGINT', stop).once('SIGTERM', stop);
  let isPrinting = false;
  // To wait for a slow reader is no silence of the topic.
  const onSilence = (): void => (isPrinting ? undefined : stop());
  const silence = flags.timeoutMs === undefined ? undefined : setTimeout(onSilence, Number(flags.timeoutMs)).unref();
  // Where they are counted they come one by one, so that a group's offset stands right behind the last one.
  for await (const { messages } of consumer.batches({ maxMessages: left === Infinity ? 500 : 1 })) {
    isPrinting = true;
    for (const message of messages) output.text(print(message));
    await output.flush({ all: true });
    isPrinting = false;
    silence?.refresh();
    left -= messages.length;
    if (left <= 0) stop();
  }
  clearTimeout(silence);
}

/** A consumer waits for brokers and topics that may come. Whoever types wants to know that they are not there. */
async function tellOfMissing({ cluster }: Kafka, topics: readonly string[], flags: ConsumeFlags): Promise<void> {
  const { exit, partition: wanted } = flags;
  await cluster.metadata.refresh(topics);
  for (const { name, partitions } of topics.flatMap((topic) => cluster.metadata.topic(topic) ?? [])) {
    const strange = wanted.find((number) => partitions[Number(number)] === undefined);
    if (strange === undefined) continue;
    throw new Error(`topic ${name} has the partitions 0 to ${partitions.length - 1}, not ${strange}`);
  }
  for (const topic of topics.filter((name) => cluster.metadata.topic(name) === undefined)) {
    if (exit === true) throw new Error(`there is no topic ${topic}; "tidelog topics list" names all`);
    console.error(`There is no topic ${topic} yet: waiting for it.`);
  }
}

function printerFor({ json, format, key }: ConsumeFlags): (message: Message) => string | Buffer {
  if (json === true) return (message) => `${jsonLine(message)}\n`;
  const print = formatPrinter(format ?? (key === true ? '%k\\t%s\\n' : '%s\\n'));
  return process.stdout.isTTY ? (message) => visible(print(message).toString()) : print;
}

const unitMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

function startAt(text: string): StartPosition {
  if (text === 'earliest' || text === 'latest') return text;
  const [, count, unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
  if (count !== undefined) return { lastMs: Number(count) * (unitMs[unit] ?? 0) };
  const time = new Date(text);
  if (!Number.isNaN(time.getTime())) return time;
  throw new Error(
    `--from takes earliest, latest, a time such as 2026-12-24T18:00Z, or 30s, 10m, 2h, 7d; not "${text}"`,
  );
}
