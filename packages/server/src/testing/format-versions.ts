/** The inventory of persistent formats. It reads each version from the stored bytes, not through a decoder. */
import { posix } from 'node:path';
import { Chunks, metadataTopic, schemaRegistryTopic } from '@tidelog/base';
import { markerKindOf, markerTable } from '@tidelog/log';
import { decodeRecord } from '@tidelog/metadata';
import { batchesOf, recordsOf } from '@tidelog/protocol';
import type { Files } from './fixture-node.ts';

type Reader = (content: Buffer, path: string) => string[];

const text =
  (name: string, pattern: RegExp): Reader =>
  (content) => [`${name} v${pattern.exec(content.toString())?.[1]}`];

const envelope = (content: Buffer): string[] => [`${content.toString('latin1', 0, 4)} v${content.readInt16BE(8)}`];

const readers: readonly (readonly [RegExp, Reader])[] = [
  [/^bucket\/(checkpoints|checkpoint-copies|metadata|tails)\/|\.(manifest|page)(\.copy)?$/, envelope],
  [
    /\.segment$/,
    (content) => ['TLSF', 'TLPS'].flatMap((magic) => envelope(content.subarray(content.lastIndexOf(magic)))),
  ],
  [/\.(log|checkpoint)$/, batchFormats],
  [/\.journal$/, (content) => [`journal v${content[8]}`]],
  [/\.snapshot$/, (content) => [`producer snapshot v${content.readInt16BE(0)}`]],
  [/\.txnindex$/, (content) => [`transaction index v${content.readInt16BE(0)}`]],
  [/\.summary$/, text('summary', /"version":(\d+)/)],
  [
    /\/(leader-epoch|aging-time|(recovery-point|replication|log-start|cleaner)-offset)-checkpoint$/,
    text('checkpoint file', /^(\d+)/),
  ],
  [/\/meta\.properties$/, text('directory', /version ?= ?(\d+)/)],
  [/\/partition\.metadata$/, text('partition.metadata', /version: (\d+)/)],
  [/\/quorum-state$/, text('quorum-state', /"data_version": ?(\d+)/)],
  // No build reads this preallocated file.
  [/-checkpoint\.next$/, () => []],
  // A build that does not know this file or its content reports a possible loss, and its registration voids the epoch.
  [/\/\.synced-epoch$/, () => []],
  [/\/\.kafka_cleanshutdown$/, text('clean shutdown marker', /"version":(\d+)/)],
  // These have no version of their own.
  [/^bucket\/generations\/|\.(index|timeindex)$|\/committed-offset$/, () => []],
  // These are temporary.
  [/\.(deleted|cleaned|swap|part|tmp)$|\/\.[\w-]+$/, () => []],
];

/** Returns the formats that occur in the files, such as `journal v1`. Throws for a file that the inventory lacks. */
export function formatVersions(files: Files): string[] {
  const found = [...files].flatMap(([path, content]) => {
    const marker = markerKindOf(posix.basename(path));
    if (marker !== undefined) return `marker ${markerTable[marker].name}`;
    const read = readers.find(([pattern]) => pattern.test(path))?.[1];
    if (read === undefined) throw new Error(`${path} has a new format: add a feature level and a reader for it`);
    return content.length === 0 ? [] : read(content, path);
  });
  return [...new Set(found)].toSorted();
}

function batchFormats(content: Buffer, path: string): string[] {
  const topic = /^data\/(.+)-\d+\//.exec(path)?.[1] ?? '';
  return [...batchesOf(Chunks.of(content))].flatMap(({ header, bytes }) => [
    `batch v${header.magic}`,
    ...[...recordsOf(bytes, header)].flatMap(({ key, value }) => {
      if (value === null) return [];
      if (header.isControl) return `control record ${key?.readInt16BE(2)} v${value.readInt16BE(0)}`;
      if (topic === metadataTopic) return `metadata record v${decodeRecord(value).requiredLevel ?? 0}`;
      if (topic === schemaRegistryTopic) return `registry record ${/\w+/.exec(String(key))?.[0]}`;
      if (topic.startsWith('__')) return `${topic} record ${key?.readInt16BE(0)} v${value.readInt16BE(0)}`;
      return key?.[0] === 0 ? `queue record ${key.toString('latin1', 1, 2)}` : [];
    }),
  ]);
}
