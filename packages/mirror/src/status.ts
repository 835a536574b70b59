/** `tidelog mirror status`: reports the lag, and which groups can move. It changes nothing. */
import { sumOf, type TopicPartition } from '@tidelog/core';
import { findingsOf, problemOf, type Findings, type Problem } from './core/problems.ts';
import { inspectGroups, type GroupStatus } from './group-status.ts';
import { inspect, type Inspection, type MirrorState } from './inspection.ts';
import type { MirrorOptions } from './options.ts';

export interface MirrorStatus extends Findings {
  readonly state: MirrorState;
  /** The source offsets that remain to be copied. */
  readonly lag: number;
  /** The source offsets that were deleted before they were copied. */
  readonly lost: number;
  readonly partitions: PartitionStatus[];
  readonly groups: GroupStatus[];
}

interface PartitionStatus extends TopicPartition {
  readonly lag: number;
  readonly lost: number;
}

export async function mirrorStatus(options: MirrorOptions): Promise<MirrorStatus> {
  const inspection = await inspect(options);
  const { groups, problems: groupProblems } = await inspectGroups(options, inspection);
  const problems = [...currentProblems(inspection), ...groupProblems];
  if (inspection.state === 'stopped') problems.push(problemOf(options.name, 'the mirror is not running'));

  const partitions = describePartitions(inspection);
  return {
    state: inspection.state,
    lag: sumOf(partitions, ({ lag }) => lag) + inspection.waitingLag,
    lost: sumOf(partitions, ({ lost }) => lost),
    partitions,
    groups,
    ...findingsOf(problems, inspection.warnings),
  };
}

/** The running mirror knows the cause of a problem, whereas an inspection may only find its effect. */
function currentProblems({ reported, problems }: Inspection): Problem[] {
  const explained = new Set(reported.map(({ subject }) => subject));
  return [...reported, ...problems.filter(({ subject }) => !explained.has(subject))];
}

function describePartitions({ partitions, endOf }: Inspection): PartitionStatus[] {
  return partitions.map((copy) => ({
    topic: copy.source.topic,
    partition: copy.source.partition,
    lag: copy.lagBehind(endOf(copy.source)),
    lost: copy.checkpoint.lost,
  }));
}
