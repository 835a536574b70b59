/** The part of `verify` that compares topic settings and group offsets. */
import { partitionName } from '@tidelog/client';
import { sleep, type Millis } from '@tidelog/base';
import { describeSettings, listOffsets } from './admin-requests.ts';
import { problemOf, type Problem } from './core/problems.ts';
import {
  describeValue,
  differingKeys,
  finalSettings,
  planSettings,
  settingsDuringCopy,
} from './core/topic-settings.ts';
import { GroupSync, type ComparedOffset } from './group-sync.ts';
import { inspect, type Inspection } from './inspection.ts';
import type { MirrorOptions } from './options.ts';
import { checkGroupsVisible } from './permissions.ts';

interface Differences {
  readonly problems: Problem[];
  readonly warnings: Problem[];
}

/** How long a running mirror may take to remove a difference, in addition to its interval. */
const graceMs: Millis = 15_000;
const pollMs: Millis = 1000;

/** Returns the differences that a running mirror does not remove in time. */
export async function verifyMetadata(options: MirrorOptions, first: Inspection): Promise<Differences> {
  const { world } = options.source.cluster;
  const hiddenGroups = await checkGroupsVisible(options);
  const intervalMs = first.journal.get('owner')?.intervalMs ?? 0;
  const deadline = world.clock.monotonic() + intervalMs + graceMs;
  const groups = new GroupVerifier(options);

  let inspection = first;
  for (;;) {
    const settings = await compareSettings(options, inspection);
    const offsets = await groups.compare(inspection);
    const problems = [...settings, ...offsets.problems];
    const mayImprove = inspection.state === 'running' && world.clock.monotonic() < deadline;
    if (problems.length === 0 || !mayImprove)
      return { problems: [...hiddenGroups, ...problems], warnings: offsets.warnings };
    options.onProgress?.('Waiting for the mirror to copy settings and group offsets');
    await sleep(world, pollMs);
    inspection = await inspect(options);
  }
}

async function compareSettings({ target }: MirrorOptions, { partitions, settingsOf }: Inspection): Promise<Problem[]> {
  const byTopic = new Map(partitions.map((partition) => [partition.source.topic, partition]));
  const targetSettingsOf = await describeSettings(target, [...byTopic.keys()]);
  const problems: Problem[] = [];
  for (const [topic, { isCutOver }] of byTopic) {
    const current = targetSettingsOf(topic);
    const settingsFor = isCutOver ? finalSettings : settingsDuringCopy;
    const wanted = settingsFor(settingsOf(topic), Object.keys(current), current);
    const { allowed } = planSettings(current, wanted);
    for (const key of differingKeys(current, allowed)) {
      const actual = describeValue(current[key]?.value);
      problems.push(problemOf(topic, `${key} is ${actual} on the target instead of ${describeValue(allowed[key])}`));
    }
  }
  return problems;
}

class GroupVerifier {
  readonly #options: MirrorOptions;
  /** The first translation of each offset. A running group is always ahead of its copy, which must only reach this. */
  readonly #goals = new Map<string, number>();

  constructor(options: MirrorOptions) {
    this.#options = options;
  }

  async compare({ journal, partitions }: Inspection): Promise<Differences> {
    const { groups, problems } = await new GroupSync(this.#options, journal).compare(partitions);
    const all = groups.flatMap(({ offsets }) => offsets);
    const startOf = await listOffsets(this.#options.target, all, 'earliest', problems);
    const endOf = await listOffsets(this.#options.target, all, 'latest', problems);

    const warnings: Problem[] = [];
    for (const { groupId, offsets } of groups) {
      const subject = `group ${groupId}`;
      const wrong = offsets.filter((offset) => !this.#isCorrect(groupId, offset, startOf(offset), endOf(offset)));
      const ahead = offsets.find((offset) => isAhead(offset) && offset.copy.isCopying);
      if (wrong[0] !== undefined) {
        const advice = 'Run the mirror while the group has no members on the target, or reset its offsets there';
        problems.push(problemOf(subject, `${describeOffset(wrong[0])}. ${advice}`));
      } else if (ahead !== undefined) {
        warnings.push(problemOf(subject, `${describeOffset(ahead)}. That is correct only if the group has moved`));
      }
    }
    return { problems, warnings };
  }

  #isCorrect(groupId: string, offset: ComparedOffset, targetStart = 0, targetEnd = Infinity): boolean {
    const { current, wanted, isDue } = offset;
    const key = `${partitionName(offset)}/${groupId}`;
    const goal = Math.min(wanted.translated, this.#goals.get(key) ?? Infinity);
    this.#goals.set(key, goal);
    if (current === undefined) return false;

    const repeatsRecords = Math.max(current.offset, targetStart) < goal;
    // The mirror would keep an offset that the group has committed on the target itself.
    const skipsRecords = current.offset > targetEnd || (isAhead(offset) && isDue);
    return !repeatsRecords && !skipsRecords;
  }
}

function isAhead({ copy, current, wanted }: ComparedOffset): boolean {
  const isTranslated = wanted.offset <= copy.position;
  return isTranslated && current !== undefined && current.offset > wanted.translated;
}

function describeOffset(offset: ComparedOffset): string {
  const actual = offset.current?.offset ?? 'missing';
  return `the offset for ${partitionName(offset)} is ${actual} on the target instead of ${offset.wanted.translated}`;
}
