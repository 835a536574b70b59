/** Runs `tidelog remote verify`. */
import { readFileSync } from 'node:fs';
import { collectProperties } from '@tidelog/config';
import { counted, createNodeWorld } from '@tidelog/core';
import { openBucket, verifyBackup, withRetries, type BucketSettings, type Verification } from '@tidelog/remote';
import { bytesText } from '../support/bytes-text.ts';
import { printJson, printTable } from '../support/output.ts';
import { PhaseProgress } from '../support/phase-progress.ts';

export interface VerifyFlags {
  readonly config?: string;
  readonly url?: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly checksums?: boolean;
  readonly json?: boolean;
}

const maxFailures = 5;

export async function verify(flags: VerifyFlags): Promise<void> {
  const settings = bucketSettingsOf(flags);
  const verification = await verifyBucket(settings, flags);
  if (verification === undefined) throw new Error(`${settings.url} has no backup`);
  if (verification.damage.length > 0) process.exitCode = 1;
  if (flags.json === true) printJson(verification);
  else printVerification(verification, flags);
}

function bucketSettingsOf({ config: path, url, endpoint, region }: VerifyFlags): BucketSettings {
  const file = path === undefined ? undefined : readFileSync(path, 'utf8');
  const texts = collectProperties({ file, path, environment: process.env });
  const setting = (name: string): string | undefined => texts.get(`remote.storage.${name}`)?.trim() || undefined;
  url ??= setting('url');
  if (url === undefined) throw new Error('specify the bucket with --url, or a configuration with remote.storage.url');
  return { url, endpoint: endpoint ?? setting('endpoint'), region: region ?? setting('region') };
}

async function verifyBucket(settings: BucketSettings, { checksums }: VerifyFlags): Promise<Verification | undefined> {
  const world = createNodeWorld();
  const bucket = await openBucket(world, { ...settings, isReadOnly: true });
  using progress = new PhaseProgress();
  try {
    const retrying = withRetries(bucket, { world, logger: progress.logger, mayRetry: (count) => count < maxFailures });
    const onProgress = (done: number, total: number): void => progress.report('Checking partitions', done, total);
    return await verifyBackup(retrying, { checksums, onProgress });
  } finally {
    bucket.close();
  }
}

function printVerification(verification: Verification, { checksums }: VerifyFlags): void {
  const { clusterId, generation, recoveryPoint, metadataTime, tailTimes, topicsWithoutBackup, damage } = verification;
  const timeText = (time: number): string => new Date(time).toISOString();
  const ageSeconds = Math.max(0, Math.round((Date.now() - recoveryPoint) / 1000));
  console.log(`Cluster ${clusterId}, generation ${generation}`);
  console.log(`Recovery point: ${timeText(recoveryPoint)}, ${counted(ageSeconds, 'second')} ago`);
  console.log(`  metadata: ${timeText(metadataTime)}`);
  for (const [brokerId, time] of Object.entries(tailTimes)) console.log(`  broker ${brokerId}: ${timeText(time)}`);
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
  for (const { key, problem } of damage) console.log(`${key}: ${problem}`);
  if (damage.length > 0)
    console.log(`The backup is corrupt: ${counted(damage.length, 'problem')}. See docs/backup.md.`);
  else
    console.log(`The backup is intact. ${checksums ? 'All checksums match.' : 'Use --checksums to read all records.'}`);
}
