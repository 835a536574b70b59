/** Inspects and promotes a target whose source is lost. It reads only the journal and the target. */
import { counted, mapConcurrently, must, randomUuid, sleep, type Millis } from '@tidelog/base';
import { concurrentRequests } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { findingsOf, problemOf, type Findings, type Problem } from './core/problems.ts';
import { completeCutover, unselectedTopics } from './cutover.ts';
import { requestHandover } from './handover.ts';
import { areCutOver, changedOffsets, findWithheld, lostOffsets } from './inspection.ts';
import { Journal } from './journal.ts';
import { Leader, withLeader } from './leader.ts';
import { TakenOverError } from './mirror.ts';
import type { MirrorOptions } from './options.ts';
import { checkPrincipals } from './principals.ts';
import { isSelected } from './topic-selection.ts';

interface Standby {
  /** The selected topics that are not cut over yet. */
  readonly pendingTopics: readonly string[];
  readonly partitions: readonly MirroredPartition[];
  /** The reasons why the target cannot be promoted. */
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** A mirror that was fenced can still send the batches of its current round. */
const lastRoundMs: Millis = 2000;

/**
 * `tidelog mirror cutover --force`: ends the copy where it is, and applies the final topic settings from the journal.
 * Its first warning gives the age of the copy. It never contacts the source, and is safe to repeat.
 *
 * @throws {TakenOverError} If another process has claimed the mirror in the meantime.
 */
export async function forceCutOver(options: MirrorOptions): Promise<Findings> {
  const unclaimed = await new Journal(options).load();
  const { pendingTopics, problems, warnings } = await inspectStandby(options, unclaimed);
  if (problems.length > 0) return findingsOf(problems, warnings);
  if (pendingTopics.length === 0) return findingsOf([], [...warnings, problemOf(options.name, 'already cut over')]);

  await requestHandover(options, unclaimed);
  const journal = new Journal(options);
  try {
    await journal.claim({ id: randomUuid(options.target.cluster.world.random) });
    return await promote(options, journal);
  } catch (error) {
    throw journal.fenced.aborted ? new TakenOverError(options.name) : error;
  } finally {
    await journal.close();
  }
}

export async function inspectStandby(options: MirrorOptions, journal: Journal): Promise<Standby> {
  const { cluster } = options.target;
  const names = journal.topics.filter((name) => isSelected(options, name));
  if (names.length === 0) {
    const problem = problemOf(options.name, 'the target has no topic of this mirror. Check --to, --name and --topic');
    return { pendingTopics: [], partitions: [], problems: [problem], warnings: [] };
  }
  await cluster.connect({ topics: names });

  const pendingTopics: string[] = [];
  const partitions: MirroredPartition[] = [];
  const problems: Problem[] = [];
  const warnings = [problemOf(options.name, describeAge(journal, cluster.world.clock.wall()))];
  for (const name of names) {
    const topic = cluster.metadata.topic(name);
    if (topic === undefined || topic.topicId !== journal.get(`topic/${name}`)?.targetId) {
      warnings.push(problemOf(name, 'the target no longer lists the copy of this topic'));
      continue;
    }
    const copies = journal.partitionsInto(topic);
    partitions.push(...copies);
    if (!areCutOver(copies)) pendingTopics.push(name);
  }
  if (pendingTopics.length === 0 && partitions.length === 0) {
    problems.push(problemOf(options.name, 'the target lists none of the copies. Check its ACLs'));
  }
  const withheld = await findWithheld(options.target, partitions, (topic) => must(journal.get(`settings/${topic}`)));
  warnings.push(...lostOffsets(partitions), ...changedOffsets(partitions), ...withheld);
  return { pendingTopics, partitions, problems, warnings };
}

async function promote(options: MirrorOptions, journal: Journal): Promise<Findings> {
  await sleep(options.target.cluster.world, lastRoundMs);
  const { pendingTopics, partitions, warnings } = await inspectStandby(options, journal);
  const pending = partitions.filter(({ isCutOver }) => !isCutOver);
  await mapConcurrently(pending, concurrentRequests, async (partition) => {
    partition.abandonAfter(await findEndOfCopy(options, partition));
  });
  await completeCutover(options, journal, pendingTopics, pending);

  // Without the source, only the copied ACLs name its users.
  const principals = await checkPrincipals(options.target, options.target);
  const reason =
    "offsets that applications have stored can be beyond the copy. Delete Kafka Streams' state directories, and " +
    "limit other stored offsets to the target's end offsets (docs/start/migrating-from-kafka.md#standby-clusters)";
  return findingsOf(
    [],
    [...warnings, problemOf(options.name, reason), ...principals, ...unselectedTopics(options, journal)],
  );
}

/** Returns the target offset after the mirror's last batch. Applications may already have written beyond it. */
async function findEndOfCopy({ target: { cluster } }: MirrorOptions, partition: MirroredPartition): Promise<number> {
  const { copied, planned, producerId } = partition.checkpoint;
  const leader = new Leader(cluster, 'target');
  const target = withLeader(cluster, partition.target, 'target');
  const end = Math.min(planned, await leader.offsetOf(target, 'latest'));
  let offset = copied;
  while (offset < end) {
    const headers = await leader.readHeaders(target, offset, end);
    const foreign = headers.find((header) => header.producerId !== producerId);
    if (foreign !== undefined) return foreign.baseOffset;
    offset = headers.at(-1)?.nextOffset ?? end;
  }
  return end;
}

function describeAge(journal: Journal, now: Millis): string {
  const describe = (at: Millis | undefined): string => {
    if (at === undefined) return 'are not known to have ever been complete';
    const seconds = Math.max(0, Math.round((now - at) / 1000));
    return `are complete as of ${new Date(at).toISOString()} (${counted(seconds, 'second')} ago)`;
  };
  const records = describe(journal.get('recordsCompleteAt'));
  const groups = describe(journal.get('groupsCompleteAt'));
  return `the copied records ${records}. The group offsets ${groups}`;
}
