/** Runs `tidelog remote promote` and `tidelog topics restore`, which the active controller carries out. */
import { routeTo, settle, throwIfError, type Kafka } from '@tidelog/client';
import { counted } from '@tidelog/core';
import { ErrorCode, PromoteCluster, RestoreTopic } from '@tidelog/protocol';
import { timeText, type CheckpointFlags } from '../support/checkpoint-options.ts';
import { keyValues, withClient, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';
import { withoutUnit } from '../support/units.ts';

export interface PromoteFlags extends CommonFlags {
  readonly force?: boolean;
}

export interface RestoreTopicFlags extends CommonFlags, CheckpointFlags {
  readonly as?: string;
  readonly config: readonly string[];
}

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
    console.log(`The cluster owns the bucket as generation ${generation}. "tidelog remote status" shows its backup.`);
}

export function restoreTopic(name: string, flags: RestoreTopicFlags): Promise<void> {
  const { as: newName = name, at = -1, newest: acceptsPartial = false } = flags;
  const configs = keyValues(flags.config, '--config').map((pair) => ({
    ...pair,
    value: withoutUnit(pair.name, pair.value),
  }));
  return withClient(flags, async (kafka) => {
    const request = { name, newName, at, acceptsPartial, configs };
    const response = await kafka.cluster.request(routeTo.controller, RestoreTopic, request, retries);
    throwIfError(`Restoring topic ${name}`, response.errorCode, response.errorMessage);
    await awaitLeaders(kafka, newName);
    const { time } = response;
    const partitions = response.partitions.map(({ partitionIndex, ...range }) => ({
      partition: partitionIndex,
      ...range,
    }));
    if (flags.json === true) return printJson({ name: newName, time, partitions });
    console.log(
      `Restored topic ${newName} from the checkpoint of ${timeText(time)}: ${counted(partitions.length, 'partition')}.`,
    );
    printTable(partitions, [
      { title: 'PARTITION', right: true, value: ({ partition }) => partition },
      { title: 'START OFFSET', right: true, value: ({ startOffset }) => startOffset },
      { title: 'END OFFSET', right: true, value: ({ endOffset }) => endOffset },
    ]);
    if (configs.some((config) => config.name.startsWith('retention.'))) return;
    console.log(
      'Its retention is unlimited until you set retention.ms or retention.bytes with "tidelog configs alter".',
    );
  });
}

/** A leader serves no request until it has downloaded its partition. */
async function awaitLeaders({ admin, cluster }: Kafka, topic: string): Promise<void> {
  console.error(`Waiting for the leaders of ${topic} to download their records`);
  await cluster.topicMetadata(topic);
  const [error] = Object.values((await settle(admin.listOffsets({ [topic]: 'latest' }))).failures);
  if (error === undefined) return;
  throw new Error(
    `topic ${topic} was created, but is not available yet (${error.code}). Its leaders continue to download it. ` +
      'Do not repeat this command; check the topic with "tidelog doctor"',
  );
}
