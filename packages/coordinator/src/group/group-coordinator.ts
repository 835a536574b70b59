/**
 * This broker's group coordinator. For each `__consumer_offsets` partition that the broker leads, it runs a state
 * machine (a shard) that holds the partition's groups. It routes requests and metadata changes to the shards. If a
 * group's shard is on another broker or still loading, the request gets NOT_COORDINATOR or
 * COORDINATOR_LOAD_IN_PROGRESS.
 */
import type { Settings } from '@tidelog/config';
import { offsetsTopic, type Labels, type Logger, type Metrics, type World } from '@tidelog/base';
import type { ExpiryClock } from '@tidelog/log';
import type { MetadataDelta, MetadataImage } from '@tidelog/metadata';
import { checkNameLength, ErrorCode } from '@tidelog/protocol';
import { CoordinatorRuntime, type ShardCall } from '../runtime/coordinator-runtime.ts';
import type { Requester } from '../runtime/core/step-context.ts';
import type { LocalReplicas } from '../runtime/local-replicas.ts';
import { configuredCodec } from '../runtime/shard.ts';
import { GroupCore } from './core/group-core.ts';
import type { GroupHost } from './core/group-host.ts';
import type { GroupInput } from './core/group-inputs.ts';
import type { GroupRecord } from './core/group-records.ts';
import { groupTimingsOf, type GroupTimings } from './core/group-settings.ts';
import type { ListedGroup } from './core/group-views.ts';
import { GroupEviction } from './group-eviction.ts';
import { monitoredGroupLimits } from './monitored-group-limits.ts';
import { Re2TopicPatterns } from './topic-patterns.ts';

export interface GroupCoordinatorDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly replicas: LocalReplicas;
  readonly settings: Settings;
  /** Reads the clock by which committed offsets expire. */
  readonly expiryClock: () => ExpiryClock;
}

export class GroupCoordinator {
  readonly #deps: GroupCoordinatorDeps;
  readonly #runtime: CoordinatorRuntime<GroupInput, GroupRecord, GroupCore>;
  readonly #eviction: GroupEviction;
  #timings = new Map<string, GroupTimings>();
  #image: MetadataImage;

  constructor(deps: GroupCoordinatorDeps) {
    const { world, logger, replicas, settings } = deps;
    this.#deps = deps;
    this.#image = replicas.image;
    const cores = (): Iterable<GroupCore> => this.cores();
    const evict = (groupId: string): void =>
      this.#runtime.submit(this.partitionOf(groupId) ?? -1, { type: 'evict', groupId });
    this.#eviction = new GroupEviction({ world, settings, cores, evict });
    const limits = monitoredGroupLimits(deps, settings, { cores, onGrowth: () => this.#eviction.onGrowth() });
    const patterns = new Re2TopicPatterns(world.clock);
    this.#runtime = new CoordinatorRuntime({
      world,
      logger,
      replicas,
      topic: offsetsTopic,
      timings: {
        commitTimeoutMs: settings.current['offsets.commit.timeout.ms'],
        loadBufferBytes: settings.current['offsets.load.buffer.size'],
        codec: configuredCodec(settings.current['offsets.topic.compression.codec']),
      },
      makeCore: () =>
        new GroupCore({
          settings,
          timingsOf: (group) => this.#timingsOf(group),
          patterns,
          limits,
          image: () => this.#image,
          expiryClock: deps.expiryClock,
        }),
    });
    exposeGroups(deps.metrics, () => this.cores());
  }

  get settings(): Settings {
    return this.#deps.settings;
  }

  get image(): MetadataImage {
    return this.#image;
  }

  /** Returns a random UUID for a member ID, formatted like `java.util.UUID`. */
  newUuid(): string {
    const bytes = this.#deps.world.random.bytes(16);
    bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    const hex = bytes.toString('hex');
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
  }

  /**
   * Sends a request to the shard that coordinates the group and resolves with its response. Old clients store offsets
   * under the empty group ID, so the APIs that manage such offsets set `allowsEmptyId`, as in Kafka.
   */
  call<Response>(
    groupId: string,
    call: ShardCall<GroupInput, Response> & { readonly allowsEmptyId?: true },
  ): Promise<Response> {
    const isValid = groupId === '' ? call.allowsEmptyId === true : checkNameLength('group ID', groupId) === undefined;
    if (!isValid) return Promise.resolve(call.failed(ErrorCode.INVALID_GROUP_ID));
    return this.#runtime.call(groupId, call);
  }

  /** Returns the group's partition of __consumer_offsets, or undefined if that topic does not exist yet. */
  partitionOf(groupId: string): number | undefined {
    return this.#runtime.partitionOf(groupId);
  }

  /** Returns true if this broker leads the given partition of __consumer_offsets and has finished loading it. */
  serves(partition: number): boolean {
    return this.#runtime.serves(partition);
  }

  /** Returns the state machines of the active shards, for metrics and monitoring. */
  cores(): Iterable<GroupCore> {
    return this.#runtime.cores();
  }

  /**
   * Lists the groups that this broker coordinates. `error` is set if a shard failed to respond, for example while
   * loading.
   */
  async list(): Promise<{ readonly groups: readonly ListedGroup[]; readonly error: ErrorCode }> {
    let error: ErrorCode = ErrorCode.NONE;
    const lists = await this.#runtime.callAll<readonly ListedGroup[]>({
      input: (to: Requester) => ({ type: 'list', to }),
      failed: (code) => {
        // Skip a shard that has moved to another broker or has failed to load.
        if (code !== ErrorCode.NOT_COORDINATOR) error = code;
        return [];
      },
    });
    return { groups: lists.flat(), error };
  }

  /** Deletes the expired offsets and groups without waiting for the next check. Resolves when that is committed. */
  async expire(): Promise<void> {
    await this.#runtime.callAll({ input: (to) => ({ type: 'expire', to }), failed: () => undefined });
  }

  /** Called when a transaction marker is appended to a partition of __consumer_offsets that this broker leads. */
  transactionEnded(partition: number, ended: { readonly producerId: number; readonly isCommit: boolean }): void {
    this.#runtime.submitLogged(partition, { type: 'transactionEnded', ...ended });
  }

  /**
   * Applies a metadata change. Call it after the replicas have applied the change, so that the shards of newly led
   * partitions see it too.
   */
  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    this.#image = image;
    const { topics, configs } = delta.changes;
    if (configs.size > 0) this.#timings = new Map();
    const deletedTopics = new Map(Array.from(topics.deleted.values(), ({ id, name }) => [id, name] as const));
    const changedTopics = new Set(deletedTopics.values());
    for (const topic of topics.changed.values()) {
      if (topic.isNew || topic.partitionChanges.size > 0) changedTopics.add(topic.name);
    }
    this.#runtime.broadcast({ type: 'metadataChanged', image, deletedTopics, changedTopics });
  }

  close(): void {
    this.#eviction.close();
    this.#runtime.close();
  }

  #timingsOf({ kind, groupId }: Parameters<GroupHost['timingsOf']>[0]): GroupTimings {
    const { configs } = this.#image;
    // All groups of a type that have no dynamic configuration share one cache entry.
    const key = configs.group(groupId).size === 0 ? kind : `${kind}/${groupId}`;
    let timings = this.#timings.get(key);
    if (timings === undefined) {
      timings = groupTimingsOf(this.#deps.settings, this.#image, { kind, groupId });
      this.#timings.set(key, timings);
    }
    return timings;
  }
}

/** Registers Kafka's GroupMetadataManager and group-coordinator metrics, which are computed at scrape time. */
function exposeGroups(metrics: Metrics, cores: () => Iterable<GroupCore>): void {
  metrics.gaugeOf(
    { name: 'kafka_coordinator_group_groupmetadatamanager_numoffsets', help: 'Number of committed offsets stored.' },
    () => Array.from(cores()).reduce((sum, core) => sum + core.offsets.size, 0),
  );
  metrics.gaugeOf(
    {
      name: 'kafka_coordinator_group_groupmetadatamanager_numgroups',
      help: 'Number of groups coordinated by this broker.',
    },
    () => Array.from(cores()).reduce((sum, core) => sum + core.groups.size, 0),
  );
  metrics.gaugeOf(
    {
      name: 'kafka_server_group_coordinator_metrics_group_count',
      help: 'Number of groups by protocol and state.',
      labels: ['protocol', 'state'],
    },
    () => countByState(cores()),
  );
}

function countByState(cores: Iterable<GroupCore>): Iterable<readonly [Labels, number]> {
  const counts = new Map<string, number>();
  for (const core of cores) {
    for (const { kind, state } of core.groups.values()) {
      const key = `${kind}/${state}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
    }
  }
  return Array.from(counts, ([key, count]) => {
    const [protocol = '', state = ''] = key.split('/');
    return [{ protocol, state }, count] as const;
  });
}
