/** `tidelog produce`: writes records to a topic, like kafka-console-producer and kcat. */
import { accessSync, constants, createReadStream } from 'node:fs';
import { anyRecordSize, Kafka, type PlainRecord, type Producer, type ProducerOptions } from '@tidelog/client';
import { counted, errorMessage, isStackOverflow, silentLogger, type Logger } from '@tidelog/base';
import { Option, type Command } from 'commander';
import { recordEncoder, withEncodingOptions, type RecordSchemaFlags } from '../schemas/records.ts';
import { collect, keyValues, wholeNumber, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { duplicateSignalMs } from '../support/stop-signal.ts';
import { Deliveries, placeText, type InputPlace } from '../records/deliveries.ts';
import { InputTooLargeError, linesByChunkOf, wholeOf } from '../records/input-lines.ts';
import { recordOfJson, tooDeepText } from '../records/json-record.ts';
import { recordOfLine, type InputRecord, type LineFormat } from '../records/record-input.ts';
import {
  checkNotExpired,
  checkSize,
  expiryMsOf,
  maxMessageBytesOf,
  readableConfigOf,
  tooLargeText,
} from '../records/topic-limits.ts';
import { WaitNotices } from '../support/wait-notices.ts';

interface ProduceFlags extends RecordSchemaFlags {
  readonly topic?: string;
  readonly key?: string;
  readonly header: readonly string[];
  readonly partition?: string;
  readonly file: readonly string[];
  readonly whole?: boolean;
  readonly jsonLines?: boolean;
  readonly keepPartition?: boolean;
  readonly allowExpired?: boolean;
  readonly keySeparator?: string;
  readonly property: readonly string[];
  readonly readerProperty: readonly string[];
  readonly compressionCodec: string;
  readonly requestRequiredAcks: string;
}

const examples = `
Examples:
  tidelog produce hello "hello, world"                          send one record
  tidelog produce orders '{"item":"pizza"}' --key o-1 --header trace=abc
  seq 1 1000 | tidelog produce numbers                          send one record per line
  tidelog produce people --file people.txt --key-separator :    parse lines such as "ada:{...}"
  tidelog produce pictures --file cat.png --whole               send a file as one record
  tidelog produce orders '{"item":"pizza"}' --value-schema      encode with the latest schema of orders-value
  tidelog consume old --exit --json | tidelog produce new --json-lines --keep-partition

--property supports these kafka-console-producer properties: parse.key, key.separator, parse.headers,
headers.delimiter, headers.separator, headers.key.separator, null.marker.`;

export function addProduce(program: Command): void {
  const command = program
    .command('produce')
    .description('produce records to a topic from arguments, files or standard input')
    .argument('[topic]', 'topic to produce to')
    .argument('[values...]', 'record values; if omitted, records are read from --file or standard input');
  withCommonOptions(command)
    .option('--topic <name>', 'topic to produce to (alternative to the first argument)')
    .option('--key <text>', 'key for all records')
    .option('--header <name=value>', 'header to add to all records (repeatable)', collect, [])
    .option('-p, --partition <n>', 'produce to this partition', wholeNumber)
    .option('--file <path>', 'read from a file instead of standard input (repeatable)', collect, [])
    .option('--whole', 'send each file, or all of standard input, as a single record')
    .option('--json-lines', 'parse each line as JSON, in the format of "tidelog consume --json"')
    .addOption(
      new Option('--keep-partition', 'produce each JSON line to the partition that it names')
        .implies({ jsonLines: true })
        .conflicts(['partition', 'whole']),
    )
    .option('--allow-expired', "produce JSON lines whose timestamp is older than the topic's retention.ms")
    .option('--key-separator <text>', 'split each line into key and value at this separator')
    .option('--property <key=value>', 'line reader property, as in kafka-console-producer (repeatable)', collect, [])
    .option('--reader-property <key=value>', 'same as --property', collect, [])
    .option('--compression-codec <codec>', 'compression codec: none, gzip, snappy, lz4 or zstd', 'none')
    .option('--request-required-acks <acks>', 'required acknowledgments: all, 1 or 0', 'all');
  withEncodingOptions(command).addHelpText('after', examples).action(produce);
}

/** The default of socket.request.max.bytes. It limits input that shrinks before it is sent. */
const defaultMaxInputBytes = 100 * 1024 * 1024;
/** JSON escapes a control character in six bytes. */
const escapedBytesMax = 6;

/** Print problems as they occur instead of at the end, because the input may never end. */
const printError: Logger['error'] = ({ err }, text) =>
  console.error(err instanceof Error ? `${text}: ${err.message}` : text);
const logger: Logger = { ...silentLogger, warn: printError, error: printError };

async function produce(first: string | undefined, others: readonly string[], flags: ProduceFlags): Promise<void> {
  const topic = flags.topic ?? first;
  if (topic === undefined) throw new Error('no topic specified. Example: tidelog produce hello "hello, world"');
  const values = flags.topic === undefined || first === undefined ? others : [first, ...others];
  const { file, jsonLines, keySeparator, property, readerProperty } = flags;
  const hasLineOptions =
    [...file, ...property, ...readerProperty].length > 0 || keySeparator !== undefined || jsonLines;
  if (values.length > 0 && hasLineOptions === true) {
    throw new Error('value arguments cannot be combined with --file, --json-lines, --key-separator or --property');
  }
  const parse = lineParser(flags);
  const timeoutMs = Number(flags.timeout);
  await using kafka = new Kafka({
    brokers: flags.bootstrapServer,
    clientId: flags.clientId ?? 'tidelog-produce',
    tls: flags.tls,
    sasl: flags.sasl,
    timeoutMs,
    logger,
    requestListener: new WaitNotices(),
  });
  // Fetch metadata once without retries, so that an unreachable cluster is reported immediately.
  await kafka.cluster.metadata.refresh([topic], { create: true });
  const producer = kafka.producer({ ...producerOptions(flags), ...anyRecordSize, deliveryTimeoutMs: timeoutMs });
  const common = commonParts(flags);
  const encode = await recordEncoder(topic, flags);
  const prepare: Prepare = encode === undefined ? common : (record) => encode(common(record));
  if (values.length === 0) return await stream({ kafka, producer, topic, parse, prepare, flags });
  await sendAll(producer, topic, await Array.fromAsync(values, (value) => prepare({ value })), flags);
}

type Prepare = (record: InputRecord) => PlainRecord | Promise<PlainRecord>;
/** Returns undefined for a line that has no record. */
type LineParser = (line: Buffer) => InputRecord | undefined;

/** Sends the records given as arguments and prints the partition and offset of each. */
async function sendAll(
  producer: Producer,
  topic: string,
  records: readonly PlainRecord[],
  { json }: CommonFlags,
): Promise<void> {
  const deliveries = await producer.send(topic, records);
  if (json === true) return printJson(deliveries);
  for (const { partition, offset } of deliveries) {
    const offsetText = offset < 0 ? '' : `, offset ${offset}`;
    console.log(`Written to ${topic}, partition ${partition}${offsetText}.`);
  }
}

interface StreamJob {
  readonly kafka: Kafka;
  readonly producer: Producer;
  readonly topic: string;
  readonly parse: LineParser;
  readonly prepare: Prepare;
  readonly flags: ProduceFlags;
}

/** Sends the records of the files or of standard input. */
async function stream({ kafka, producer, topic, parse, prepare, flags }: StreamJob): Promise<void> {
  if (flags.file.length === 0 && !process.stdin.isTTY) process.on('SIGINT', onInterrupt);
  // Check all files first, so that a misspelled name fails before any record is produced.
  for (const path of flags.file) accessSync(path, constants.R_OK);
  await kafka.cluster.topicMetadata(topic, { create: true });
  const config = await readableConfigOf(kafka, topic);
  const expiryMs = flags.allowExpired === true ? Infinity : expiryMsOf(config);
  const { maxInputBytes, maxRecordBytes } = sizeLimits(maxMessageBytesOf(config), flags);
  if (flags.file.length === 0 && process.stdin.isTTY)
    console.error('Enter one record per line. Press Ctrl-D to finish.');
  const deliveries = new Deliveries(producer, topic);
  let place: InputPlace = { source: 'standard input' };
  const sendPrepared = (record: PlainRecord): Promise<void> | undefined => {
    checkSize(record, maxRecordBytes);
    return deliveries.send(record, place);
  };
  const send = (record: InputRecord): Promise<void> | undefined => {
    checkNotExpired(record, expiryMs);
    const prepared = prepare(record);
    return prepared instanceof Promise ? prepared.then(sendPrepared) : sendPrepared(prepared);
  };
  async function sendFile(path: string | undefined): Promise<void> {
    const input = path === undefined ? process.stdin : createReadStream(path);
    const source = path ?? 'standard input';
    place = { source };
    if (flags.whole === true) return await send({ value: await wholeOf(input, maxInputBytes) });
    let line = 1;
    place = { source, line };
    for await (const lines of linesByChunkOf(input, maxInputBytes)) {
      for (const bytes of lines) {
        const record = parse(bytes);
        const waiting = record && send(record);
        if (waiting !== undefined) await waiting;
        if (deliveries.hasInvalidRecord) return;
        place = { source, line: ++line };
      }
    }
  }
  let inputError: Error | undefined;
  try {
    for (const path of flags.file.length === 0 ? [undefined] : flags.file)
      if (!deliveries.hasInvalidRecord) await sendFile(path);
  } catch (error) {
    const exceedsTopic = error instanceof InputTooLargeError && maxInputBytes === maxRecordBytes;
    inputError = new Error(`${placeText(place)}: ${exceedsTopic ? tooLargeText(maxRecordBytes) : reasonOf(error)}`);
  }
  const count = await deliveries.finish(inputError);
  if (flags.json === true) printJson({ topic, records: count });
  else console.error(`${counted(count, 'record')} written to ${topic}.`);
}

function reasonOf(error: unknown): string {
  return isStackOverflow(error) ? tooDeepText : errorMessage(error);
}

/** Returns the limits of a line or a whole file, and of the record that it becomes. */
function sizeLimits(maxMessageBytes: number, flags: ProduceFlags): Record<'maxInputBytes' | 'maxRecordBytes', number> {
  if (maxMessageBytes === Infinity) return { maxInputBytes: defaultMaxInputBytes, maxRecordBytes: Infinity };
  const isCompressed = flags.compressionCodec !== 'none';
  const mayShrink = isCompressed || flags.jsonLines === true || hasSchema(flags);
  return {
    maxInputBytes: mayShrink ? Math.max(defaultMaxInputBytes, escapedBytesMax * maxMessageBytes) : maxMessageBytes,
    maxRecordBytes: isCompressed ? Infinity : maxMessageBytes,
  };
}

function hasSchema({ keySchema, valueSchema }: ProduceFlags): boolean {
  return keySchema === true || valueSchema === true;
}

/**
 * Handles Ctrl-C while reading from a pipe. The first Ctrl-C also stops the command that writes to the pipe, so this
 * process can keep producing until the pipe is empty. A second Ctrl-C exits immediately.
 */
function onInterrupt(): void {
  if (interruptedAt === undefined) console.error('Producing the remaining input. Press Ctrl-C again to exit now.');
  interruptedAt ??= performance.now();
  if (performance.now() - interruptedAt > duplicateSignalMs) process.exit(130);
}
let interruptedAt: number | undefined;

function lineParser(flags: ProduceFlags): LineParser {
  const format = lineFormat(flags);
  const isBlank = (line: Buffer): boolean => line.every((byte) => byte === 0x20 || byte === 0x09);
  if (flags.jsonLines === true) return (line) => (isBlank(line) ? undefined : recordOfJson(line, flags));
  // An empty line is a record only if the whole line is the value, as it is.
  const skipsEmpty = format.keySeparator !== undefined || format.headers !== undefined || flags.valueSchema === true;
  return (line) => (skipsEmpty && line.length === 0 ? undefined : recordOfLine(line, format));
}

function lineFormat({ keySeparator, property, readerProperty }: ProduceFlags): LineFormat {
  const pairs = new Map(keyValues([...property, ...readerProperty], '--property').map((one) => [one.name, one.value]));
  const take = (name: string, otherwise: string): string => {
    const value = pairs.get(name) ?? otherwise;
    pairs.delete(name);
    return value;
  };
  const separator = take('key.separator', '\t');
  const takeBoolean = (name: string): boolean => {
    const text = take(name, 'false');
    const value = text.trim().toLowerCase();
    if (value === 'true' || value === 'false') return value === 'true';
    throw new Error(`invalid --property ${name}=${text}: expected true or false`);
  };
  const hasKeys = takeBoolean('parse.key');
  const hasHeaders = takeBoolean('parse.headers');
  const headers = {
    delimiter: take('headers.delimiter', '\t'),
    separator: take('headers.separator', ','),
    keySeparator: take('headers.key.separator', ':'),
  };
  const nullMarker = pairs.get('null.marker');
  pairs.delete('null.marker');
  const [unknown] = pairs.keys();
  if (unknown !== undefined)
    throw new Error(`unknown --property ${unknown}; run "tidelog produce --help" for the supported properties`);
  return {
    keySeparator: keySeparator ?? (hasKeys ? separator : undefined),
    headers: hasHeaders ? headers : undefined,
    nullMarker,
  };
}

/** Returns a function that applies --key, --partition and --header to a record. */
function commonParts({ key, header, partition }: ProduceFlags): (record: InputRecord) => PlainRecord {
  // Split only at the first "=". Commas and brackets are part of the value.
  const pairs = header.map((text) => {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`invalid --header "${text}": expected name=value`);
    return [text.slice(0, at), text.slice(at + 1)] as const;
  });
  return (record) => ({
    key: key ?? record.key,
    value: record.value,
    timestamp: record.timestamp,
    partition: partition === undefined ? record.partition : Number(partition),
    headers: record.headers === undefined ? pairs : [...record.headers, ...pairs],
  });
}

function producerOptions({ compressionCodec, requestRequiredAcks }: ProduceFlags): ProducerOptions {
  const acks = new Map<string, 'all' | 0 | 1>([
    ['all', 'all'],
    ['-1', 'all'],
    ['1', 1],
    ['0', 0],
  ]).get(requestRequiredAcks);
  if (acks === undefined)
    throw new Error(`invalid --request-required-acks "${requestRequiredAcks}": expected all, 1 or 0`);
  return { acks, compression: compressionCodec as ProducerOptions['compression'] };
}
