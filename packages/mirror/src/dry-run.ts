/** `tidelog mirror --dry-run`: lists what a mirror would and would not copy, and the permissions that it lacks. */
import type { Topic } from '@tidelog/client';
import { mapConcurrently } from '@tidelog/base';
import { offsetGapsFeature } from '@tidelog/protocol';
import { compareAcls } from './acl-sync.ts';
import { concurrentRequests, describeSettings, partialResults, type SettingsOf } from './admin-requests.ts';
import { describeProblems, problemOf, remedies, type Findings, type Problem } from './core/problems.ts';
import {
  commonKeys,
  copiedKeys,
  finalSettings,
  settingsDuringCopy,
  withheldSettings,
  type Settings,
} from './core/topic-settings.ts';
import { isCopiedGroup, isShareGroup } from './group-sync.ts';
import { Journal } from './journal.ts';
import { gapSupportOf, type GapSupport } from './kept-offsets.ts';
import type { MirrorOptions } from './options.ts';
import { missingPermissions } from './permissions.ts';
import { protectedSettings, TopicPlanner, type TopicPlan } from './topic-planner.ts';
import { connectTarget, isSelected, selectTopics, type TopicSelection } from './topic-selection.ts';

export interface MirrorPlan extends Findings {
  readonly topics: PlannedTopic[];
  readonly groups: string[];
  /** The count of ACLs that the mirror would create. */
  readonly acls: number;
  readonly notCopied: string[];
}

interface PlannedTopic {
  readonly topic: string;
  readonly partitions: number;
  readonly action: 'create' | 'append';
}

/** Changes nothing on either cluster. */
export async function planMirror(options: MirrorOptions): Promise<MirrorPlan> {
  const selection = await selectTopics(options);
  await connectTarget(options, selection.names);
  const gaps = await gapSupportOf(options);
  return await new DryRun(options, selection, gaps).run();
}

class DryRun {
  readonly #options: MirrorOptions;
  readonly #selection: TopicSelection;
  readonly #gaps: GapSupport;
  readonly #journal: Journal;
  readonly #planner: TopicPlanner;
  readonly #problems: Problem[];
  readonly #warnings: Problem[] = [];
  /** The topics, settings and groups that the mirror would not copy. */
  readonly #omitted: Problem[];

  constructor(options: MirrorOptions, selection: TopicSelection, gaps: GapSupport) {
    this.#options = options;
    this.#selection = selection;
    this.#gaps = gaps;
    this.#journal = new Journal(options);
    this.#planner = new TopicPlanner(options, this.#journal);
    this.#problems = [...selection.problems];
    this.#omitted = [...selection.warnings];
  }

  async run(): Promise<MirrorPlan> {
    await this.#attempt(this.#journal.topic, () => this.#journal.load());
    const wrongPolicy = await this.#journal.checkCleanupPolicy();
    if (wrongPolicy !== undefined) this.#problems.push(wrongPolicy);
    const topics = await this.#planTopics();
    await this.#listUnselectedTopics();
    const groups = await this.#planGroups();
    const acls = await this.#countAcls();
    await this.#checkPermissions(groups);
    return {
      topics,
      groups,
      acls: acls ?? 0,
      notCopied: [...describeProblems(this.#omitted, Infinity), this.#neverCopied(acls)],
      problems: describeProblems(this.#problems, Infinity),
      warnings: describeProblems(this.#warnings, Infinity),
    };
  }

  /** Turns an error into a problem, so that one dry run lists them all. */
  async #attempt<T>(subject: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      this.#problems.push(problemOf(subject, error));
      return undefined;
    }
  }

  async #planTopics(): Promise<PlannedTopic[]> {
    const { names, topics } = this.#selection;
    const settingsOf = await describeSettings(this.#options.source, names, 'all');
    const targetSettingsOf = await describeSettings(this.#options.target, this.#options.merge === true ? [] : names);
    const planned = await mapConcurrently(topics, concurrentRequests, (topic) =>
      this.#attempt(topic.name, () => this.#planTopic(topic, settingsOf(topic.name), targetSettingsOf)),
    );
    return planned.filter((topic) => topic !== undefined).sort((a, b) => a.topic.localeCompare(b.topic));
  }

  async #planTopic(topic: Topic, settings: Settings, targetSettingsOf: SettingsOf): Promise<PlannedTopic> {
    const plan = await this.#planner.plan(topic);
    const { existing } = plan;
    if (existing === undefined) await this.#validateCreation(topic, settings);
    if (this.#options.merge !== true) {
      this.#listOmittedSettings(topic, settings);
      if (existing !== undefined) this.#warnOfWithheld(topic, plan, settings, targetSettingsOf(topic.name));
      if (!this.#keepsOffsets(topic, plan)) this.#warnOfChangedOffsets(topic);
    }
    const action = existing === undefined ? 'create' : 'append';
    return { topic: topic.name, partitions: topic.partitions.length, action };
  }

  #warnOfWithheld(topic: Topic, plan: TopicPlan, source: Settings, target: Settings): void {
    const current = protectedSettings(topic, plan, target);
    const wanted = finalSettings(source, Object.keys(target), current);
    this.#warnings.push(...withheldSettings(topic.name, current, wanted));
  }

  #keepsOffsets(topic: Topic, { starts }: TopicPlan): boolean {
    if (this.#gaps !== 'enabled') return false;
    if (starts.some(({ reversed }) => reversed?.hasChangedOffsets === true)) return false;
    const isNew = starts.length === topic.partitions.length;
    return isNew || this.#journal.partitionsOf(topic).every(({ keepsOffsets }) => keepsOffsets);
  }

  #warnOfChangedOffsets({ name }: Topic): void {
    const upgrade = `, unless you first run "tidelog cluster features upgrade --feature ${offsetGapsFeature}=1" there`;
    const reason = `the offsets can differ on the target${this.#gaps === 'disabled' ? upgrade : ''}`;
    this.#warnings.push(problemOf(name, `${reason}. ${remedies.changedOffsets}`));
  }

  async #validateCreation({ name, partitions }: Topic, settings: Settings): Promise<void> {
    // The keys that the target supports are unknown until it has a topic.
    const topic = { partitions: partitions.length, config: settingsDuringCopy(settings, commonKeys) };
    const created = await this.#options.target.admin.createTopics({ [name]: topic }, { validateOnly: true });
    const sourceReplicas = partitions[0]?.replicas.length ?? 0;
    const targetReplicas = created[name]?.replicationFactor ?? -1;
    if (targetReplicas > 0 && targetReplicas < sourceReplicas) {
      this.#warnings.push(problemOf(name, `the target's default.replication.factor is only ${targetReplicas}`));
    }
  }

  #listOmittedSettings({ name }: Topic, settings: Settings): void {
    for (const [key, entry] of Object.entries(settings)) {
      const isSet = entry.source === 'DYNAMIC_TOPIC_CONFIG';
      if (isSet && !copiedKeys.includes(key)) this.#omitted.push(problemOf(name, `the setting ${key}`));
    }
  }

  async #listUnselectedTopics(): Promise<void> {
    const names = await this.#options.source.admin.listTopics({ internal: true });
    for (const name of names) {
      if (!isSelected(this.#options, name)) this.#omitted.push(problemOf(name, 'internal, or not selected by --topic'));
    }
  }

  /** Returns the groups that have offsets for a selected topic. */
  async #planGroups(): Promise<string[]> {
    if (this.#options.merge === true) return [];
    const { admin } = this.#options.source;
    const listed = await admin.listGroups();
    for (const { groupId } of listed.filter(isShareGroup))
      this.#omitted.push(problemOf(groupId, 'share group, except for its start offsets'));

    const groupIds = listed.filter(isCopiedGroup).map(({ groupId }) => groupId);
    const committed = await partialResults(admin.listConsumerGroupOffsets(groupIds), this.#problems, 'group');
    const groups: string[] = [];
    for (const [groupId, offsets] of Object.entries(committed)) {
      if (this.#selection.names.some((name) => Object.hasOwn(offsets, name))) groups.push(groupId);
    }
    return groups.sort();
  }

  /** Returns undefined if the mirror would not copy ACLs. */
  async #countAcls(): Promise<number | undefined> {
    if (this.#options.acls !== true) return undefined;
    const acls = await this.#attempt('ACLs', () => compareAcls(this.#options, this.#journal));
    return acls?.missing.length;
  }

  async #checkPermissions(groups: string[]): Promise<void> {
    const skipped = new Set(this.#selection.warnings.map(({ subject }) => subject));
    const topics = this.#selection.names.filter((name) => !skipped.has(name));
    const missing = await missingPermissions(this.#options, topics, groups, this.#gaps);
    this.#problems.push(...missing);
  }

  #neverCopied(acls: number | undefined): string {
    if (this.#options.merge === true) return 'everything except records';
    const always = 'users, quotas, schemas (see "tidelog schemas copy") and deletions';
    return acls === undefined ? `ACLs (see --acls), ${always}` : always;
  }
}
