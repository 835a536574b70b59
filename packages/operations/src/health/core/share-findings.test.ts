import { expect, test } from 'vitest';
import type { NodeReport } from './node-report.ts';
import { shareFindings } from './share-findings.ts';

test('a queue that does not load is an error with its reason', () => {
  const report: Partial<NodeReport> = {
    stallMs: 30_000,
    queues: [
      { queue: 'new', unloadedMs: 100 },
      { queue: 'jobs', unloadedMs: 60_000, failure: 'the batch at offset 5 is corrupt' },
    ],
  };
  const findings = shareFindings([report as NodeReport]);
  expect(findings).toMatchObject([{ cause: 'queue-offline', severity: 'error' }]);
  expect(JSON.stringify(findings)).toContain('offset 5 is corrupt');
});

test('a share-partition that failing records have paused is named, with the way to skip them', () => {
  const sharePartitions = [{ groupId: 'mailer', partition: 'emails-3', archiving: 0, pausedByRecords: 100_000 }];
  const report: Partial<NodeReport> = { stallMs: 30_000, sharePartitions };
  expect(shareFindings([report as NodeReport])).toMatchObject([
    {
      cause: 'share-partition-paused',
      problem: expect.stringMatching(/group mailer .* emails-3/),
      remedy: expect.stringContaining('share.delivery.count.limit'),
    },
  ]);
});
