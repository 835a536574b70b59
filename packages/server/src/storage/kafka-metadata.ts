/**
 * Detects a metadata log written by Apache Kafka. The file layout is the same as Tidelog's, but the record encoding
 * differs. Without this check, a node started on Kafka's data would fail only after it had opened and modified all the
 * logs.
 */
import { Chunks, metadataTopic, type Disk } from '@tidelog/base';
import { batchesOf, recordsOf } from '@tidelog/protocol';

/** Kafka's record values start with this frame version. Tidelog's are protobuf, which cannot start with this byte. */
const kafkaFrame = 1;
const headBytes = 64 * 1024;

export function hasKafkaMetadata(disk: Disk, directory: string): boolean {
  const identity = `${directory}/meta.properties`;
  const metadata = `${directory}/${metadataTopic}-0`;
  if (disk.stat(identity) === undefined || disk.stat(metadata) === undefined) return false;
  // Java starts every properties file with a comment. If there is none, Kafka did not write this directory, so the log
  // does not need to be read.
  if (disk.readFile(identity)[0] !== '#'.charCodeAt(0)) return false;
  const files = disk.list(metadata).filter((name) => /\.(checkpoint|log)$/.test(name));
  const [first] = files.sort().flatMap((name) => firstValue(disk, `${metadata}/${name}`) ?? []);
  return first?.[0] === kafkaFrame;
}

/** Returns the value of the first non-control record near the start of a file. */
function firstValue(disk: Disk, path: string): Buffer | undefined {
  const file = disk.open(path, 'read');
  try {
    for (const { header, bytes } of batchesOf(Chunks.of(file.read(0, headBytes)))) {
      if (header.isControl) continue;
      for (const { value } of recordsOf(bytes, header)) return value ?? undefined;
    }
    return undefined;
  } finally {
    file.close();
  }
}
