/** Diagnoses share groups and job queues: records that are not consumed or keep failing, and dead letters. */
import { counted } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import type { NodeReport, QueueReport, SharePartitionReport, UnattendedShareGroup } from './node-report.ts';
import { duration, someOf } from './phrases.ts';

const overdueMs = 300_000;

export function shareFindings(reports: readonly NodeReport[]): Finding[] {
  const failing = reports.flatMap(({ sharePartitions = [], stallMs }) =>
    sharePartitions.filter(({ deadLetterFailure }) => (deadLetterFailure?.failingMs ?? -1) >= stallMs / 3),
  );
  const unattended = reports.flatMap(({ unattendedShareGroups = [], stallMs }) =>
    unattendedShareGroups.filter(({ unattendedMs }) => unattendedMs >= stallMs),
  );
  const paused = reports.flatMap(({ sharePartitions = [] }) => sharePartitions.filter((one) => one.pausedByRecords));
  return [
    ...paused.map(pausedFinding),
    ...Array.from(
      Map.groupBy(failing, ({ groupId }) => groupId),
      ([group, partitions]) => deadLetterFinding(group, partitions),
    ),
    ...unattended.map(unattendedFinding),
    ...reports.flatMap(({ queues = [], stallMs }) => queues.flatMap((queue) => queueFindings(queue, stallMs))),
  ];
}

function deadLetterFinding(group: string, partitions: readonly SharePartitionReport[]): Finding {
  const records = counted(
    partitions.reduce((sum, { archiving }) => sum + archiving, 0),
    'record',
  );
  const sources = someOf(partitions.map(({ partition }) => partition));
  const reason = partitions[0]?.deadLetterFailure?.reason;
  const problem = `Share group ${group} cannot write ${records} of ${sources} to its dead-letter topic: ${reason}.`;
  return finding('dead-letters-failing', problem, { group });
}

function pausedFinding({ groupId: group, partition, pausedByRecords = 0 }: SharePartitionReport): Finding {
  const failing = counted(pausedByRecords, 'record');
  const problem = `Share group ${group} gets no new records of ${partition}, because ${failing} keep failing.`;
  return finding('share-partition-paused', problem, { group });
}

function unattendedFinding({ groupId: group, lag }: UnattendedShareGroup): Finding {
  const problem = `Share group ${group} has no members and a lag of ${counted(lag, 'record')}.`;
  const withoutLag = `Share group ${group} has unconsumed records but no members.`;
  return finding('group-without-members', problem, { group, withoutLag });
}

function queueFindings(report: QueueReport, stallMs: number): Finding[] {
  const { queue: group } = report;
  if ('unloadedMs' in report) {
    const loading = `Queue ${group} runs no jobs: its leader has been loading it for ${duration(report.unloadedMs)}.`;
    const problem = report.failure === undefined ? loading : `${loading} The last error was: ${report.failure}.`;
    return report.unloadedMs < stallMs / 3 ? [] : [finding('queue-offline', problem, { group })];
  }
  const { waiting, oldestDueAgeMs, unattendedMs } = report;
  const jobs = `Queue ${group} has ${counted(waiting, 'waiting job')}`;
  if (unattendedMs >= stallMs)
    return [
      finding('queue-without-workers', `${jobs} and has had no workers for ${duration(unattendedMs)}.`, { group }),
    ];
  if (oldestDueAgeMs < overdueMs) return [];
  const problem = `${jobs}, and a job or schedule has been due for ${duration(oldestDueAgeMs)}.`;
  return [finding('queue-overdue', problem, { group })];
}
