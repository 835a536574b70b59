/** Implements `cluster.records` and `cluster.waitForRecords`. */
import type { Record } from '@tidelog/protocol';
import type { ClusterRuntime } from '../cluster-runtime.ts';
import { describeAllGroups } from './group-waits.ts';
import { decodeRecord, deserializeRecord, leaderOf, leadersOf, readCommitted } from '../log-reader.ts';
import { checkChoice, checkOptionNames } from '../option-checks.ts';
import type { ReadOptions, RecordFormat, TypedRecord, TypedTopic, WaitForTypedRecordsOptions } from '../records.ts';
import { section, waitUntil } from './wait.ts';

const formats: readonly RecordFormat[] = ['string', 'json', 'buffer'];

export type AnyTopic = string | TypedTopic<unknown, unknown, never, never>;
export type AnyRecord = Omit<TypedRecord<unknown, unknown>, 'headers'> & { readonly headers: object };
export type AnyWaitOptions = ReadOptions<RecordFormat> &
  Omit<WaitForTypedRecordsOptions<unknown, unknown>, 'where'> & { readonly where?: (record: never) => boolean };

/** A topic, and how its records are decoded. */
interface Source {
  readonly topic: string;
  readonly decode: (record: Record, partition: number) => AnyRecord | Promise<AnyRecord>;
}

export async function records(
  runtime: ClusterRuntime,
  selected: AnyTopic,
  options: ReadOptions<RecordFormat>,
): Promise<AnyRecord[]> {
  checkOptionNames('option', options, ['format']);
  const source = sourceOf(selected, options);
  const { topic } = source;
  // An empty result for a misspelled name would let an assertion such as "no dead letters" pass without checking.
  if (runtime.image?.topics.get(topic) === undefined) throw new Error(describeMissingTopic(runtime, topic));
  return await waitUntil(runtime, {
    what: `a leader for every partition of "${topic}"`,
    timeoutMs: runtime.waitTimeoutMs,
    check: () => readTopic(runtime, source),
    explain: () => Promise.resolve(describeTopic(runtime, topic)),
  });
}

export async function waitForRecords(
  runtime: ClusterRuntime,
  selected: AnyTopic,
  options: AnyWaitOptions,
): Promise<AnyRecord[]> {
  checkOptionNames('option', options, ['count', 'where', 'format', 'timeoutMs']);
  const source = sourceOf(selected, options);
  const { topic } = source;
  const { count = 1, where = () => true, timeoutMs = runtime.waitTimeoutMs } = options;
  let found: AnyRecord[] = [];
  let checkedEnds: string | undefined;
  const check = async (): Promise<AnyRecord[] | undefined> => {
    const ends = leadersOf(runtime, topic)
      ?.map(({ lastStableOffset }) => lastStableOffset)
      .join();
    const all = ends === checkedEnds ? undefined : await readTopic(runtime, source);
    if (all === undefined) return undefined;
    found = all.filter((record) => where(record as never));
    if (found.length >= count) return found;
    checkedEnds = ends;
    return undefined;
  };
  const kind = options.where === undefined ? 'record' : 'matching record';
  return await waitUntil(runtime, {
    what: `${count} ${kind}${count === 1 ? '' : 's'} in "${topic}"`,
    timeoutMs,
    check,
    explain: async () => [
      `Found ${found.length}.`,
      ...describeTopic(runtime, topic),
      ...(await describeAllGroups(runtime)),
    ],
  });
}

function sourceOf(topic: AnyTopic, { format }: ReadOptions<RecordFormat>): Source {
  checkChoice('format', format, formats);
  if (typeof topic === 'string')
    return { topic, decode: (record, partition) => decodeRecord(record, partition, format) };
  if (format !== undefined)
    throw new Error(`the serdes of "${topic.name}" decode its records: remove the format option`);
  return { topic: topic.name, decode: (record, partition) => deserializeRecord(record, partition, topic) };
}

async function readTopic(runtime: ClusterRuntime, { topic, decode }: Source): Promise<AnyRecord[] | undefined> {
  const leaders = leadersOf(runtime, topic);
  const partitions = leaders && (await Promise.all(leaders.map((leader) => readCommitted(runtime, leader))));
  if (!partitions?.every((read) => read !== undefined)) return undefined;
  return await Promise.all(
    partitions.flatMap((read, partition) => read.map(async (record) => await decode(record, partition))),
  );
}

function describeTopic(runtime: ClusterRuntime, topic: string): string[] {
  const partitions = runtime.image?.topics.get(topic)?.partitions;
  if (partitions === undefined) return [describeMissingTopic(runtime, topic)];
  const lines = Array.from({ length: partitions.size }, (_, partition) => {
    const leader = leaderOf(runtime, topic, partition);
    if (leader === undefined) return `${topic}-${partition}: no leader`;
    const { logStartOffset, lastStableOffset, highWatermark } = leader;
    const open =
      lastStableOffset < highWatermark ? `; an open transaction hides the records from offset ${lastStableOffset}` : '';
    return `${topic}-${partition}: log start offset ${logStartOffset}, high watermark ${highWatermark}${open}`;
  });
  return section('Partitions', lines);
}

function describeMissingTopic({ image }: ClusterRuntime, topic: string): string {
  if (image === undefined) return 'No broker is running.';
  const names = Array.from(image.topics.byName.values(), ({ name }) => name).filter((name) => !name.startsWith('__'));
  return `The topic "${topic}" does not exist. The cluster has ${names.toSorted().join(', ') || 'no topics'}.`;
}
