/**
 * `tidelog debug perf`: measures producer and consumer throughput and end-to-end latency, like Kafka's performance
 * tools.
 */
import { readTextFile } from '@tidelog/base/text-file';
import type { Kafka, ProducerOptions } from '@tidelog/client';
import { Option, type Command } from 'commander';
import { latencySummaryLines } from '../../perf/core/kafka-lines.ts';
import { Tally, type Summary } from '../../perf/core/tally.ts';
import { measureConsuming } from '../../perf/measure-consuming.ts';
import { measureProducing } from '../../perf/measure-producing.ts';
import { ProgressLine } from '../../perf/progress-line.ts';
import {
  collect,
  keyValues,
  oneName,
  wholeNumber,
  withClient,
  withCommonOptions,
  type CommonFlags,
} from '../../support/common-options.ts';
import { printJson } from '../../support/output.ts';
import { StatusLine } from '../../support/status-line.ts';
import { milliseconds } from '../../support/units.ts';

interface PerfFlags extends CommonFlags {
  readonly topic?: string;
  readonly numRecords?: string;
  readonly recordSize: string;
  readonly reportingInterval: string;
}

interface ProduceFlags extends PerfFlags {
  readonly throughput: string;
  readonly payloadFile?: string;
  readonly producerProps?: readonly string[];
}

interface ConsumeFlags extends Omit<PerfFlags, 'topic'> {
  readonly topic: readonly string[];
  readonly group?: string;
  readonly shareGroup?: string;
  readonly fromLatest?: boolean;
  readonly hideHeader?: boolean;
}

interface LatencyFlags extends PerfFlags {
  readonly producerAcks: string;
}

const examples = {
  produce: `
Examples:
  tidelog debug perf produce test                                            send 500,000 records of 100 bytes
  tidelog debug perf produce test --record-size 1024 --throughput 10000      measure latency at 10,000 records/s
  tidelog debug perf produce test --producer-props acks=1 linger.ms=5 compression.type=zstd`,
  consume: `
Examples:
  tidelog debug perf consume test                                            consume all existing records
  tidelog debug perf consume test --num-records 1000000 --group measured
  tidelog debug perf consume test --num-records 1000000 --share-group shared`,
  latency: `
Example:
  tidelog debug perf latency test --num-records 10000`,
};

export function addPerf(debug: Command): void {
  const perf = debug.command('perf').description('measure throughput and latency');
  withRecords(perf.command('produce').description('measure producer throughput and latency'), '500000')
    .option('--throughput <n>', 'maximum records per second, or -1 for no limit', '-1')
    .option('--payload-file <path>', 'use the lines of this file as record values, in rotation')
    .option('--producer-props <key=value...>', 'Kafka producer properties, such as acks=1 linger.ms=5')
    .option('--reporting-interval <ms>', 'interval between progress lines', milliseconds, '5000')
    .addHelpText('after', examples.produce)
    .action(produce);
  withCommonOptions(perf.command('consume').description('measure consumer throughput').argument('[topics...]'))
    .option('--topic <name>', 'topic to consume (repeatable)', collect, [])
    .option('--num-records <n>', 'number of records to consume (default: all existing records)', wholeNumber)
    .option('--group <id>', 'consume as a member of this group')
    .addOption(
      new Option('--share-group <id>', 'consume as a member of this share group; requires --num-records').conflicts([
        'group',
        'fromLatest',
      ]),
    )
    .option('--from-latest', 'start at the latest offset instead of the earliest')
    .option('--hide-header', 'omit the header line')
    .addHelpText('after', examples.consume)
    .action(consume);
  withRecords(perf.command('latency').description('measure end-to-end latency, one record at a time'), '1000')
    .option('--producer-acks <acks>', 'required acknowledgments: all or 1', 'all')
    .addHelpText('after', examples.latency)
    .action(latency);
}

function withRecords(command: Command, records: string): Command {
  return withCommonOptions(command)
    .argument('[topic]', 'topic name; created automatically if it does not exist')
    .option('--topic <name>', 'topic name (alternative to the argument)')
    .option('--num-records <n>', 'number of records to send', wholeNumber, records)
    .option('--record-size <bytes>', 'size of each record value', wholeNumber, '100');
}

async function produce(name: string | undefined, flags: ProduceFlags): Promise<void> {
  const topic = oneName('--topic', name, flags.topic);
  const value = valuesOf(flags);
  const options = producerOptionsOf(keyValues(flags.producerProps ?? [], '--producer-props'));
  await measured(flags, async (kafka) => {
    await kafka.cluster.metadata.refresh([topic], { create: true });
    return await measureProducing(kafka.producer(options), {
      topic,
      records: Number(flags.numRecords),
      throughput: Number(flags.throughput),
      value,
      reportingMs: Number(flags.reportingInterval),
      isQuiet: flags.json === true,
    });
  });
}

async function consume(names: readonly string[], flags: ConsumeFlags): Promise<void> {
  const topics = [...names, ...flags.topic];
  if (topics.length === 0) throw new Error('no topic specified. Example: tidelog debug perf consume test');
  if (flags.shareGroup !== undefined && flags.numRecords === undefined)
    throw new Error('--share-group requires --num-records <n>');
  await measured(flags, async (kafka) => {
    await kafka.cluster.metadata.refresh(topics);
    const missing = topics.find((topic) => kafka.cluster.metadata.topic(topic) === undefined);
    if (missing !== undefined) throw new Error(`topic ${missing} does not exist`);
    return await measureConsuming(kafka, {
      topics,
      group: flags.group,
      shareGroup: flags.shareGroup,
      from: flags.fromLatest === true ? 'latest' : 'earliest',
      records: flags.numRecords === undefined ? undefined : Number(flags.numRecords),
      idleTimeoutMs: Number(flags.timeout),
      hasHeader: flags.hideHeader !== true,
      isQuiet: flags.json === true,
    });
  });
}

async function latency(name: string | undefined, flags: LatencyFlags): Promise<void> {
  const topic = oneName('--topic', name, flags.topic);
  const { producerAcks: acks } = flags;
  if (acks !== 'all' && acks !== '1') throw new Error(`invalid --producer-acks "${acks}": expected all or 1`);
  await measured(flags, async (kafka) => {
    await kafka.cluster.metadata.refresh([topic], { create: true });
    return await measureLatency(kafka, {
      topic,
      records: Number(flags.numRecords),
      recordBytes: Number(flags.recordSize),
      acks: acks === 'all' ? 'all' : 1,
      isQuiet: flags.json === true,
    });
  });
}

async function measured(flags: CommonFlags, measure: (kafka: Kafka) => Promise<Summary>): Promise<void> {
  const summary = await withClient(flags, measure);
  if (flags.json === true) printJson(summary);
}

const maxPayloadFileBytes = 256 * 1024 * 1024;

/** Returns a source of record values: the lines of --payload-file in rotation, or seeded pseudorandom letters. */
function valuesOf({ payloadFile, recordSize }: ProduceFlags): (index: number) => Buffer {
  if (payloadFile !== undefined) {
    const lines = readTextFile(payloadFile, { maxBytes: maxPayloadFileBytes })
      .split(/\r\n?|\n/)
      .filter((line) => line !== '');
    if (lines.length === 0) throw new Error(`payload file ${payloadFile} is empty`);
    const payloads = lines.map((line) => Buffer.from(line));
    return (index) => payloads[index % payloads.length] as Buffer;
  }
  const size = Number(recordSize);
  // Use a different slice of one buffer for each value, because identical values would compress unrealistically well.
  const letters = Buffer.alloc(size + 4096);
  let state = 1;
  for (let i = 0; i < letters.length; i++) {
    state = (state * 48_271) % 0x7fff_ffff;
    letters[i] = 65 + (state % 26);
  }
  return (index) => letters.subarray(index % 4096, (index % 4096) + size);
}

interface LatencyOptions {
  readonly topic: string;
  readonly records: number;
  readonly recordBytes: number;
  readonly acks: 'all' | 1;
  readonly isQuiet: boolean;
}

/** The number of initial records that are not measured, because they include connection setup and leader discovery. */
const warmUp = 20;

/** Measures end-to-end latency from producer to consumer. Records are sent one at a time to avoid queuing delay. */
async function measureLatency(kafka: Kafka, options: LatencyOptions): Promise<Summary> {
  const { topic, records, recordBytes, acks, isQuiet } = options;
  const producer = kafka.producer({ acks });
  // Identifies this run's records, so that records from other producers are skipped.
  const run = `${process.pid}-${Date.now()}`;
  await using consumer = kafka.consumer({ topics: [topic], from: new Date() });
  const arriving = consumer[Symbol.asyncIterator]();
  // End the iteration before closing the consumer. Otherwise `close` would wait for the current message to be
  // processed.
  await using _ = { [Symbol.asyncDispose]: async () => void (await arriving.return?.()) };
  const status = new StatusLine();
  const progress = new ProgressLine(status, records);
  const total = new Tally(performance.now());
  for (let sent = -warmUp; sent < records; sent++) {
    const value = Buffer.from(`${run}:${sent}`.padEnd(recordBytes, '.'));
    const sentAt = performance.now();
    await producer.send(topic, { value });
    for (;;) {
      const { value: message, done } = await arriving.next();
      if (done === true) throw new Error(`the consumer closed before receiving record ${sent}`);
      if (message.value?.equals(value) === true) break;
    }
    if (sent < 0) continue;
    total.add(value.length, performance.now() - sentAt);
    if (!isQuiet) progress.at(total, true);
  }
  const summary = total.summary(performance.now());
  status.clear();
  if (!isQuiet) for (const line of latencySummaryLines(total)) console.log(line);
  return summary;
}

type Reader = (value: string) => Partial<ProducerOptions>;

const readers: Readonly<Record<string, Reader>> = {
  acks: (value) => ({ acks: acksOf(value) }),
  'batch.size': (value) => ({ batchBytes: Number(value) }),
  'buffer.memory': (value) => ({ maxBufferedBytes: Number(value) }),
  'compression.type': (value) => ({ compression: value as ProducerOptions['compression'] }),
  'delivery.timeout.ms': (value) => ({ deliveryTimeoutMs: Number(value) }),
  'enable.idempotence': (value) => ({ idempotent: value === 'true' }),
  'linger.ms': (value) => ({ lingerMs: Number(value) }),
  'max.in.flight.requests.per.connection': (value) => ({ maxInFlight: Number(value) }),
  'max.request.size': (value) => ({ maxRequestBytes: Number(value) }),
};

function acksOf(value: string): 'all' | 0 | 1 {
  if (value === 'all' || value === '-1') return 'all';
  return value === '0' ? 0 : 1;
}

/**
 * Converts Kafka producer properties (`--producer-props acks=all linger.ms=5`) to options of Tidelog's client. Throws
 * for an unsupported property, because ignoring it would make the measurement misleading.
 */
function producerOptionsOf(pairs: readonly { readonly name: string; readonly value: string }[]): ProducerOptions {
  const options: ProducerOptions = {};
  for (const { name, value } of pairs) {
    const reader = readers[name];
    if (reader === undefined) {
      throw new Error(
        `unsupported property ${name} in --producer-props. Supported: ${Object.keys(readers).join(', ')}`,
      );
    }
    Object.assign(options, reader(value));
  }
  return options;
}
