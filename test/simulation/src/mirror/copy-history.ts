/**
 * The oracle for one direction of a mirror. It compares what the source has acknowledged to the workload with what an
 * ordinary `read_uncommitted` consumer receives from the target. It uses none of the mirror's code or state.
 */
import {
  flattenPartitions,
  partitionName,
  type ByPartition,
  type Kafka,
  type OffsetAndMetadata,
} from '@tidelog/client';
import { getOrCreate, type TopicPartition } from '@tidelog/base';
import type { Exempt } from '../oracle/exemptions.ts';
import { Violation } from '../violation.ts';
import type { Scenario } from './scenario.ts';

export interface StoredRecord extends TopicPartition {
  readonly offset: number;
  /** The `id` header: the name of the writer, and a number. */
  readonly id: string;
  /** The `site` header, which a merge adds. */
  readonly site: string | undefined;
  readonly key: string;
  readonly value: string | null;
  readonly timestamp: number;
}

export type GroupOffsets = ByPartition<OffsetAndMetadata>;

export const compactedTopic = 'table';

export async function readRecords(kafka: Kafka, topics: readonly string[]): Promise<StoredRecord[]> {
  await kafka.cluster.connect({ topics });
  await using consumer = kafka.consumer({ topics, stopAtEnd: true, isolation: 'read_uncommitted' });
  return await Array.fromAsync(consumer, ({ topic, partition, offset, key, value, timestamp, headers }) => {
    const id = String(headers.get('id'));
    const site = headers.get('site')?.toString();
    return { topic, partition, offset, id, site, key: String(key), value: value?.toString() ?? null, timestamp };
  });
}

export class CopyHistory {
  /** The start of the ID of each record that is written to this source. */
  readonly name: string;
  readonly #merge: boolean;
  readonly #keepsOffsets: boolean;
  readonly #committed = new Map<string, StoredRecord>();
  /** On the way back, the source's records that the target has had all along. */
  readonly #inherited: ReadonlyMap<string, StoredRecord>;
  readonly #deletedBelow = new Map<string, number>();
  readonly #reportedLosses: { readonly name: string; readonly first: number; readonly last: number }[] = [];
  /** The target's records at the previous check. */
  #previousCopies: readonly StoredRecord[] = [];

  constructor(name: string, { merge, targetHasGaps }: Scenario, inherited: readonly StoredRecord[]) {
    this.name = name;
    this.#merge = merge;
    this.#keepsOffsets = targetHasGaps && !merge;
    this.#inherited = new Map(inherited.map((record) => [record.id, record]));
  }

  get count(): number {
    return this.#committed.size;
  }

  onCommitted(records: readonly StoredRecord[]): void {
    for (const record of records) this.#committed.set(record.id, record);
  }

  beforeDeletion(partition: TopicPartition, offset: number): void {
    const name = partitionName(partition);
    this.#deletedBelow.set(name, Math.max(offset, this.#deletedBelow.get(name) ?? 0));
  }

  /** Takes a range of source offsets that the mirror has reported as deleted before their copy. */
  onReportedLoss(name: string, first: number, last: number): void {
    if (last >= (this.#deletedBelow.get(name) ?? 0))
      throw new Violation('false problem', `offset ${last} of ${name} was reported as deleted`);
    this.#reportedLosses.push({ name, first, last });
  }

  /** Takes all records of the target, each partition in offset order. */
  checkRecords(copies: readonly StoredRecord[], exempt: Exempt): void {
    const seen = new Set<string>();
    const pairs = new Map<string, { original: StoredRecord; copy: StoredRecord }[]>();
    for (const copy of copies) {
      if (seen.has(copy.id)) throw new Violation('record copied twice', describe(copy));
      seen.add(copy.id);
      if (!copy.id.startsWith(this.name)) continue;
      const original = this.#committed.get(copy.id);
      if (original === undefined) throw new Violation('uncommitted record copied', describe(copy));
      const earlier = getOrCreate(pairs, partitionName(original), () => []);
      if (original.offset < (earlier.at(-1)?.original.offset ?? 0))
        throw new Violation('records reordered', describe(copy));
      const { partition } = this.#merge ? (earlier[0]?.copy ?? copy) : original;
      const expected = { ...original, partition, site: this.#merge ? this.name : undefined };
      for (const field of ['topic', 'partition', 'site', 'key', 'value', 'timestamp'] as const)
        if (copy[field] !== expected[field]) throw new Violation('record changed', `${field} of ${describe(copy)}`);
      if (this.#keepsOffsets && copy.offset !== original.offset)
        throw new Violation('offset changed', `${describe(copy)} had offset ${original.offset}`);
      earlier.push({ original, copy });
    }
    const deleted = this.#previousCopies.find(({ id, topic }) => topic !== compactedTopic && !seen.has(id));
    if (deleted !== undefined) throw new Violation('copied record deleted', describe(deleted));
    this.#previousCopies = copies;
    for (const record of this.#committed.values()) {
      if (seen.has(record.id)) continue;
      const copied = pairs.get(partitionName(record))?.map(({ original }) => original) ?? [];
      if (!this.#wasRemoved(record, copied)) throw new Violation('record not copied', describe(record));
      exempt('record removed before its copy');
    }
  }

  /** Checks that the warnings of a cutover name each topic in which a record has another offset. */
  checkOffsetWarning(warnings: readonly string[], copies: readonly StoredRecord[]): void {
    const named = warnings.flatMap((line) => /^(.*): the offsets differ/.exec(line)?.[1]?.split(', ') ?? []);
    if (this.#keepsOffsets && named.length > 0) throw new Violation('false problem', warnings.join('; '));
    for (const copy of copies) {
      const original = this.#committed.get(copy.id) ?? this.#inherited.get(copy.id);
      if (original !== undefined && original.offset !== copy.offset && !named.includes(copy.topic))
        throw new Violation('offset changed', `no warning that ${describe(copy)} had offset ${original.offset}`);
    }
  }

  /** Checks that a group has the same records before and after its offsets on both sides. */
  checkGroup(group: string, source: GroupOffsets, target: GroupOffsets, copies: readonly StoredRecord[]): void {
    for (const { topic, partition, value } of flattenPartitions(source)) {
      const found = target[topic]?.[partition];
      const detail = `${group} on ${topic}-${partition}: ${JSON.stringify(value)} became ${JSON.stringify(found)}`;
      if (found === undefined) throw new Violation('group not at its next record', detail);
      for (const copy of copies) {
        const original = this.#committed.get(copy.id) ?? this.#inherited.get(copy.id);
        if (original?.topic !== topic || original.partition !== partition) continue;
        if (original.offset < value.offset !== copy.offset < found.offset)
          throw new Violation('group not at its next record', `${detail}; ${original.offset} is ${describe(copy)}`);
      }
      if (found.metadata !== value.metadata) throw new Violation('group metadata changed', detail);
    }
  }

  /** A deletion explains a missing record only if it preceded the partition's first copy, or the mirror reported it. */
  #wasRemoved(record: StoredRecord, copied: readonly StoredRecord[]): boolean {
    const { topic, key, offset } = record;
    if (topic === compactedTopic) return copied.some((later) => later.key === key && later.offset > offset);
    const name = partitionName(record);
    if (offset < Math.min(this.#deletedBelow.get(name) ?? 0, copied[0]?.offset ?? Infinity)) return true;
    return this.#reportedLosses.some((loss) => loss.name === name && loss.first <= offset && offset <= loss.last);
  }
}

function describe({ id, topic, partition, offset }: StoredRecord): string {
  return `${id} at offset ${offset} of ${topic}-${partition}`;
}
