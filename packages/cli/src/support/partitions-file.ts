/**
 * Parses the JSON files of Kafka's reassignment, leader election and delete-records tools:
 *
 *    { "version": 1, "partitions": [{ "topic": "orders", "partition": 0, "replicas": [1, 2, 3] }] }
 *
 * An election file omits `replicas`, and a delete-records file has `offset` instead. Unknown fields are rejected,
 * because ignoring a misspelled field could cause an operation that cannot be undone.
 */
import { readTextFile } from '@tidelog/base/text-file';
import { errorMessage } from '@tidelog/base';

export interface PartitionEntry {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  /** The log directory of each replica, or `any`. Absent if the file names no directory. */
  readonly log_dirs?: readonly string[];
}

/** An entry of a delete-records file. Records before `offset` are deleted; -1 means the high watermark. */
export interface OffsetEntry {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Reads a reassignment or election file. If `replicas` is true, every entry must have a replica list. */
export function readPartitionsFile(path: string, { replicas }: { readonly replicas: boolean }): PartitionEntry[] {
  return entriesIn(path, (entry, where) => entryOf(entry, { where, replicas }));
}

/** Reads a delete-records file. */
export function readOffsetsFile(path: string): OffsetEntry[] {
  return entriesIn(path, (entry, where) => {
    const { offset, ...topicPartition } = fieldsOf(entry, where, ['offset']);
    if (typeof offset === 'number' && Number.isInteger(offset) && offset >= -1) return { ...topicPartition, offset };
    throw new Error(`${where}: "offset" must be a non-negative integer, or -1 for the high watermark`);
  });
}

function entriesIn<Entry extends { readonly topic: string; readonly partition: number }>(
  path: string,
  read: (entry: unknown, where: string) => Entry,
): Entry[] {
  const content: unknown = parsed(path);
  if (!isObject(content) || !Array.isArray(content['partitions'])) throw new Error(`${path}: "partitions" is missing`);
  const version = content['version'] ?? 1;
  if (version !== 1) throw new Error(`${path}: unsupported version ${JSON.stringify(version)}: expected 1`);
  const entries = content['partitions'].map((entry: unknown, i) => read(entry, `${path}: partitions[${i}]`));
  const names = entries.map(({ topic, partition }) => `${topic}-${partition}`);
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) throw new Error(`${path}: partition ${twice} is listed more than once`);
  if (entries.length === 0) throw new Error(`${path}: "partitions" is empty`);
  return entries;
}

/** Reads the topics file of `reassign generate`: {"topics":[{"topic":"orders"}],"version":1}. */
export function readTopicsFile(path: string): string[] {
  const content: unknown = parsed(path);
  if (!isObject(content) || !Array.isArray(content['topics'])) throw new Error(`${path}: "topics" is missing`);
  return content['topics'].map((entry: unknown, i) => {
    const name = isObject(entry) ? entry['topic'] : undefined;
    if (typeof name !== 'string' || name === '')
      throw new Error(`${path}: topics[${i}]: "topic" must be a non-empty string`);
    return name;
  });
}

/** Groups entries by topic. */
export function byTopic<Entry extends { readonly topic: string }>(entries: readonly Entry[]): Map<string, Entry[]> {
  return Map.groupBy(entries, ({ topic }) => topic);
}

/** A plan for a large cluster lists several hundred thousand partitions. */
const maxBytes = 256 * 1024 * 1024;

function parsed(path: string): unknown {
  try {
    return JSON.parse(readTextFile(path, { maxBytes }));
  } catch (error) {
    throw new Error(`cannot read ${path}: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

function entryOf(
  entry: unknown,
  { where, replicas }: { readonly where: string; readonly replicas: boolean },
): PartitionEntry {
  const { topic, partition, ...others } = fieldsOf(entry, where, ['replicas', 'log_dirs']);
  const { replicas: list = [], log_dirs: directories = [] } = others;
  if (!Array.isArray(list) || !list.every(isId) || new Set(list).size !== list.length) {
    throw new Error(`${where}: "replicas" must be a list of distinct broker IDs`);
  }
  if (replicas && list.length === 0) throw new Error(`${where}: "replicas" is missing`);
  if (Array.isArray(directories) && directories.every((one) => one === 'any'))
    return { topic, partition, replicas: list };
  if (
    !Array.isArray(directories) ||
    directories.length !== list.length ||
    !directories.every((one) => typeof one === 'string')
  ) {
    throw new Error(`${where}: "log_dirs" must have a path or "any" for each replica`);
  }
  return { topic, partition, replicas: list, log_dirs: directories };
}

/** Validates an entry's topic and partition, and rejects any field that is not in `others`. */
function fieldsOf(
  entry: unknown,
  where: string,
  others: readonly string[],
): { readonly topic: string; readonly partition: number; readonly [other: string]: unknown } {
  if (!isObject(entry)) throw new Error(`${where} must be an object`);
  const { topic, partition, ...rest } = entry;
  const unknown = Object.keys(rest).find((key) => !others.includes(key));
  if (unknown !== undefined) throw new Error(`${where}: unknown field "${unknown}"`);
  if (typeof topic !== 'string' || topic === '') throw new Error(`${where}: "topic" must be a non-empty string`);
  if (!isId(partition)) throw new Error(`${where}: "partition" must be a non-negative integer`);
  return { topic, partition, ...rest };
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isId(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= 0x7fff_ffff;
}
