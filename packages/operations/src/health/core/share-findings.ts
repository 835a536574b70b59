/** Diagnoses share groups and job queues: records that no member consumes, and dead letters that cannot be written. */
import { counted } from '@tidelog/core';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import type { NodeReport, SharePartitionReport, UnattendedShareGroup } from './node-report.ts';
import { duration, someOf } from './phrases.ts';

export function shareFindings(reports: readonly NodeReport[]): Finding[] {
  const failing = reports.flatMap(({ sharePartitions = [], stallMs }) =>
    sharePartitions.filter(({ deadLetterFailure }) => (deadLetterFailure?.failingMs ?? -1) >= stallMs / 3),
  );
  const unattended = reports.flatMap(({ unattendedShareGroups = [], stallMs }) =>
    unattendedShareGroups.filter(({ unattendedMs }) => unattendedMs >= stallMs),
  );
  return [
    ...Array.from(
      Map.groupBy(failing, ({ groupId }) => groupId),
      ([group, partitions]) => deadLetterFinding(group, partitions),
    ),
    ...unattended.map(unattendedFinding),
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

function unattendedFinding({ groupId: group, isQueue, lag, unattendedMs }: UnattendedShareGroup): Finding {
  if (!isQueue) {
    return finding(
      'group-without-members',
      `Share group ${group} has no members and a lag of ${counted(lag, 'record')}.`,
      { group },
    );
  }
  const since = duration(unattendedMs);
  const problem = `Queue ${group} has ${counted(lag, 'pending job')} and has had no workers for ${since}.`;
  return finding('queue-without-workers', problem, { group });
}
