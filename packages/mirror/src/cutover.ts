/** Finishes a migration after the source's clients have stopped. */
import { partitionName } from '@tidelog/client';
import { sleep, sumOf, type Millis } from '@tidelog/core';
import { describeProblems, ProblemFilter, problemOf, type Problem } from './core/problems.ts';
import { planSettings } from './core/topic-plan.ts';
import { Mirror, TakenOverError } from './mirror.ts';
import type { MirrorOptions } from './options.ts';
import { inspect, inspectGroups, listOffsets, type Inspection } from './status.ts';
import { describeSettings, isSelected } from './topics.ts';

/** The source must have no writes for this long. */
const quietMs: Millis = 2000;
const pollMs: Millis = 250;
const groupReasons: Readonly<Record<string, string>> = {
  active: 'the group still has members on the source. Stop them',
  waiting: 'the offsets on the target are behind. Stop its consumers on both clusters',
};

/**
 * Takes over from the running mirror, copies the remaining records and offsets, and applies the final topic settings.
 * Returns the reasons why it did not finish. It takes over only if the source is quiet, and is safe to repeat.
 */
export async function cutOver(options: MirrorOptions): Promise<{ problems: string[]; warnings: string[] }> {
  const { source, onProgress } = options;
  onProgress?.('Checking that the source has no producers or consumers');
  const before = await inspect(options);
  const problems = [...before.problems, ...before.reported.filter(({ topic, isTransient }) => topic && !isTransient)];
  await sleep(source.cluster.world, quietMs);
  problems.push(...(await groupsIn(['active'], options, before)), ...(await writers(options, before)));
  if (before.state === 'cut-over')
    before.warnings.push(problemOf(options.name, 'already cut over, so nothing was copied'));
  if (problems.length > 0 || before.state === 'cut-over') return resultOf(problems, before);
  const mirror = new Mirror(options);
  try {
    await mirror.claim();
    problems.push(...(await drain(options, mirror, before)));
    const after = await inspect(options);
    problems.push(
      ...after.problems,
      ...(await groupsIn(['active', 'waiting'], options, after)),
      ...(await writers(options, { ...after, endOf: before.endOf })),
    );
    after.warnings.push(...(await mirror.syncAcls()));
    for (const topic of mirror.journal.topics.filter((name) => !isSelected(options, name)))
      after.warnings.push(problemOf(topic, 'not part of this cutover. Start the mirror again to continue its copy'));
    if (problems.length === 0) await finish(options, mirror, after);
    else problems.push({ subject: options.name, reason: 'the mirror has stopped. Start it, or repeat the cutover' });
    return resultOf(problems, after);
  } catch (error) {
    throw mirror.journal.fenced.aborted ? new TakenOverError(options.name) : error;
  } finally {
    await mirror.stop();
  }
}

function resultOf(problems: readonly Problem[], { warnings }: Inspection) {
  return { problems: describeProblems(problems), warnings: describeProblems(warnings) };
}

async function groupsIn(states: readonly string[], options: MirrorOptions, inspection: Inspection): Promise<Problem[]> {
  const { groups, problems } = await inspectGroups(options, inspection);
  const found = groups.filter(({ state }) => states.includes(state));
  return [...problems, ...found.map(({ group, state }) => problemOf(`group ${group}`, groupReasons[state]))];
}

/** Returns the partitions that have an open transaction, or have grown since the inspection. */
async function writers({ source }: MirrorOptions, { partitions, endOf }: Inspection): Promise<Problem[]> {
  const problems: Problem[] = [];
  const sources = partitions.map((partition) => partition.source);
  const stableOf = await listOffsets(source, sources, 'stable', problems);
  const latestOf = await listOffsets(source, sources, 'latest', problems);
  if (problems.length > 0) return problems;
  const busy = sources.filter((one) => stableOf(one) !== endOf(one) || latestOf(one) !== endOf(one));
  return busy.map((one) =>
    problemOf(partitionName(one), 'the source still has a producer or an open transaction. Stop it'),
  );
}

/** Copies everything up to the inspected ends, and returns the problems of the step that failed. */
async function drain(options: MirrorOptions, mirror: Mirror, { endOf }: Inspection): Promise<Problem[]> {
  const { world } = options.source.cluster;
  const behind = () =>
    mirror.partitions.filter((one) => one.checkpoint.state !== 'cut-over' && !one.hasReached(endOf(one.source) ?? 0));
  const records = async (): Promise<Problem[]> => {
    for (let left = behind(); left.length > 0; left = behind()) {
      options.onProgress?.(
        `Copying the last records: lag ${sumOf(left, (one) => (endOf(one.source) ?? 0) - one.position)}`,
      );
      const problems = left.flatMap(({ problem }) => problem ?? []);
      if (problems.length > 0) return problems;
      filter.update([], 0);
      await sleep(world, pollMs);
    }
    return [];
  };
  const filter = new ProblemFilter();
  // The coordinator begins a transaction only after the previous one has become visible to readers.
  const publish = () => mirror.journal.save().then(() => mirror.journal.touch());
  for (const step of [() => mirror.syncTopics(), records, () => mirror.syncGroups(), publish]) {
    for (;;) {
      const problems = (await step().catch((error: unknown) => [problemOf(options.name, error)])) ?? [];
      mirror.journal.fenced.throwIfAborted();
      const lasting = filter.update(problems, world.clock.monotonic());
      if (lasting.length > 0) return lasting;
      if (problems.length === 0) break;
      await sleep(world, pollMs);
    }
  }
  return [];
}

async function finish({ target }: MirrorOptions, mirror: Mirror, { settingsOf }: Inspection): Promise<void> {
  const partitions = mirror.partitions.filter(({ checkpoint }) => checkpoint.state === 'copying');
  const topics = [...new Set(partitions.map(({ source }) => source.topic))];
  const currentOf = await describeSettings(target, topics);
  await target.admin.incrementalAlterConfigs(
    topics.map((topic) => ({
      resource: { topic },
      configs: planSettings(settingsOf(topic), currentOf(topic), 'final'),
    })),
  );
  for (const partition of partitions) partition.becomeCutOver();
  await mirror.journal.save();
}
