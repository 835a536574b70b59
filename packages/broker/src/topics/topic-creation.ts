/**
 * Topics that come into being because somebody asked for them: auto-created ones and the coordinators' internal ones.
 * Asks the controller once per topic however many wait, for all that are wanted in a turn together, and lets them wait
 * until this broker's image has it, so that the first answer a client gets already names a leader.
 */
import { RateLimitedLog, type Logger, type Millis, type World } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import type { ControllerChannel } from '@tidelog/net';
import { CreateTopics, ErrorCode, errorName } from '@tidelog/protocol';

export interface TopicSpec {
  readonly name: string;
  /** -1: num.partitions and default.replication.factor of the controller. */
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

export interface TopicCreationDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly controller: ControllerChannel;
  readonly image: () => MetadataImage;
  /** How long a request waits for a topic it caused to be created. */
  readonly waitMs: Millis;
}

type Waiter = (error: ErrorCode) => void;

interface Pending {
  readonly waiters: Set<Waiter>;
  askedAt: Millis;
}

/**
 * How long a controller has. Nobody waits that long, but giving a request up closes its connection, and with it fail
 * the requests that clients have forwarded there: they would be sent, and carried out, a second time.
 */
const timeoutMs: Millis = 30_000;
/** What the controller is asked for in one request. */
const topicsPerRequest = 100;

export class TopicCreation {
  readonly #deps: TopicCreationDeps;
  readonly #log: RateLimitedLog;
  readonly #pending = new Map<string, Pending>();
  /** Of this turn. */
  #wanted: TopicSpec[] = [];

  constructor(deps: TopicCreationDeps) {
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
  }

  /** NONE when the image has the topic, UNKNOWN_TOPIC_OR_PARTITION while it has not, else what the controller said. */
  ensure(spec: TopicSpec): Promise<ErrorCode> {
    const { image, world, waitMs } = this.#deps;
    if (image().topics.get(spec.name) !== undefined) return Promise.resolve(ErrorCode.NONE);
    const pending = this.#pending.get(spec.name) ?? { waiters: new Set(), askedAt: -Infinity };
    this.#pending.set(spec.name, pending);
    // There may be another controller by now.
    if (world.clock.monotonic() - pending.askedAt >= waitMs) {
      pending.askedAt = world.clock.monotonic();
      this.#wanted.push(spec);
      if (this.#wanted.length === 1) world.timers.endOfTurn(() => void this.#createWanted());
    }
    return this.#wait(spec.name, pending.waiters);
  }

  /** Called when a new image is in use. */
  onMetadata(image: MetadataImage): void {
    for (const name of this.#pending.keys()) {
      if (image.topics.get(name) !== undefined) this.#settle(name, ErrorCode.NONE);
    }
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
        // A topic that was created and deleted in one image is never seen: whoever comes next asks again.
        if (waiters.size === 0 && this.#pending.get(name)?.waiters === waiters) this.#pending.delete(name);
        resolve(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      });
      waiters.add(waiter);
    });
  }

  async #createWanted(): Promise<void> {
    const wanted = this.#wanted;
    this.#wanted = [];
    for (let at = 0; at < wanted.length; at += topicsPerRequest) {
      const specs = wanted.slice(at, at + topicsPerRequest);
      const errors = await this.#ask(specs);
      for (const { name } of specs) this.#onAnswer(name, errors.get(name) ?? ErrorCode.UNKNOWN_SERVER_ERROR);
    }
  }

  #onAnswer(name: string, error: ErrorCode): void {
    // Created, now or earlier: the waiters go on when the image has it.
    const exists = error === ErrorCode.NONE || error === ErrorCode.TOPIC_ALREADY_EXISTS;
    if (!exists) this.#settle(name, error);
    else if (this.#deps.image().topics.get(name) !== undefined) this.#settle(name, ErrorCode.NONE);
  }

  async #ask(specs: readonly TopicSpec[]): Promise<ReadonlyMap<string, ErrorCode>> {
    const { controller } = this.#deps;
    const topics = specs.map(({ configs, ...spec }) => ({ ...spec, assignments: [], configs: [...configs] }));
    try {
      const response = await controller.send(CreateTopics, { topics, timeoutMs }, { timeoutMs });
      for (const { name, errorCode, errorMessage } of response.topics) {
        if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
        const fields = { topic: name, error: errorName(errorCode), reason: errorMessage };
        this.#log.write('warn', 'rejected', fields, 'could not create a topic');
      }
      return new Map(response.topics.map(({ name, errorCode }) => [name, errorCode as ErrorCode]));
    } catch (error) {
      const fields = { topic: specs[0]?.name, topics: specs.length, err: error };
      this.#log.write('warn', 'unreachable', fields, 'no controller to create a topic');
      return new Map(specs.map(({ name }) => [name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]));
    }
  }

  #settle(name: string, error: ErrorCode): void {
    const waiters = this.#pending.get(name)?.waiters;
    this.#pending.delete(name);
    for (const waiter of waiters ?? []) waiter(error);
  }
}
