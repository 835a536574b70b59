/** Runs `tidelog backup promote` and `tidelog backup restore-topic`, which the active controller carries out. */
import { routeTo, settle, throwIfError, type Kafka } from '@tidelog/client';
import { counted, MultilineError, toError } from '@tidelog/base';
import { withoutUnit } from '@tidelog/base/units';
import { ErrorCode, PromoteCluster, RestoreTopic, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { timeText, type CheckpointFlags } from '../support/checkpoint-options.ts';
import { keyValues, withClient, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';

export interface PromoteFlags extends CommonFlags {
  readonly force?: boolean;
}

export interface RestoreTopicFlags extends CommonFlags, CheckpointFlags {
  readonly as?: string;
  readonly applyOffsets?: boolean;
  readonly offsetsOnly?: boolean;
  readonly config: readonly string[];
}

type Request = RequestInputOf<typeof RestoreTopic>;

/** Other retriable errors, such as UNKNOWN_TOPIC_OR_PARTITION, describe the backup and would only be repeated. */
const retries = { retryOn: (code: number) => code === ErrorCode.NOT_CONTROLLER };

export async function promote(flags: PromoteFlags): Promise<void> {
  const isForced = flags.force === true;
  if (!isForced) console.error('Checking that no other cluster is using the bucket');
  const response = await withClient(flags, ({ cluster }) =>
    cluster.request(routeTo.controller, PromoteCluster, { isForced }, retries),
  );
  throwIfError('Promoting the cluster', response.errorCode, response.errorMessage);
  const { generation } = response;
  if (flags.json === true) printJson({ generation });
  else
    console.log(`The cluster owns the bucket as generation ${generation}. "tidelog backup status" shows its backup.`);
}

export function restoreTopic(name: string, flags: RestoreTopicFlags): Promise<void> {
  const { as: newName = name, at = -1, newest: acceptsPartial = false } = flags;
  if (flags.offsetsOnly === true && at < 0) throw new Error('--offsets-only needs --at with the time of the restore');
  const configs = keyValues(flags.config, '--config').map((pair) => ({
    ...pair,
    value: withoutUnit(pair.name, pair.value),
  }));
  return withClient(flags, async (kafka) => {
    const request = { name, newName, at, acceptsPartial, configs };
    const restored = flags.offsetsOnly === true ? { time: at } : await createTopic(kafka, request, flags);
    const retry =
      `tidelog backup restore-topic ${name} --as ${newName} --at ${timeText(restored.time)}` +
      `${acceptsPartial ? ' --newest' : ''} --offsets-only --apply-offsets`;
    const groupOffsets = await restoreOffsets(kafka, { ...request, at: restored.time }, flags).catch(
      (error: unknown) => {
        console.error(`Not all group offsets were restored: ${toError(error).message}`);
        console.error(`To retry, run: ${retry}`);
        if (flags.applyOffsets === true || flags.offsetsOnly === true) process.exitCode = 1;
        return null;
      },
    );
    if (flags.json === true) return printJson({ name: newName, ...restored, groupOffsets });
    if (groupOffsets === null) return;
    if (groupOffsets.length === 0) return console.log('The checkpoint has no consumer group offsets in this topic.');
    printTable(groupOffsets, [
      { title: 'GROUP', value: ({ groupId }) => groupId },
      { title: 'PARTITION', right: true, value: ({ partition }) => partition },
      { title: 'OFFSET', right: true, value: ({ offset }) => offset },
    ]);
    if (flags.applyOffsets === true) console.log(`Committed these offsets for ${newName}.`);
    else console.log(`To commit these offsets, stop the consumers and run: ${retry}`);
  });
}

async function createTopic(kafka: Kafka, request: Request, { json }: RestoreTopicFlags) {
  const { name, newName, configs } = request;
  const response = await kafka.cluster.request(routeTo.controller, RestoreTopic, request, retries);
  throwIfError(`Restoring topic ${name}`, response.errorCode, response.errorMessage);
  warnOfSkippedCheckpoints(response);
  const { time, skipped } = response;
  await awaitLeaders(kafka, newName, time);
  const partitions = response.partitions.map(({ partitionIndex: partition, ...range }) => ({ partition, ...range }));
  if (json === true) return { time, partitions, skipped };
  console.log(
    `Restored topic ${newName} from the checkpoint of ${timeText(time)}: ${counted(partitions.length, 'partition')}.`,
  );
  printTable(partitions, [
    { title: 'PARTITION', right: true, value: ({ partition }) => partition },
    { title: 'START OFFSET', right: true, value: ({ startOffset }) => startOffset },
    { title: 'END OFFSET', right: true, value: ({ endOffset }) => endOffset },
  ]);
  if (!configs.some((config) => config.name.startsWith('retention.')))
    console.log(
      'Its retention is unlimited until you set retention.ms or retention.bytes with "tidelog configs alter".',
    );
  return { time, partitions, skipped };
}

function warnOfSkippedCheckpoints({ time, skipped }: ResponseOf<typeof RestoreTopic>): void {
  if (skipped.length === 0) return;
  for (const { key, problem } of skipped)
    console.error(`Warning: skipped an unreadable checkpoint: ${key}: ${problem}`);
  console.error(`Using the checkpoint of ${timeText(time)}. Check that this is the time that you want to restore.`);
}

/** Returns the groups' offsets in the checkpoint. With --apply-offsets, it also commits them for the new topic. */
async function restoreOffsets({ admin, cluster }: Kafka, request: Request, { applyOffsets }: RestoreTopicFlags) {
  const retryOn = (code: number): boolean => retries.retryOn(code) || code === ErrorCode.REQUEST_TIMED_OUT;
  const query = { ...request, offsetsOnly: true };
  const response = await cluster.request(routeTo.controller, RestoreTopic, query, { retryOn });
  throwIfError('Reading the backup', response.errorCode, response.errorMessage);
  warnOfSkippedCheckpoints(response);
  const all = response.groupOffsets.toSorted((a, b) => a.groupId.localeCompare(b.groupId) || a.partition - b.partition);
  if (applyOffsets !== true) return all;
  // A group with members rejects the commit, which must not affect the other groups.
  const failures: string[] = [];
  for (const [groupId, rows] of Map.groupBy(all, (row) => row.groupId)) {
    const offsets = Object.fromEntries(rows.map((row) => [row.partition, row]));
    await admin
      .alterConsumerGroupOffsets(groupId, { [request.newName]: offsets })
      .catch((error: unknown) => failures.push(`group ${groupId}: ${toError(error).message}`));
  }
  if (failures.length > 0) throw new MultilineError(failures);
  return all;
}

/** A leader serves no request until it has downloaded its partition. */
async function awaitLeaders({ admin, cluster }: Kafka, topic: string, time: number): Promise<void> {
  console.error(`Waiting for the leaders of ${topic} to download their records`);
  await cluster.topicMetadata(topic);
  const [error] = Object.values((await settle(admin.listOffsets({ [topic]: 'latest' }))).failures);
  if (error === undefined) return;
  throw new Error(
    `topic ${topic} was created, but is not available yet (${error.code}). Its leaders continue to download it. ` +
      'Do not repeat this command; check the topic with "tidelog doctor". ' +
      `For its group offsets, add --offsets-only --at ${timeText(time)}`,
  );
}
