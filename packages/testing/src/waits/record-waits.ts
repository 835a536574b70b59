/** Implements `cluster.records` and `cluster.waitForRecords`. */
import type { ClusterRuntime } from '../cluster-runtime.ts';
import { describeAllGroups } from './group-waits.ts';
import { decodeRecord, leaderOf, leadersOf, readCommitted } from '../log-reader.ts';
import { checkChoice, checkOptionNames } from '../option-checks.ts';
import type { ReadOptions, RecordFormat, TestRecord, WaitForRecordsOptions } from '../records.ts';
import { section, waitUntil } from './wait.ts';

const formats: readonly RecordFormat[] = ['string', 'json', 'buffer'];

export async function records<Format extends RecordFormat>(
  runtime: ClusterRuntime,
  topic: string,
  options: ReadOptions<Format>,
): Promise<TestRecord<Format>[]> {
  checkOptionNames('option', options, ['format']);
  checkChoice('format', options.format, formats);
  // An empty result for a misspelled name would let an assertion such as "no dead letters" pass without checking.
  if (runtime.image?.topics.get(topic) === undefined) throw new Error(describeMissingTopic(runtime, topic));
  return await waitUntil(runtime, {
    what: `a leader for every partition of "${topic}"`,
    timeoutMs: runtime.waitTimeoutMs,
    check: () => readTopic(runtime, topic, options),
    explain: () => Promise.resolve(describeTopic(runtime, topic)),
  });
}

export async function waitForRecords<Format extends RecordFormat>(
  runtime: ClusterRuntime,
  topic: string,
  options: WaitForRecordsOptions<Format>,
): Promise<TestRecord<Format>[]> {
  checkOptionNames('option', options, ['count', 'where', 'format', 'timeoutMs']);
  checkChoice('format', options.format, formats);
  const { count = 1, where = () => true, timeoutMs = runtime.waitTimeoutMs } = options;
  let found: TestRecord<Format>[] = [];
  let checkedEnds: string | undefined;
  const check = async (): Promise<TestRecord<Format>[] | undefined> => {
    const ends = leadersOf(runtime, topic)
      ?.map(({ lastStableOffset }) => lastStableOffset)
      .join();
    const all = ends === checkedEnds ? undefined : await readTopic(runtime, topic, options);
    if (all === undefined) return undefined;
    found = all.filter((record) => where(record));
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

async function readTopic<Format extends RecordFormat>(
  runtime: ClusterRuntime,
  topic: string,
  { format }: ReadOptions<Format>,
): Promise<TestRecord<Format>[] | undefined> {
  const leaders = leadersOf(runtime, topic);
  const partitions = leaders && (await Promise.all(leaders.map((leader) => readCommitted(runtime, leader))));
  if (!partitions?.every((read) => read !== undefined)) return undefined;
  return partitions.flatMap((read, partition) => read.map((record) => decodeRecord(record, partition, format)));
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
