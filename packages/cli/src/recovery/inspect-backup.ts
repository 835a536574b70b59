/** Runs `tidelog backup verify` and `tidelog backup history`, which only read the bucket. */
import { collectProperties, readPropertiesFile } from '@tidelog/config';
import { bytesText, counted, createNodeWorld, type Bucket } from '@tidelog/base';
import { openBucket, readHistory, verifyBackup, type BucketSettings, type Verification } from '@tidelog/remote';
import { timeText, type CheckpointFlags } from '../support/checkpoint-options.ts';
import { printJson, printTable } from '../support/output.ts';
import { PhaseProgress } from '../support/phase-progress.ts';

export interface BucketFlags {
  readonly config?: string;
  readonly url?: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly json?: boolean;
}

export interface VerifyFlags extends BucketFlags, CheckpointFlags {
  readonly quick?: boolean;
}

export async function showHistory(flags: BucketFlags): Promise<void> {
  const history = await readBucket(flags, async (bucket) => {
    using progress = new PhaseProgress();
    progress.begin('Reading the checkpoints');
    const found = await readHistory(bucket);
    return found.periods.length === 0 ? undefined : found;
  });
  if (flags.json === true) return printJson(history);
  printTable(history.periods, [
    { title: 'FROM', value: ({ from }) => timeText(from) },
    { title: 'TO', value: ({ to }) => timeText(to) },
    { title: 'STATE', value: ({ isConsistent }) => (isConsistent ? 'consistent' : 'partial') },
    { title: 'CHECKPOINTS', right: true, value: ({ checkpoints }) => checkpoints },
    { title: 'GENERATION', right: true, value: ({ generation }) => generation },
  ]);
  console.log('');
  if (history.deletedTopics.length === 0) return console.log('The history has no deleted topics.');
  printTable(history.deletedTopics, [
    { title: 'DELETED TOPIC', value: ({ topic }) => topic },
    { title: 'LAST BACKUP', value: ({ lastSeenAt }) => timeText(lastSeenAt) },
    { title: 'TOPIC ID', value: ({ topicId }) => topicId },
  ]);
}

export async function verify(flags: VerifyFlags): Promise<void> {
  const { at, newest: acceptsPartial, quick } = flags;
  const verification = await readBucket(flags, async (bucket) => {
    using progress = new PhaseProgress();
    progress.begin('Reading the checkpoints');
    const onProgress = (done: number, total: number): void => progress.report('Checking the backup', done, total);
    return await verifyBackup(bucket, { at, acceptsPartial, checksums: quick !== true, onProgress });
  });
  if (verification.damage.length > 0) process.exitCode = 1;
  if (flags.json === true) printJson(verification);
  else printVerification(verification, flags);
}

function bucketSettingsOf({ config: path, url, endpoint, region }: BucketFlags): BucketSettings {
  const file = path === undefined ? undefined : readPropertiesFile(path);
  const texts = collectProperties({ file, path, environment: process.env });
  const setting = (name: string): string | undefined => texts.get(`remote.storage.${name}`)?.trim() || undefined;
  url ??= setting('url');
  if (url === undefined) throw new Error('specify the bucket with --url, or a configuration with remote.storage.url');
  return {
    url,
    endpoint: endpoint ?? setting('endpoint'),
    region: region ?? setting('region'),
    addressingStyle: (['path', 'virtual'] as const).find((style) => style === setting('addressing.style')),
    requestTimeoutMs: Number(setting('request.timeout.ms')) || undefined,
  };
}

/** `read` returns undefined if the prefix has no backup. */
async function readBucket<T>(flags: BucketFlags, read: (bucket: Bucket) => Promise<T | undefined>): Promise<T> {
  const settings = bucketSettingsOf(flags);
  const bucket = await openBucket(createNodeWorld(), { ...settings, isReadOnly: true });
  const result = await read(bucket).finally(() => bucket.close());
  if (result === undefined) throw new Error(`${settings.url} has no backup`);
  return result;
}

/** Prints which checkpoint a command has used, and how to get the alternative to it. */
export function printCheckpoint(
  {
    time,
    isConsistent,
    consistentAt,
    newestTime,
    skipped,
  }: Pick<Verification, 'time' | 'isConsistent' | 'consistentAt' | 'newestTime' | 'skipped'>,
  { newest }: CheckpointFlags,
): void {
  const withAge = (past: number): string =>
    `${timeText(past)}, ${counted(Math.max(0, Math.round((Date.now() - past) / 1000)), 'second')} ago`;
  console.log(`Backup checkpoint: ${consistentAt === null ? 'none' : withAge(consistentAt)}`);
  for (const { key, problem } of skipped) console.log(`Warning: a newer checkpoint is unusable: ${key}: ${problem}`);
  if (!isConsistent) {
    console.log(`Partial checkpoint: ${withAge(time)}`);
    console.log('After the backup checkpoint, transactions may be incomplete and groups may skip work.');
  } else if (newest !== true && skipped.length === 0 && newestTime !== time) {
    console.log(`Some partitions are backed up until ${timeText(newestTime)}. --newest includes those records.`);
  }
}

function printVerification(verification: Verification, { quick, ...choice }: VerifyFlags): void {
  const { clusterId, generation, topicsWithoutBackup, damage } = verification;
  console.log(`Cluster ${clusterId}, generation ${generation}`);
  printCheckpoint(verification, choice);
  const topics = [...Map.groupBy(verification.partitions, ({ topic }) => topic)];
  type Row = (typeof topics)[number];
  const sum = ([, partitions]: Row, read: (partition: Row[1][number]) => number): number =>
    partitions.reduce((total, partition) => total + read(partition), 0);
  console.log('');
  printTable(topics, [
    { title: 'TOPIC', value: ([topic]) => topic },
    { title: 'PARTITIONS', right: true, value: ([, partitions]) => partitions.length },
    { title: 'OFFSETS', right: true, value: (row) => sum(row, (one) => one.endOffset - one.startOffset) },
    { title: 'SEGMENTS', right: true, value: (row) => sum(row, (one) => one.segments) },
    { title: 'SEGMENT SIZE', right: true, value: (row) => bytesText(sum(row, (one) => one.segmentBytes)) },
    { title: 'TAIL SIZE', right: true, value: (row) => bytesText(sum(row, (one) => one.tailBytes)) },
  ]);
  console.log('');
  if (topicsWithoutBackup.length > 0) console.log(`Topics that are not backed up: ${topicsWithoutBackup.join(', ')}`);
  for (const { key, from, to } of verification.lostObjects.filter(({ isAccepted }) => isAccepted))
    console.log(`${key}: the loss of the offsets ${from} to ${to - 1} was accepted, so this check ignores them`);
  for (const { key, problem } of damage) console.log(`${key}: ${problem}`);
  if (damage.length > 0)
    console.log(`The backup is corrupt: ${counted(damage.length, 'problem')}. See docs/operate/backup.md.`);
  else if (quick === true)
    console.log('No object is missing. The records of older segments were not read, so they may still be corrupt.');
  else console.log('The backup is intact. All checksums match.');
}
