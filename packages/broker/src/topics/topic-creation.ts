/**
 * Creates topics on demand: auto-created topics, those of `create.topics` and the coordinators' internal topics.
 *
 * The broker requests each topic from the controller once, however many client requests wait for it, and batches the
 * topics requested in one event loop iteration. Callers wait until the local metadata image contains the topic, so the
 * first response to a client already names a leader.
 */
import { RateLimitedLog, type Logger, type Millis, type World } from '@tidelog/base';
import type { StartupTopic } from '@tidelog/config';
import type { MetadataDelta, MetadataImage } from '@tidelog/metadata';
import type { ControllerChannel } from '@tidelog/net';
import { CreateTopics, ErrorCode, errorName } from '@tidelog/protocol';

export interface TopicSpec {
  readonly name: string;
  /** -1 here and in `replicationFactor` selects the controller's num.partitions and default.replication.factor. */
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

export interface TopicCreationDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly controller: ControllerChannel;
  readonly image: () => MetadataImage;
  /** How long a client request waits for the topic creation that it triggered. */
  readonly waitMs: Millis;
  /** The entries of `create.topics`. They also apply if a client triggers the creation of such a topic first. */
  readonly startupTopics?: readonly StartupTopic[];
}

type Waiter = (error: ErrorCode) => void;

interface Pending {
  readonly waiters: Set<Waiter>;
  requestedAt: Millis;
}

/**
 * Timeout of the CreateTopics request. It is much longer than any caller waits, because a timeout closes the controller
 * connection. Forwarded client requests share that connection, so they would fail, be retried, and run twice.
 */
const timeoutMs: Millis = 30_000;
/** Maximum number of topics in one CreateTopics request. */
const topicsPerRequest = 100;
/** For this long after a broker starts, the other brokers of its cluster may still be starting. */
const startupMs: Millis = 60_000;

export class TopicCreation {
  /** The topics of `create.topics`, by name. */
  readonly startupSpecs: ReadonlyMap<string, TopicSpec>;
  readonly #deps: TopicCreationDeps;
  readonly #log: RateLimitedLog;
  readonly #startupEnd: Millis;
  readonly #pending = new Map<string, Pending>();
  /** Topics requested during the current event loop iteration. */
  #queued: TopicSpec[] = [];

  constructor(deps: TopicCreationDeps) {
    this.#deps = deps;
    this.startupSpecs = new Map(deps.startupTopics?.map((topic) => [topic.name, specOf(topic)]));
    this.#startupEnd = deps.world.clock.monotonic() + startupMs;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
  }

  /**
   * Creates the topic if necessary. Resolves with NONE once the metadata image contains it, UNKNOWN_TOPIC_OR_PARTITION
   * if it does not appear in time, or the controller's error.
   */
  ensure(spec: TopicSpec): Promise<ErrorCode> {
    const { image, world, waitMs } = this.#deps;
    if (image().topics.get(spec.name) !== undefined) return Promise.resolve(ErrorCode.NONE);
    const pending = this.#pending.get(spec.name) ?? { waiters: new Set(), requestedAt: -Infinity };
    this.#pending.set(spec.name, pending);
    // Resend a request that is older than `waitMs`, because the active controller may have changed.
    if (world.clock.monotonic() - pending.requestedAt >= waitMs) {
      pending.requestedAt = world.clock.monotonic();
      this.#queued.push(this.startupSpecs.get(spec.name) ?? spec);
      if (this.#queued.length === 1) world.timers.endOfTurn(() => void this.#createQueued());
    }
    return this.#wait(spec.name, pending.waiters);
  }

  /** Completes the waiters of topics that a metadata change creates. */
  onMetadata({ changes }: MetadataDelta): void {
    for (const { name } of changes.topics.changed.values()) this.#settle(name, ErrorCode.NONE);
  }

  #wait(name: string, waiters: Set<Waiter>): Promise<ErrorCode> {
    const { world, waitMs } = this.#deps;
    return new Promise((resolve) => {
      const waiter: Waiter = (error) => {
        timer.cancel();
        resolve(error);
      };
      const timer = world.timers.after(waitMs, () => {
        waiters.delete(waiter);
        // Drop the pending entry once it has no waiters, so that the next caller sends a new request. Otherwise a topic
        // that is created and deleted within one metadata update would stay pending forever, because it never appears
        // in the image.
        if (waiters.size === 0 && this.#pending.get(name)?.waiters === waiters) this.#pending.delete(name);
        resolve(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      });
      waiters.add(waiter);
    });
  }

  async #createQueued(): Promise<void> {
    const queued = this.#queued;
    this.#queued = [];
    while (queued.length > 0) await this.#send(queued.splice(0, topicsPerRequest));
  }

  async #send(specs: readonly TopicSpec[]): Promise<void> {
    const isStarting = this.#deps.world.clock.monotonic() < this.#startupEnd;
    const topics = specs.map(({ configs, ...spec }) => ({ ...spec, assignments: [], configs: [...configs] }));
    try {
      const response = await this.#deps.controller.send(CreateTopics, { topics, timeoutMs }, { timeoutMs });
      for (const { name, errorCode, errorMessage } of response.topics) {
        if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) {
          // If the topic exists on the controller, its waiters complete when it appears in the local image.
          if (this.#deps.image().topics.get(name) !== undefined) this.#settle(name, ErrorCode.NONE);
          continue;
        }
        this.#settle(name, errorCode as ErrorCode);
        const fields = { topic: name, error: errorName(errorCode), reason: errorMessage };
        const isEarly = isStarting && errorCode === ErrorCode.INVALID_REPLICATION_FACTOR;
        if (isEarly) this.#log.write('info', 'early', fields, 'cannot create topic until more brokers have started');
        else this.#log.write('warn', 'rejected', fields, 'failed to create topic: the controller rejected the request');
      }
    } catch (error) {
      const fields = { topic: specs[0]?.name, topics: specs.length, err: error };
      this.#log.write('warn', 'unreachable', fields, 'failed to create topic: the controller is unreachable');
      for (const { name } of specs) this.#settle(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
  }

  #settle(name: string, error: ErrorCode): void {
    const waiters = this.#pending.get(name)?.waiters;
    this.#pending.delete(name);
    for (const waiter of waiters ?? []) waiter(error);
  }
}

function specOf({ name, partitions = -1, replicationFactor = -1, config }: StartupTopic): TopicSpec {
  const configs = Object.entries(config).map(([key, value]) => ({ name: key, value }));
  return { name, numPartitions: partitions, replicationFactor, configs };
}
