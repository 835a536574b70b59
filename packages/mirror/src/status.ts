/** `tidelog mirror status`: reports the lag, and which groups can move. It changes nothing. */
import { sumOf, type TopicPartition } from '@tidelog/base';
import { findingsOf, problemOf, type Findings, type Problem } from './core/problems.ts';
import { inspectGroups, type GroupStatus } from './group-status.ts';
import {
  areCutOver,
  checkSourceReachable,
  inspect,
  ownerState,
  type Inspection,
  type MirrorState,
} from './inspection.ts';
import { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';
import { checkGroupsVisible } from './permissions.ts';
import { inspectStandby } from './standby.ts';

export interface MirrorStatus extends Findings {
  readonly state: MirrorState;
  /** The source offsets that remain to be copied. If the source is unreachable, it is null and the lists are empty. */
  readonly lag: number | null;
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
  // The journal of a merge is on its source.
  const outage = options.merge === true ? undefined : await checkSourceReachable(options);
  if (outage !== undefined) return await statusWithoutSource(options, outage);

  const inspection = await inspect(options);
  const { groups, problems: groupProblems } = await inspectGroups(options, inspection);
  const problems = [...currentProblems(inspection), ...groupProblems];
  if (inspection.state === 'stopped') problems.push(problemOf(options.name, 'the mirror is not running'));

  const hiddenGroups = await checkGroupsVisible(options);
  const partitions = describePartitions(inspection);
  return {
    state: inspection.state,
    lag: sumOf(partitions, ({ lag }) => lag) + inspection.waitingLag,
    lost: sumOf(partitions, ({ lost }) => lost),
    partitions,
    groups,
    ...findingsOf(problems, [...inspection.warnings, ...hiddenGroups]),
  };
}

async function statusWithoutSource(options: MirrorOptions, outage: Problem): Promise<MirrorStatus> {
  const journal = await new Journal(options).load();
  const { partitions, problems, warnings } = await inspectStandby(options, journal);
  const status = {
    lag: null,
    lost: sumOf(partitions, ({ checkpoint }) => checkpoint.lost),
    partitions: [],
    groups: [],
  };
  if (areCutOver(partitions)) {
    const unchecked = problemOf(
      'source',
      'unreachable. If it returns, "tidelog mirror status" shows what was not copied',
    );
    return { state: 'cut-over', ...status, ...findingsOf(problems, [...warnings, unchecked]) };
  }
  const state = ownerState(journal, options.target.cluster.world.clock.wall());
  return { state, ...status, ...findingsOf([outage, ...problems], warnings) };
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
