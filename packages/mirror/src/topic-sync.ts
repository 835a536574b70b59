/** Creates the selected topics on the target, copies their settings and starts their partitions. */
import { hasCode, type AdminOptions, type Topic } from '@tidelog/client';
import { getOrCreate, mapConcurrently, must, type Millis, type Uuid } from '@tidelog/base';
import { concurrentRequests, describeSettings, listOffsets, type SettingsOf } from './admin-requests.ts';
import { firstCheckpoint } from './core/checkpoint.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, problemOf, type Problem } from './core/problems.ts';
import {
  describeChanges,
  differingKeys,
  finalSettings,
  gapsKey,
  hasCleanupPolicy,
  inheritsRetention,
  overridesOf,
  planSettings,
  settingsDuringCopy,
  withheldSettings,
  type SettingChanges,
} from './core/topic-settings.ts';
import type { Journal } from './journal.ts';
import { gapSupportOf, LeadingGaps } from './kept-offsets.ts';
import { newProducerId } from './leader.ts';
import type { MirrorOptions } from './options.ts';
import { OtherJournals } from './other-journals.ts';
import { protectedSettings, TopicPlanner, type PartitionStart, type TopicPlan } from './topic-planner.ts';
import { connectTarget, selectTopics } from './topic-selection.ts';

/** The state that the topics of one pass share. */
interface Pass {
  readonly sourceSettingsOf: SettingsOf;
  readonly targetSettingsOf: SettingsOf;
  readonly canSkipOffsets: boolean;
  readonly producerIds: Map<number | 'shared', Promise<number>>;
}

export class TopicSync {
  readonly #options: MirrorOptions;
  readonly #journal: Journal;
  readonly #others: OtherJournals;
  readonly #planner: TopicPlanner;
  readonly #leadingGaps: LeadingGaps;
  /** The started partitions of each selected topic. */
  readonly #partitions = new Map<string, MirroredPartition[]>();
  /** Each topic's withheld settings. They outlast a failed pass, so that an outage does not repeat their warnings. */
  readonly #withheld = new Map<string, Problem[]>();
  #loggedWarnings = new Set<string>();
  #completeAt: Millis | undefined;

  constructor(options: MirrorOptions, journal: Journal) {
    this.#options = options;
    this.#journal = journal;
    this.#others = new OtherJournals(options);
    this.#planner = new TopicPlanner(options, journal, this.#others);
    this.#leadingGaps = new LeadingGaps(options.target);
  }

  get partitions(): MirroredPartition[] {
    return [...this.#partitions.values()].flat();
  }

  /** The selected topics of which no partition has started. */
  get waiting(): string[] {
    return [...this.#partitions.keys()].filter((name) => this.#partitions.get(name)?.length === 0);
  }

  /** Each selected partition that the source had at this wall time has started. Undefined after a start. */
  get completeAt(): Millis | undefined {
    return this.#completeAt;
  }

  /** Brings the target's topics up to date, and returns the problems of those for which that failed. */
  async sync(attempts: AdminOptions): Promise<Problem[]> {
    const { target, merge = false } = this.#options;
    const startedAt = target.cluster.world.clock.wall();
    const { names, topics, settingsOf, problems, warnings } = await selectTopics(this.#options, attempts);
    const hasDescribedAll = problems.length === 0;
    this.#logNewWarnings(warnings);
    this.#forgetUnlisted(new Set(names));
    // The started partitions resume, and report their lag, even if the target is unreachable.
    for (const topic of topics) this.#partitions.set(topic.name, this.#journal.partitionsOf(topic));

    this.#others.beginPass();
    await connectTarget(this.#options, names, attempts);
    const gapSupport = await gapSupportOf(this.#options, attempts);
    const pass: Pass = {
      sourceSettingsOf: settingsOf,
      targetSettingsOf: await describeSettings(target, merge ? [] : [...names, this.#journal.topic]),
      canSkipOffsets: gapSupport === 'enabled',
      producerIds: new Map(),
    };
    await mapConcurrently(topics, concurrentRequests, async (topic) => {
      try {
        await this.#syncTopic(topic, pass);
      } catch (error) {
        problems.push(topicProblem(topic, error));
      }
    });
    this.#logNewWarnings(warnings);
    if (hasDescribedAll && topics.every((topic) => this.#hasStarted(topic))) this.#completeAt = startedAt;
    await this.#journal.save();
    const uncopied = await this.#findUncopied(problems);
    return [...problems, ...uncopied];
  }

  #hasStarted({ name, partitions }: Topic): boolean {
    return this.#partitions.get(name)?.length === partitions.length;
  }

  /** Returns a problem for each partition whose source has records beyond its cutover. */
  async #findUncopied(known: readonly Problem[]): Promise<Problem[]> {
    // A rollback also writes to the source, and is among the known problems.
    const explained = new Set(known.map(({ topic }) => topic));
    const finished = this.partitions.filter(({ isCutOver, source }) => isCutOver && !explained.has(source.topic));
    const problems: Problem[] = [];
    if (finished.length === 0) return problems;
    const sources = finished.map(({ source }) => source);
    const endOf = await listOffsets(this.#options.source, sources, 'latest', problems);
    for (const partition of finished) {
      const error = partition.checkEnds(endOf(partition.source) ?? 0, partition.checkpoint.planned);
      if (error !== undefined) problems.push(partition.problemOf(error));
    }
    return problems;
  }

  #logNewWarnings(selectionWarnings: readonly Problem[]): void {
    const lines = describeProblems([selectionWarnings, ...this.#withheld.values()].flat());
    for (const line of lines) {
      if (!this.#loggedWarnings.has(line)) this.#options.logger.warn({}, line);
    }
    this.#loggedWarnings = new Set(lines);
  }

  #forgetUnlisted(listed: ReadonlySet<string>): void {
    for (const name of this.#partitions.keys()) {
      if (listed.has(name)) continue;
      this.#options.logger.warn({}, `${name}: the source no longer lists this topic. Its copy stays on the target`);
      this.#partitions.delete(name);
      this.#withheld.delete(name);
    }
  }

  async #syncTopic(topic: Topic, pass: Pass): Promise<void> {
    const { merge = false, logger } = this.#options;
    const plan = await this.#planner.plan(topic);
    const { existing, starts } = plan;
    const staysCutOver = starts.length === 0 && this.#partitions.get(topic.name)?.[0]?.isCutOver === true;
    if (staysCutOver) return;
    const targetId = merge ? must(existing).topicId : await this.#prepareTarget(topic, plan, pass);

    const previous = this.#journal.get(`topic/${topic.name}`);
    if (previous !== undefined && previous.targetId !== targetId) {
      logger.warn({}, `${topic.name}: the target topic has a new ID, so all retained records are sent again`);
    }
    this.#journal.set(`topic/${topic.name}`, { sourceId: topic.topicId, targetId });

    if (starts.length > 0) await this.#startPartitions(topic, targetId, starts, pass);
    const partitions = this.#journal.partitionsOf(topic);
    this.#partitions.set(topic.name, partitions);
    if (merge || existing === undefined) return;
    // The copy has only the policies that both sides had, and DeleteRecords needs this one.
    const sides = [pass.sourceSettingsOf(topic.name), pass.targetSettingsOf(topic.name)];
    if (sides.every((settings) => hasCleanupPolicy(settings, 'delete'))) await this.#leadingGaps.delete(partitions);
  }

  /** Creates or changes the target topic of a migration, and returns its ID. */
  async #prepareTarget(topic: Topic, plan: TopicPlan, pass: Pass): Promise<Uuid> {
    const { existing } = plan;
    const { admin } = this.#options.target;
    const { name } = topic;
    const partitions = topic.partitions.length;
    // The journal is a topic on the target, so its settings show the target's keys and its default retention.
    const inherited = pass.targetSettingsOf(this.#journal.topic);
    const supportedKeys = Object.keys(inherited);
    const current = existing === undefined ? {} : protectedSettings(topic, plan, pass.targetSettingsOf(name));
    const config = settingsDuringCopy(pass.sourceSettingsOf(name), supportedKeys, current);
    const atCutover: SettingChanges = finalSettings(pass.sourceSettingsOf(name), supportedKeys, current);
    if (pass.canSkipOffsets) {
      config[gapsKey] = 'true';
      atCutover[gapsKey] = null;
    }
    const inherits = inheritsRetention(pass.sourceSettingsOf(name), inherited, current);
    if (inherits) delete config['retention.ms'];
    this.#journal.set(`settings/${name}`, atCutover);
    this.#withheld.set(name, withheldSettings(name, current, config));

    // Each change follows a heartbeat, because a process that was replaced must not undo the settings of a cutover.
    if (existing === undefined) {
      await this.#journal.touch();
      const created = await admin.createTopics({ [name]: { partitions, config } });
      return must(created[name]).topicId;
    }
    const { allowed } = planSettings(current, config);
    if (inherits && 'retention.ms' in overridesOf(current)) allowed['retention.ms'] = null;
    if (differingKeys(current, allowed).length > 0) {
      await this.#journal.touch();
      await admin.alterConfig({ topic: name }, allowed);
      for (const line of describeChanges(name, pass.targetSettingsOf(name), allowed))
        this.#options.logger.info({}, line);
    }
    if (existing.partitions.length < partitions) await admin.createPartitions({ [name]: partitions });
    return existing.topicId;
  }

  async #startPartitions({ name }: Topic, targetId: Uuid, starts: readonly PartitionStart[], pass: Pass) {
    const startOffsets = await this.#options.source.admin.listOffsets({ [name]: 'earliest' });
    for (const { source, reversed, targetPartition, targetEnd } of starts) {
      const producerId = await this.#producerIdFor(source.partition, pass);
      const sourceStart = must(startOffsets[name]?.[source.partition]);
      const keepsOffsets = pass.canSkipOffsets && reversed?.hasChangedOffsets !== true;
      const copy = { targetPartition, producerId, sourceStart, targetEnd, keepsOffsets };
      const checkpoint = firstCheckpoint(copy, reversed?.checkpoint);
      this.#journal.add(source, targetId, checkpoint, reversed?.invertedMap());
    }
  }

  /** Partitions can share a producer ID unless they share a target partition, as they may in a merge. */
  #producerIdFor(partition: number, { producerIds }: Pass): Promise<number> {
    const { target, merge = false } = this.#options;
    return getOrCreate(producerIds, merge ? partition : 'shared', () => newProducerId(target.cluster));
  }
}

function topicProblem({ name }: Topic, error: unknown): Problem {
  const problem = problemOf(name, error, name);
  const hadStaleMetadata = hasCode(error, 'TOPIC_ALREADY_EXISTS') || hasCode(error, 'INVALID_PARTITIONS');
  return hadStaleMetadata ? { ...problem, isTransient: true } : problem;
}
