/** `tidelog produce`: writes records to a topic, like kafka-console-producer and kcat. */
import { accessSync, constants, createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { Kafka, type PlainRecord, type Producer, type ProducerOptions } from '@tidelog/client';
import { counted, silentLogger, type Logger } from '@tidelog/base';
import { Option, type Command } from 'commander';
import { recordEncoder, withEncodingOptions, type RecordSchemaFlags } from '../schemas/records.ts';
import { collect, keyValues, wholeNumber, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { duplicateSignalMs } from '../support/stop-signal.ts';
import { linesOf, recordOfJson, recordOfLine, type LineFormat } from '../records/record-input.ts';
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
    .option('--key-separator <text>', 'split each line into key and value at this separator')
    .option('--property <key=value>', 'line reader property, as in kafka-console-producer (repeatable)', collect, [])
    .option('--reader-property <key=value>', 'same as --property', collect, [])
    .option('--compression-codec <codec>', 'compression codec: none, gzip, snappy, lz4 or zstd', 'none')
    .option('--request-required-acks <acks>', 'required acknowledgments: all, 1 or 0', 'all');
  withEncodingOptions(command).addHelpText('after', examples).action(produce);
}

/** Print delivery failures as they occur instead of at the end, because the input may never end. */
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
  const records = values.length > 0 ? values.map((value) => ({ value })) : input(flags);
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
  const producer = kafka.producer({ ...producerOptions(flags), deliveryTimeoutMs: timeoutMs });
  const common = commonParts(flags);
  const encode = await recordEncoder(topic, flags);
  const prepare: Prepare = encode === undefined ? common : (record) => encode(common(record));
  if (Array.isArray(records)) await sendAll(producer, topic, await Array.fromAsync(records, prepare), flags);
  else await stream(producer, topic, records, { prepare, flags });
}

type Prepare = (record: PlainRecord) => PlainRecord | Promise<PlainRecord>;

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

async function stream(
  producer: Producer,
  topic: string,
  records: AsyncIterable<PlainRecord>,
  { prepare, flags }: { readonly prepare: Prepare; readonly flags: ProduceFlags },
): Promise<void> {
  let count = 0;
  if (flags.file.length === 0 && !process.stdin.isTTY) process.on('SIGINT', onInterrupt);
  for await (const record of records) {
    if (!producer.enqueue(topic, await prepare(record))) await producer.ready();
    count++;
  }
  await producer.flush();
  if (flags.json === true) printJson({ topic, records: count });
  else console.error(`${counted(count, 'record')} written to ${topic}.`);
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

async function* input(flags: ProduceFlags): AsyncGenerator<PlainRecord, void, undefined> {
  const { file: files, whole, jsonLines } = flags;
  const format = lineFormat(flags);
  const fromKeyboard = files.length === 0 && process.stdin.isTTY;
  if (fromKeyboard) console.error('Enter one record per line. Press Ctrl-D to finish.');
  // Check all files first, so that a misspelled name fails before any record is produced.
  for (const path of files) accessSync(path, constants.R_OK);
  if (whole === true) {
    if (files.length === 0) yield { value: await buffer(process.stdin) };
    for (const path of files) yield { value: await readFile(path) };
    return;
  }
  for (const path of files.length === 0 ? [undefined] : files) {
    for await (const line of linesOf(path === undefined ? process.stdin : createReadStream(path)))
      yield jsonLines === true ? recordOfJson(line, flags) : recordOfLine(line, format);
  }
}

function lineFormat({ keySeparator, property, readerProperty }: ProduceFlags): LineFormat {
  const pairs = new Map(keyValues([...property, ...readerProperty], '--property').map((one) => [one.name, one.value]));
  const take = (name: string, otherwise: string): string => {
    const value = pairs.get(name) ?? otherwise;
    pairs.delete(name);
    return value;
  };
  const separator = take('key.separator', '\t');
  const hasKeys = take('parse.key', 'false') === 'true';
  const hasHeaders = take('parse.headers', 'false') === 'true';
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
function commonParts({ key, header, partition }: ProduceFlags): (record: PlainRecord) => PlainRecord {
  // Split only at the first "=". Commas and brackets are part of the value.
  const pairs = header.map((text) => {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`invalid --header "${text}": expected name=value`);
    return [text.slice(0, at), text.slice(at + 1)] as const;
  });
  const parts = {
    ...(key === undefined ? {} : { key }),
    ...(partition === undefined ? {} : { partition: Number(partition) }),
  };
  return ({ headers = [], ...record }) => {
    const own = Array.isArray(headers) ? headers : Object.entries(headers);
    return { ...record, ...parts, headers: [...own, ...pairs] };
  };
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
