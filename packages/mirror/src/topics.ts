/** Selects the source's topics, creates them on the target, copies their settings and starts their partitions. */
import { brokerError, hasCode, murmur2, settle, type AdminOptions, type Kafka, type Topic } from '@tidelog/client';
import { getOrCreate, isInternalTopic, mapConcurrently, must, zeroUuid, type Millis, type Uuid } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import type { MirroredPartition, TopicIdPartition } from './core/mirrored-partition.ts';
import { describeProblems, problemOf, type Problem } from './core/problems.ts';
import {
  checkTargetEnd,
  copiedKeys,
  firstCheckpoint,
  hasSettings,
  planPredecessor,
  planSettings,
  type Settings,
} from './core/topic-plan.ts';
import { Journal, journalPrefix } from './journal.ts';
import { newProducerId } from './leader.ts';
import type { MirrorOptions } from './options.ts';

const internalTopics = /^(__|_schemas$|_confluent|_redpanda)/;
const queueKey = 'job.queue.enable';
/** How long the journals of other mirrors are reused for a topic that is cut over or could not start. */
const otherJournalsMs: Millis = 30_000;

/** Returns the settings of a topic, or throws the error that describing them gave. */
type SettingsOf = (topic: string) => Settings;

export async function describeSettings({ admin }: Kafka, topics: string[], keys = copiedKeys): Promise<SettingsOf> {
  const resources = topics.map((topic) => ({ topic }));
  const { results, failures } = await settle(admin.describeConfigs(resources, keys.length > 0 ? { keys } : {}));
  const found = new Map(results.map(({ resource, entries }) => ['topic' in resource && resource.topic, entries]));
  return (topic) => {
    if (found.has(topic)) return must(found.get(topic));
    throw failures[`topic ${topic}`] ?? brokerError(`Cannot describe ${topic}`, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  };
}

export function isSelected({ topics }: MirrorOptions, name: string): boolean {
  return !isInternalTopic(name) && !name.startsWith(journalPrefix) && (topics?.(name) ?? !internalTopics.test(name));
}

/** Returns the source topics to copy with their settings, and warnings about what cannot be copied. */
export async function selectTopics(options: MirrorOptions, attempts: AdminOptions = {}) {
  const { admin, cluster } = options.source;
  const names = (await admin.listTopics(attempts)).filter((name) => isSelected(options, name));
  await cluster.connect({ topics: names });
  const settingsOf = await describeSettings(options.source, names, [...copiedKeys, queueKey]);
  const [topics, problems, warnings]: [Topic[], Problem[], Problem[]] = [[], [], []];
  for (const name of names) {
    try {
      if (settingsOf(name)[queueKey]?.value !== 'true') topics.push(await cluster.topicMetadata(name));
      else warnings.push({ subject: name, reason: 'job queues are not copied. Let their workers finish' });
    } catch (error) {
      problems.push(problemOf(name, error, name));
    }
  }
  if (topics.some(({ topicId }) => topicId === zeroUuid))
    warnings.push(problemOf('source', 'before Kafka 2.8, only "tidelog mirror verify" detects a recreated topic'));
  if (names.length === 0) problems.push({ subject: 'source', reason: 'no topic matches. Check --topic and the ACLs' });
  return { names, topics, settingsOf, problems, warnings };
}

/** Refreshes the target's metadata. Throws if the target is the source, whose metadata must be loaded. */
export async function connectTarget({ source, target }: MirrorOptions, topics: string[], attempts: AdminOptions = {}) {
  await target.cluster.connect({ topics, ...attempts });
  // Clusters that were started from the same image or example can have the same ID.
  const [from, to] = [source.cluster.metadata.image, target.cluster.metadata.image];
  if ([...to.brokers.values()].some(({ host, port }) => from.identityAt(host, port)?.clusterId === to.clusterId))
    throw new Error('--from and --to are the same cluster');
}

export class TopicSync {
  readonly #options: MirrorOptions;
  readonly #journal: Journal;
  readonly #partitions = new Map<string, MirroredPartition[]>();
  /** The partitions that this process has compared with the other mirrors' journals. */
  readonly #compared = new Set<string>();
  #others: { readonly journals: Promise<Journal[][]>; readonly loadedAt: Millis } | undefined;
  #passStartedAt: Millis = -Infinity;
  #warnings: string[] = [];

  constructor(options: MirrorOptions, journal: Journal) {
    this.#options = options;
    this.#journal = journal;
  }

  get partitions(): MirroredPartition[] {
    return [...this.#partitions.values()].flat();
  }

  /** The selected topics of which no partition has started. */
  get waiting(): string[] {
    return [...this.#partitions].flatMap(([name, started]) => (started.length === 0 ? name : []));
  }

  /** Brings the target's topics up to date, and returns the problems of those for which that failed. */
  async sync(attempts: AdminOptions): Promise<Problem[]> {
    const { source, target, merge = false, logger } = this.#options;
    const { names, topics, settingsOf, problems, warnings } = await selectTopics(this.#options, attempts);
    const lines = describeProblems(warnings);
    for (const line of lines) if (!this.#warnings.includes(line)) logger.warn({}, line);
    this.#warnings = lines;
    this.#passStartedAt = source.cluster.world.clock.monotonic();
    const listed = new Set(names);
    for (const name of this.#partitions.keys().filter((known) => !listed.has(known))) {
      logger.warn({}, `${name}: the source no longer lists this topic. Its copy stays on the target`);
      this.#partitions.delete(name);
    }
    for (const topic of topics) this.#partitions.set(topic.name, this.#journal.partitionsOf(topic));
    await connectTarget(this.#options, names, attempts);
    const currentOf = await describeSettings(target, merge ? [] : [...names, this.#journal.topic]);
    const producerIds = new Map<number, Promise<number>>();
    await mapConcurrently(topics, 16, async (topic) => {
      try {
        const { existing, starts } = await this.check(topic);
        const config = merge ? {} : planSettings(settingsOf(topic.name), currentOf(this.#journal.topic), 'copy');
        const isCutOver = starts.every(({ reverse }) => reverse === undefined) && this.#isCutOver(topic, existing);
        const isStale = !merge && existing && !isCutOver && !hasSettings(currentOf(topic.name), config);
        const targetId = await this.#prepareTarget(
          topic,
          existing,
          existing === undefined || isStale ? config : undefined,
        );
        const offsets = await source.admin.listOffsets(starts.length > 0 ? { [topic.name]: 'earliest' } : {});
        for (const { source: one, reverse, ...start } of starts) {
          // Partitions can share a producer ID unless they share a target partition.
          const producerId = await getOrCreate(producerIds, merge ? one.partition : 0, () =>
            newProducerId(target.cluster),
          );
          const nextOffset = must(offsets[one.topic]?.[one.partition]);
          const checkpoint = firstCheckpoint({ ...start, producerId, nextOffset }, reverse?.checkpoint);
          this.#journal.add(one, targetId, checkpoint, reverse?.invertedMap());
        }
        if ((this.#journal.get(`topic/${topic.name}`)?.targetId ?? targetId) !== targetId)
          logger.warn({}, `${topic.name}: the target topic has a new ID, so all retained records are sent again`);
        this.#journal.set(`topic/${topic.name}`, { sourceId: topic.topicId, targetId });
        this.#partitions.set(topic.name, this.#journal.partitionsOf(topic));
      } catch (error) {
        const isRace = hasCode(error, 'TOPIC_ALREADY_EXISTS') || hasCode(error, 'INVALID_PARTITIONS');
        problems.push({ ...problemOf(topic.name, error, topic.name), ...(isRace && { isTransient: true }) });
      }
    });
    await this.#journal.save();
    return problems;
  }

  /** Returns the partitions of a topic that can start, or throws the reason why none may. It changes nothing. */
  async check({ name, topicId, partitions }: Topic) {
    const { target, merge = false } = this.#options;
    const { metadata } = target.cluster;
    const existing = metadata.topic(name);
    const errorCode = metadata.image.errorOf(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (existing === undefined && (merge || errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) {
      const error = brokerError('Cannot find the topic on the target', errorCode);
      throw errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? new Error(error.message) : error;
    }
    if (topicId !== zeroUuid && topicId === existing?.topicId) throw new Error('--from and --to have the same topic');
    const count = existing?.partitions.length ?? 0;
    const starts = [];
    let ends: Readonly<Record<number, number>> | undefined = existing === undefined ? {} : undefined;
    for (const { partition } of partitions) {
      const source = { topic: name, topicId, partition };
      const own = existing && this.#journal.partition(source, existing.topicId)?.checkpoint;
      if (own !== undefined && own.state !== 'cut-over') continue;
      const others = existing ? await this.#laterCopies(source, existing.topicId, own?.generation ?? -1) : [];
      const reverse = planPredecessor(others, this.#options);
      if (own !== undefined && reverse === undefined) continue;
      ends ??= must((await target.admin.listOffsets({ [name]: 'latest' }))[name]);
      const isSpread = merge && count !== partitions.length;
      const targetPartition = isSpread ? ((murmur2(Buffer.from(topicId)) >>> 0) + partition) % count : partition;
      const searchFrom = ends[targetPartition] ?? 0;
      const { sourceId = topicId } = this.#journal.get(`topic/${name}`) ?? {};
      if (!merge) checkTargetEnd(searchFrom, reverse, { isRecreated: sourceId !== topicId });
      if (!merge && count > partitions.length)
        throw new Error(`the target topic has ${count} partitions. Delete it if it is unused, or leave it out`);
      starts.push({ source, targetPartition, searchFrom, reverse });
    }
    return { existing, starts };
  }

  /** Returns true if a rollback has followed the partition's cutover, so that the partition must start again. */
  async isSuperseded({ source, target, checkpoint: { state, generation } }: MirroredPartition): Promise<boolean> {
    return state === 'cut-over' && (await this.#laterCopies(source, target.topicId, generation)).length > 0;
  }

  #isCutOver({ name: topic, topicId }: Topic, existing: Topic | undefined): boolean {
    const first = existing && this.#journal.partition({ topic, topicId, partition: 0 }, existing.topicId);
    return first?.checkpoint.state === 'cut-over';
  }

  /** Creates or changes the target topic, and returns its ID. */
  async #prepareTarget(topic: Topic, existing: Topic | undefined, config?: Record<string, string>): Promise<Uuid> {
    const { admin } = this.#options.target;
    const [name, partitions] = [topic.name, topic.partitions.length];
    // A process that has been replaced must not undo the settings of a cutover.
    if (config !== undefined) await this.#journal.touch();
    if (existing === undefined)
      return must((await admin.createTopics({ [name]: { partitions, config } }))[name]).topicId;
    if (config !== undefined) await admin.alterConfig({ topic: name }, config);
    if (this.#options.merge !== true && existing.partitions.length < partitions)
      await admin.createPartitions({ [name]: partitions });
    return existing.topicId;
  }

  /** Looks for later generations of a partition in all journals on both clusters. */
  async #laterCopies(source: TopicIdPartition, targetId: Uuid, generation: number) {
    const key = `${source.topic}/${source.partition}/${targetId}`;
    const maxAgeMs = this.#compared.has(key) ? otherJournalsMs : 0;
    if (this.#others === undefined || this.#others.loadedAt < this.#passStartedAt - maxAgeMs) {
      const journals = Promise.all([this.#loadJournals({ merge: true }), this.#loadJournals({ merge: false })]);
      journals.catch(() => (this.#others = undefined));
      this.#others = { journals, loadedAt: this.#passStartedAt };
    }
    const copies = (await this.#others.journals).flat().flatMap((journal) => {
      const reverse = journal.partition({ ...source, topicId: targetId }, source.topicId);
      const partition = reverse ?? journal.partition(source, targetId);
      const isLater = partition !== undefined && partition.checkpoint.generation > generation;
      return isLater ? { name: journal.name, isReverse: partition === reverse, partition } : [];
    });
    this.#compared.add(key);
    return copies;
  }

  /** Loads the other journals of one cluster, as far as its ACLs allow. */
  async #loadJournals({ merge }: { readonly merge: boolean }): Promise<Journal[]> {
    const { source, target, merge: isOwnOnSource = false } = this.#options;
    const journals: Journal[] = [];
    for (const topic of await (merge ? source : target).admin.listTopics()) {
      if (!topic.startsWith(journalPrefix) || (topic === this.#journal.topic && merge === isOwnOnSource)) continue;
      try {
        journals.push(await new Journal({ source, target, merge, name: topic.slice(journalPrefix.length) }).load());
      } catch (error) {
        if (!hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      }
    }
    return journals;
  }
}
