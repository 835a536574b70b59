import { must } from '@tidelog/base';
import { diagnoseNode, type Finding, type NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, clock, eventually } from '../testing/backed-up-cluster.ts';

const yearMs = 365 * 86_400_000;

async function findingsOf(cluster: BackedUpCluster): Promise<Finding[]> {
  const { healthReport } = await cluster.send(DescribeNode, { includeHealthReport: true });
  const findings = diagnoseNode(JSON.parse(String(healthReport)) as NodeReport);
  return findings.filter(({ cause }) => cause === 'retention-blocked');
}

test.each([
  { where: 'on disk', config: { 'remote.storage.enable': false } },
  { where: 'in both tiers', config: {} },
  { where: 'only in the bucket', config: { 'local.retention.bytes': 1 } },
])('a future timestamp $where is reported with a remedy that works', async ({ config }) => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { admin } = cluster.kafka;
  const limits = { 'retention.ms': 1000, 'segment.ms': 500, 'message.timestamp.after.max.ms': 2 * yearMs };
  await admin.createTopics({ clicks: { partitions: 1, config: { ...limits, ...config } } });
  await using producer = cluster.kafka.producer();
  await producer.send('clicks', { value: 'future', timestamp: clock.wall() + yearMs });

  // The topic keeps receiving records, so its first segment must roll despite that timestamp.
  const sendAndDiagnose = async (): Promise<Finding[]> => {
    await producer.send('clicks', { value: 'present' });
    return findingsOf(cluster);
  };
  await eventually(sendAndDiagnose).toHaveLength(1);
  const log = must(cluster.node().store.get('clicks', 0));
  expect(log.logStartOffset).toBe(0);

  const { problem, remedy } = must((await findingsOf(cluster))[0]);
  expect(problem).toContain('clicks-0 do not expire, because the segment with the offsets 0 to');
  const [command, before] = must(/tidelog topics delete-records clicks:0 --before (\d+)/.exec(remedy));
  await admin.deleteRecords({ clicks: { 0: Number(before) } });
  await eventually(() => findingsOf(cluster)).toEqual([]);
  await eventually(() => log.logStartOffset).toBe(log.logEndOffset);
  expect(cluster.lines.filter(({ message }) => message.includes('future'))).toMatchObject([
    { level: 'warn', message: expect.stringContaining(command) as string },
  ]);
});
