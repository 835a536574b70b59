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

test('a job that keeps being interrupted is reported, although it is not due', () => {
  const queue = { waiting: 0, oldestDueAgeMs: 0, unattendedMs: -1 };
  const queues = [0, 1].map((stalled) => ({ ...queue, queue: `jobs-${stalled}`, stalled }));
  const report: Partial<NodeReport> = { stallMs: 30_000, queues };
  expect(shareFindings([report as NodeReport])).toMatchObject([
    { cause: 'queue-overdue', problem: expect.stringContaining('jobs-1 has 1 job whose lock keeps expiring') },
  ]);
});
