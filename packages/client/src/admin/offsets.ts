/** Log offsets: looks them up (ListOffsets) and advances the log start offset (DeleteRecords). */
import { partitionName } from '@tidelog/base';
import { DeleteRecords, ErrorCode, ListOffsets } from '@tidelog/protocol';
import { checkChoice, checkOptions } from '../check-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { RequestTarget } from '../cluster/target.ts';
import { KafkaError } from '../kafka-error.ts';
import { checkedPartitions, invalidArgument, isOffset } from './arguments.ts';
import { adminOptionNames, brokerTimeout, runBatch, unwrap, type AdminOptions } from './items.ts';
import {
  asNested,
  groupByTopic,
  leaderOf,
  partitionResponses,
  type ByPartition,
  type PartitionValue,
} from './partitions.ts';
import { currentTopic } from './routing.ts';

/**
 * The offset to look up in a partition: the log start offset (`earliest`), the offset after the last readable record
 * (`latest`), the record with the highest timestamp (`max-timestamp`), or the first record at or after a date.
 *
 * With tiered storage, `earliest-local` is the first offset on the leader's disk, `latest-tiered` the last uploaded
 * offset, and `earliest-pending-upload` the first offset that is not uploaded. The last two are -1 if there is none.
 */
export type OffsetSpec =
  | 'earliest'
  | 'latest'
  | 'max-timestamp'
  | 'earliest-local'
  | 'latest-tiered'
  | 'earliest-pending-upload'
  | Date;

/**
 * The offsets to look up, by topic name. Each value is either one `OffsetSpec` for all partitions or an `OffsetSpec`
 * per partition number.
 */
export type OffsetSpecs = Readonly<Record<string, OffsetSpec | Readonly<Record<number, OffsetSpec>>>>;

/** Options for `Admin.listOffsets`. */
export interface ListOffsetsOptions extends AdminOptions {
  /**
   * With `'read_committed'`, `latest` is the last stable offset instead of the high watermark (isolation.level).
   * @defaultValue `'read_uncommitted'`
   */
  readonly isolation?: 'read_committed' | 'read_uncommitted' | undefined;
  /**
   * Selects the result for a date after the last record. If `true`, the result is the `latest` offset. If `false`, it
   * is -1, as in the Kafka protocol.
   * @defaultValue `true`
   */
  readonly fallBackToLatest?: boolean | undefined;
}

const timestamps = {
  earliest: -2,
  latest: -1,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
  'earliest-pending-upload': -6,
} as const;

/** The first ListOffsets version for each spec. An older broker would take its timestamp for a date. */
const firstVersions: Readonly<Record<keyof typeof timestamps, number>> = {
  earliest: 0,
  latest: 0,
  'max-timestamp': 7,
  'earliest-local': 8,
  'latest-tiered': 9,
  'earliest-pending-upload': 11,
};

function checkSupported(spec: OffsetSpec, version: number): void {
  if (spec instanceof Date || version >= firstVersions[spec]) return;
  const problem = `'${spec}' requires ListOffsets v${firstVersions[spec]}, but the broker supports only v${version}`;
  throw new KafkaError('UNSUPPORTED_VERSION', `${problem}. Upgrade the broker to use this feature`);
}

export const isOffsetSpec = (value: unknown): value is OffsetSpec => typeof value === 'string' || value instanceof Date;

const listAction = 'Cannot list the offsets of';

/** `action` starts the error message and names the topic or partition. */
export function checkOffsetSpec(action: string, value: unknown): void {
  const isDate = value instanceof Date && !Number.isNaN(value.getTime());
  if (isDate || (typeof value === 'string' && Object.hasOwn(timestamps, value))) return;
  const expected = `${Object.keys(timestamps)
    .map((name) => `'${name}'`)
    .join(', ')} or a valid Date`;
  throw invalidArgument({ action, name: 'offset spec', value }, expected);
}

export async function listOffsets(
  cluster: Cluster,
  specs: OffsetSpecs,
  { isolation, fallBackToLatest = true, ...options }: ListOffsetsOptions,
): Promise<ByPartition<number>> {
  const names = { ...adminOptionNames, isolation: true, fallBackToLatest: true } as const;
  checkOptions('admin', options, names);
  checkChoice('isolation', isolation, ['read_committed', 'read_uncommitted']);
  const { partitions, unknownTopics } = await expandTopics(cluster, specs, options);
  const send = async (leader: RequestTarget, items: PartitionValue<OffsetSpec>[], attempt: AdminOptions) => {
    const list = async (wanted: readonly PartitionValue<OffsetSpec>[]) => {
      if (wanted.length === 0) return [];
      const topics = groupByTopic(wanted, ({ partition: partitionIndex, value }) => {
        // Clamp dates before 1970 to 0, because negative timestamps have special meanings in the protocol.
        return { partitionIndex, timestamp: value instanceof Date ? Math.max(0, value.getTime()) : timestamps[value] };
      });
      const request = (version: number) => {
        for (const { value } of wanted) checkSupported(value, version);
        const isolationLevel = isolation === 'read_committed' ? 1 : 0;
        return { replicaId: -1, isolationLevel, topics, timeoutMs: brokerTimeout(attempt) };
      };
      const response = await cluster.request(leader, ListOffsets, request, attempt);
      return partitionResponses(response.topics, ({ offset }) => offset);
    };
    // Fetch the fallback end offsets before searching by date. If they were fetched afterward, the returned offset
    // could skip a record that was appended between the two requests.
    const byDate = fallBackToLatest ? items.filter(({ value }) => value instanceof Date) : [];
    const ends = await list(byDate.map((item) => ({ ...item, value: 'latest' })));
    const endByName = new Map(ends.map((end) => [end.name, end]));
    return (await list(items)).map((found) => {
      return found.errorCode === 0 && found.result.value < 0 ? (endByName.get(found.name) ?? found) : found;
    });
  };
  const batch = { action: listAction, items: partitions, nameOf: partitionName, targetOf: leaderOf };
  const { results, failures } = await runBatch(cluster, { ...batch, send }, options);
  return unwrap({ results, failures: new Map([...unknownTopics, ...failures]) }, asNested);
}

/** Replaces each spec for a whole topic with one spec per partition. */
async function expandTopics(cluster: Cluster, specs: OffsetSpecs, options: AdminOptions) {
  const unknownTopics = new Map<string, KafkaError>();
  const topics = Object.entries(specs).map(async ([topic, value]): Promise<PartitionValue<OffsetSpec>[]> => {
    if (typeof value === 'object' && !isOffsetSpec(value)) {
      const listed = checkedPartitions(listAction, { [topic]: value });
      for (const one of listed) checkOffsetSpec(`${listAction} ${partitionName(one)}`, one.value);
      return listed;
    }
    checkOffsetSpec(`${listAction} ${topic}`, value);
    try {
      const { partitions } = await currentTopic(cluster, topic, options);
      return partitions.map(({ partition }) => ({ topic, partition, value }));
    } catch (error) {
      if (!(error instanceof KafkaError) || cluster.metadata.image.errorOf(topic) === undefined) throw error;
      unknownTopics.set(topic, error);
      return [];
    }
  });
  return { partitions: (await Promise.all(topics)).flat(), unknownTopics };
}

export async function deleteRecords(
  cluster: Cluster,
  before: ByPartition<number>,
  options: AdminOptions,
): Promise<ByPartition<number>> {
  const action = 'Cannot delete records of';
  const items = checkedPartitions(action, before);
  // Reject negative offsets. DeleteRecords treats -1 as the high watermark, so it would delete all records. A caller
  // can pass -1 by accident, because it is also the offset reported for a group that has not committed.
  const invalid = items.find(({ value }) => value !== Infinity && !isOffset(value));
  if (invalid !== undefined) {
    const argument = { action: `${action} ${partitionName(invalid)}`, name: 'offset', value: invalid.value };
    throw invalidArgument(argument, 'an integer of at least 0, or Infinity');
  }
  const send = async (leader: RequestTarget, partitions: PartitionValue<number>[], attempt: AdminOptions) => {
    const topics = groupByTopic(partitions, ({ partition: partitionIndex, value }) => {
      return { partitionIndex, offset: value === Infinity ? -1 : value };
    });
    const request = { topics, timeoutMs: brokerTimeout(attempt) };
    const response = await cluster.request(leader, DeleteRecords, request, attempt);
    return partitionResponses(response.topics, ({ lowWatermark }) => lowWatermark).map((one) => {
      return { ...one, advice: deletionAdvice(one.errorCode, before[one.result.topic]?.[one.result.partition]) };
    });
  };
  const batch = { action, items, nameOf: partitionName, targetOf: leaderOf, send };
  return unwrap(await runBatch(cluster, batch, options), asNested);
}

/** DeleteRecords responses have no error message, so the client explains the errors that are specific to this API. */
function deletionAdvice(errorCode: number, offset: number | undefined): string | undefined {
  if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
    return `Offset ${offset} is above the high watermark: use at most the latest offset (tidelog topics offsets)`;
  }
  if (errorCode === ErrorCode.REQUEST_TIMED_OUT || errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
    return 'The deletion may still take effect: check the leader and the controller quorum (tidelog doctor), and retry';
  }
  if (errorCode !== ErrorCode.POLICY_VIOLATION) return undefined;
  return "The topic's cleanup.policy must include delete: for a compacted topic, set cleanup.policy=compact,delete";
}
