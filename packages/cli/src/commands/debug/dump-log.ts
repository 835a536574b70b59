/**
 * `tidelog debug dump-log`: the equivalent of kafka-dump-log, for files written by Tidelog or Apache Kafka. It is
 * read-only and needs no broker. If it finds problems, it prints them to standard error and exits with code 1.
 *
 * It can decode Tidelog's metadata records (protobuf) but not Apache Kafka's. It decodes KIP-595 control records from
 * both systems, because their format is the same.
 */
import { basename, dirname, resolve } from 'node:path';
import { createNodeWorld, metadataTopic, type Disk } from '@tidelog/base';
import {
  dumpEpochs,
  dumpOffsetIndex,
  dumpPartitionMetadata,
  dumpProducerSnapshot,
  dumpSegment,
  dumpTimeIndex,
  dumpTransactionIndex,
  listJournalFiles,
} from '@tidelog/log';
import { decodeRecord, MetadataRecordError } from '@tidelog/metadata';
import { ProtocolError } from '@tidelog/protocol';
import type { Command } from 'commander';
import { wholeNumber } from '../../support/common-options.ts';
import { LineOutput } from '../../support/line-output.ts';
import { batchLine, recordLine, recordValue, type Decoder } from '../../records/record-text.ts';

interface Flags {
  readonly files?: string;
  readonly deepIteration?: boolean;
  readonly printDataLog?: boolean;
  readonly indexSanityCheck?: boolean;
  readonly verifyIndexOnly?: boolean;
  readonly skipRecordMetadata?: boolean;
  readonly clusterMetadataDecoder?: boolean;
  readonly maxBytes: string;
  readonly json?: boolean;
}

interface Dump {
  readonly disk: Disk;
  readonly flags: Flags;
  readonly output: LineOutput;
  /** The problems found so far, across all files. */
  readonly problems: string[];
}

const metadataDirectory = `${metadataTopic}-0`;

export function addDumpLog(debug: Command): void {
  debug
    .command('dump-log')
    .description('print and verify log segments, indexes, producer snapshots and checkpoints')
    .argument('[files...]', 'files or partition directories to dump')
    .option('--files <path,...>', 'comma-separated list of files to dump')
    .option('--deep-iteration', 'decompress each batch and iterate over its records')
    .option('--print-data-log', 'print record keys and values (implies --deep-iteration)')
    .option('--cluster-metadata-decoder', `decode metadata records (automatic for files in ${metadataDirectory})`)
    .option('--skip-record-metadata', 'print only the key and value of each record')
    .option(
      '--index-sanity-check',
      'check the internal consistency of indexes without printing them or reading the log',
    )
    .option('--verify-index-only', 'verify indexes against the log without printing them')
    .option(
      '--max-bytes <n>',
      'maximum number of bytes to read from each log file',
      wholeNumber,
      String(Number.MAX_SAFE_INTEGER),
    )
    .option('--json', 'print one JSON object per batch, record or entry, and a summary per file')
    .addHelpText(
      'after',
      '\nExample:\n  tidelog debug dump-log --deep-iteration data/orders-0/00000000000000000000.log',
    )
    .action(run);
}

async function run(names: readonly string[], flags: Flags): Promise<void> {
  const paths = [...names, ...(flags.files?.split(',') ?? [])];
  if (paths.length === 0) throw new Error('no files specified. Example: tidelog debug dump-log data/broker-1/hello-0');
  const dump: Dump = { disk: createNodeWorld().disk, flags, output: new LineOutput(), problems: [] };
  const files = filesOf(dump.disk, paths);
  if (files.length === 0) throw new Error(`no log files found in ${paths.join(', ')}: specify a partition directory`);
  for (const directory of new Set(files.map((path) => resolve(path, '../..')))) warnOfJournal(dump.disk, directory);
  for (const path of files) {
    const before = dump.problems.length;
    if (flags.json !== true) dump.output.line(`Dumping ${path}`);
    const summary = await dumpFile(dump, path);
    const problems = dump.problems.slice(before);
    if (flags.json === true) print(dump, { type: 'summary', file: path, ...summary, problems });
    else if (summary !== undefined) dump.output.line(summaryLine(summary));
    await dump.output.flush({ all: true });
    for (const problem of problems) console.error(`${path}: ${problem}`);
  }
  if (dump.problems.length > 0) process.exitCode = 1;
}

function warnOfJournal(disk: Disk, directory: string): void {
  if (disk.stat(`${directory}/meta.properties`) === undefined || listJournalFiles(disk, directory).length === 0) return;
  console.error(
    `warning: ${directory} has a journal. The segments can lack their latest records ` +
      'until the broker stops cleanly, or replays the journal after a crash',
  );
}

type Summary = Readonly<Record<string, number | string | undefined>>;

async function dumpFile(dump: Dump, path: string): Promise<Summary | undefined> {
  const name = basename(path);
  if (/\.(log|checkpoint)$/.test(name) && /^\d{20}/.test(name)) return await dumpBatches(dump, path);
  if (name.endsWith('.index') || name.endsWith('.timeindex')) return dumpIndex(dump, path);
  const entries = entriesOf(dump.disk, path, name);
  if (entries === undefined) {
    dump.problems.push('the file is corrupt');
    return undefined;
  }
  for (const entry of entries) print(dump, entry);
  return { entries: entries.length };
}

function entriesOf(disk: Disk, path: string, name: string): readonly object[] | undefined {
  if (name.endsWith('.txnindex')) return dumpTransactionIndex(disk, path);
  if (name.endsWith('.snapshot')) return dumpProducerSnapshot(disk, path);
  if (name === 'leader-epoch-checkpoint') return dumpEpochs(disk, path);
  if (name === 'partition.metadata') {
    const topicId = dumpPartitionMetadata(disk, path);
    return topicId === undefined ? undefined : [{ topicId }];
  }
  throw new Error(
    `cannot dump ${path}: unknown file type. The type is detected from the name, so keep the original file name`,
  );
}

function dumpIndex(dump: Dump, path: string): Summary {
  const { disk, flags, problems } = dump;
  const options = { indexSanityCheck: flags.indexSanityCheck === true };
  const found = path.endsWith('.timeindex') ? dumpTimeIndex(disk, path, options) : dumpOffsetIndex(disk, path, options);
  const quiet = flags.indexSanityCheck === true || flags.verifyIndexOnly === true;
  if (!quiet) for (const entry of found.entries) print(dump, entry);
  for (const problem of found.problems) problems.push(problem);
  return { entries: found.entries.length };
}

async function dumpBatches(dump: Dump, path: string): Promise<Summary> {
  const { disk, flags, output, problems } = dump;
  const deepIteration = flags.deepIteration === true || isPrinting(flags);
  const decoder = decoderFor(flags, path);
  const maxBytes = Number(flags.maxBytes);
  const segment = dumpSegment(disk, path, { deepIteration, maxBytes });
  if (flags.json !== true) output.line(`Log starting offset: ${segment.startingOffset}`);
  const progress = new Progress(basename(path), Math.min(disk.stat(path)?.size ?? 0, maxBytes));
  const count = { batches: 0, records: 0 };
  let end = 0;
  try {
    for (const batch of segment.batches) {
      const { header, position, isValid } = batch;
      end = position + header.sizeInBytes;
      count.batches++;
      count.records += header.recordCount;
      if (!isValid)
        problems.push(`checksum mismatch in the batch with offset ${header.baseOffset} at byte ${position}`);
      if (flags.json === true) print(dump, { type: 'batch', position, isValid, ...batchValue(header) });
      else if (flags.skipRecordMetadata !== true) output.line(batchLine(batch));
      for (const record of batch.records) {
        if (!isPrinting(flags)) continue;
        printRecord(dump, batch, record, decoder);
        await output.flush({ all: false });
      }
      await output.flush({ all: false });
      progress.at(end);
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    problems.push(`cannot parse the batch at byte ${end}: ${error.message}`);
  }
  progress.end();
  const trailing = segment.trailingBytes();
  if (trailing > 0 && end + trailing < maxBytes)
    problems.push(`found ${trailing} trailing bytes at byte ${end} that are not a complete batch`);
  return { ...count, bytes: end };
}

function printRecord(dump: Dump, ...args: Parameters<typeof recordLine>): void {
  const { flags, output } = dump;
  const [{ header }] = args;
  if (flags.json === true) print(dump, { type: 'record', ...recordValue(...args) });
  else if (flags.skipRecordMetadata !== true) output.line(recordLine(...args));
  else if (!header.isControl) output.line(recordLine(...args).replace(/^.*headerKeys: \[[^\]]*\] /, ''));
}

/** Copies the header's fields into a plain object, because JSON.stringify skips getters. */
function batchValue(header: Parameters<typeof recordLine>[0]['header']): object {
  const { baseOffset, lastOffset, recordCount, producerId, producerEpoch, baseSequence, lastSequence } = header;
  const { partitionLeaderEpoch, isTransactional, isControl, maxTimestamp, sizeInBytes, codec, crc } = header;
  return {
    baseOffset,
    lastOffset,
    recordCount,
    producerId,
    producerEpoch,
    baseSequence,
    lastSequence,
    partitionLeaderEpoch,
    isTransactional,
    isControl,
    maxTimestamp,
    sizeInBytes,
    codec,
    crc,
  };
}

function print({ flags, output }: Dump, value: object): void {
  if (flags.json === true) output.line(JSON.stringify(value));
  else
    output.line(
      Object.entries(value)
        .map(([name, field]) => `${name}: ${fieldText(field)}`)
        .join(' '),
    );
}

function fieldText(field: unknown): string {
  return typeof field === 'string' ? field : JSON.stringify(field);
}

function summaryLine(summary: Summary): string {
  const parts = Object.entries(summary).map(([name, value]) => `${value} ${name}`);
  return `${parts.join(', ')}.`;
}

/**
 * Returns true if record contents are printed. As in Kafka, an explicit decoder option implies --print-data-log, but
 * the automatically selected metadata decoder does not.
 */
function isPrinting(flags: Flags): boolean {
  return flags.printDataLog === true || flags.clusterMetadataDecoder === true;
}

function decoderFor(flags: Flags, path: string): Decoder | undefined {
  const isMetadata = basename(dirname(path)) === metadataDirectory;
  return flags.clusterMetadataDecoder === true || isMetadata ? decodeMetadata : undefined;
}

function decodeMetadata(value: Buffer): unknown {
  try {
    return decodeRecord(value, Infinity);
  } catch (error) {
    if (!(error instanceof MetadataRecordError)) throw error;
    return { unreadable: error.message, bytes: value.toString('hex') };
  }
}

/** Expands each directory to the log files that it contains. */
function filesOf(disk: Disk, paths: readonly string[]): string[] {
  return paths.flatMap((path) => {
    const stat = disk.stat(path);
    if (stat === undefined) throw new Error(`file not found: ${path}`);
    if (!stat.isDirectory) return [path];
    const names = disk
      .list(path)
      .filter(
        (name) =>
          /^\d{20}.*\.(log|index|timeindex|txnindex|snapshot|checkpoint)$/.test(name) ||
          name === 'leader-epoch-checkpoint',
      );
    return names.toSorted().map((name) => `${path}/${name}`);
  });
}

const minBytes = 32 * 1024 * 1024;
const redrawMs = 100;
const width = 30;

/** A progress bar on standard error. It is shown only on a terminal and only for large inputs. */
class Progress {
  readonly #title: string;
  readonly #total: number;
  readonly #shown: boolean;
  #drawnAt = 0;

  constructor(title: string, total: number) {
    this.#title = title;
    this.#total = total;
    this.#shown = process.stderr.isTTY && total >= minBytes;
  }

  at(done: number): void {
    const now = performance.now();
    if (!this.#shown || now - this.#drawnAt < redrawMs) return;
    this.#drawnAt = now;
    const part = Math.min(1, done / this.#total);
    const bar = '#'.repeat(Math.round(part * width)).padEnd(width, '.');
    process.stderr.write(`\r${this.#title} [${bar}] ${Math.floor(part * 100)} %`);
  }

  end(): void {
    if (this.#shown && this.#drawnAt > 0) process.stderr.write('\r\x1b[K');
  }
}
