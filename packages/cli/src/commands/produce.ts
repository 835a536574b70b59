/** `tidelog produce`: writes records to a topic, as Kafka's console producer and kcat do. */
import { accessSync, constants, createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { Kafka, type PlainRecord, type Producer, type ProducerOptions } from '@tidelog/client';
import { counted, silentLogger, type Logger } from '@tidelog/core';
import type { Command } from 'commander';
import { collect, keyValues, wholeNumber, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { linesOf, recordOfJson, recordOfLine, type LineFormat } from '../support/record-input.ts';

interface ProduceFlags extends CommonFlags {
  readonly topic?: string;
  readonly key?: string;
  readonly header: readonly string[];
  readonly partition?: string;
  readonly file: readonly string[];
  readonly whole?: boolean;
  readonly jsonLines?: boolean;
  readonly keySeparator?: string;
  readonly property: readonly string[];
  readonly readerProperty: readonly string[];
  readonly compressionCodec: string;
  readonly requestRequiredAcks: string;
}

const examples = `
Examples:
  tidelog produce hello "hello, world"                          one record
  tidelog produce orders '{"item":"pizza"}' --key o-1 --header trace=abc
  seq 1 1000 | tidelog produce numbers                          a record per line
  tidelog produce people --file people.txt --key-separator :    lines such as "ada:{...}"
  tidelog produce pictures --file cat.png --whole               a file is a record
  tidelog consume old --exit --json | tidelog produce new --json-lines

--property takes what kafka-console-producer takes: parse.key, key.separator, parse.headers, headers.delimiter,
headers.separator, headers.key.separator, null.marker.`;

export function addProduce(program: Command): void {
  const command = program
    .command('produce')
    .description('write records to a topic: from the command line, files or standard input')
    .argument('[topic]')
    .argument('[values...]');
  withCommonOptions(command)
    .option('--topic <name>', 'the topic, if it does not come first')
    .option('--key <text>', 'the key of every record')
    .option('--header <name=value>', 'a header of every record (repeatable)', collect, [])
    .option('--partition <n>', 'write to this partition', wholeNumber)
    .option('--file <path>', 'read from a file instead of standard input (repeatable)', collect, [])
    .option('--whole', 'a file, or all of standard input, is one record')
    .option('--json-lines', 'each line is a record as "tidelog consume --json" prints it')
    .option('--key-separator <text>', 'each line is a key, this, and a value')
    .option('--property <key=value>', "how lines are read, in Kafka's words (repeatable)", collect, [])
    .option('--reader-property <key=value>', 'the same', collect, [])
    .option('--compression-codec <codec>', 'none, gzip, snappy, lz4 or zstd', 'none')
    .option('--request-required-acks <acks>', 'all, 1 or 0', 'all')
    .addHelpText('after', examples)
    .action(produce);
}

/** Input may have no end, so records that were lost are told at once. */
const tell: Logger['error'] = ({ err }, text) => console.error(err instanceof Error ? `${text}: ${err.message}` : text);
const logger: Logger = { ...silentLogger, warn: tell, error: tell };

async function produce(first: string | undefined, others: readonly string[], flags: ProduceFlags): Promise<void> {
  const topic = flags.topic ?? first;
  if (topic === undefined) throw new Error('Which topic? For example: tidelog produce hello "hello, world"');
  const values = flags.topic === undefined || first === undefined ? others : [first, ...others];
  const { file, jsonLines, keySeparator, property, readerProperty } = flags;
  const isOfLines = [...file, ...property, ...readerProperty].length > 0 || keySeparator !== undefined || jsonLines;
  if (values.length > 0 && isOfLines === true) {
    throw new Error('values are written as they are, without --file, --json-lines, --key-separator or --property');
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
  });
  // Once, without trying again: whoever types wants to know at once that there is no cluster.
  await kafka.cluster.metadata.refresh([topic], { create: true });
  const producer = kafka.producer({ ...producerOptions(flags), deliveryTimeoutMs: timeoutMs });
  const common = commonParts(flags);
  if (Array.isArray(records)) await sendAll(producer, topic, records.map(common), flags);
  else await stream(producer, topic, records, { common, flags });
}

/** The few that stand on the command line: says where each of them went. */
async function sendAll(
  producer: Producer,
  topic: string,
  records: readonly PlainRecord[],
  { json }: CommonFlags,
): Promise<void> {
  const deliveries = await producer.send(topic, records);
  if (json === true) return printJson(deliveries);
  for (const { partition, offset } of deliveries) {
    const place = offset < 0 ? '' : `, offset ${offset}`;
    console.log(`Written to ${topic}, partition ${partition}${place}.`);
  }
}

async function stream(
  producer: Producer,
  topic: string,
  records: AsyncIterable<PlainRecord>,
  { common, flags }: { readonly common: (record: PlainRecord) => PlainRecord; readonly flags: ProduceFlags },
): Promise<void> {
  let count = 0;
  if (flags.file.length === 0 && !process.stdin.isTTY) process.on('SIGINT', onInterrupt);
  for await (const record of records) {
    if (!producer.enqueue(topic, common(record))) await producer.ready();
    count++;
  }
  await producer.flush();
  if (flags.json === true) printJson({ topic, records: count });
  else console.error(`${counted(count, 'record')} written to ${topic}.`);
}

/**
 * Ctrl-C also reaches the command that writes into the pipe. What it has written counts, up to the pipe's end; a later
 * Ctrl-C ends at once. One comes twice where a script between passes it on.
 */
function onInterrupt(): void {
  if (interruptedAt === undefined) console.error('Writing what the pipe still has; Ctrl-C once more ends at once.');
  interruptedAt ??= performance.now();
  if (performance.now() - interruptedAt > 500) process.exit(130);
}
let interruptedAt: number | undefined;

async function* input(flags: ProduceFlags): AsyncGenerator<PlainRecord, void, undefined> {
  const { file: files, whole, jsonLines } = flags;
  const format = lineFormat(flags);
  const fromKeyboard = files.length === 0 && process.stdin.isTTY;
  if (fromKeyboard) console.error('Type a record per line. Ctrl-D ends.');
  // A name that is misspelt must not show when half of the records are written.
  for (const path of files) accessSync(path, constants.R_OK);
  if (whole === true) {
    if (files.length === 0) yield { value: await buffer(process.stdin) };
    for (const path of files) yield { value: await readFile(path) };
    return;
  }
  for (const path of files.length === 0 ? [undefined] : files) {
    for await (const line of linesOf(path === undefined ? process.stdin : createReadStream(path)))
      yield jsonLines === true ? recordOfJson(line) : recordOfLine(line, format);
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
  if (unknown !== undefined) throw new Error(`--property does not know ${unknown}; "tidelog produce --help" names all`);
  return {
    keySeparator: keySeparator ?? (hasKeys ? separator : undefined),
    headers: hasHeaders ? headers : undefined,
    nullMarker,
  };
}

/** What the command line says of every record. */
function commonParts({ key, header, partition }: ProduceFlags): (record: PlainRecord) => PlainRecord {
  // Commas and brackets are the value's own.
  const pairs = header.map((text) => {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`--header takes name=value, not "${text}"`);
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
  if (acks === undefined) throw new Error(`--request-required-acks takes all, 1 or 0, not "${requestRequiredAcks}"`);
  return { acks, compression: compressionCodec as ProducerOptions['compression'] };
}
