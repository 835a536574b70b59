/** A test fixture: two clusters in this process, and the mirror's commands between them. */
import { Kafka } from '@tidelog/client';
import { createNodeWorld, silentLogger, type Millis, type World } from '@tidelog/base';
import { createCluster, type TestCluster, type TopicOptions } from '@tidelog/testing';
import { expect, vi } from 'vitest';
import { cutOver, mirrorStatus, runMirror, verifyMirror, type MirrorOptions } from '../index.ts';

const timeoutMs: Millis = 240_000;
const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};

/** Returns one record for each letter. */
export function letters(text: string, partition = 0) {
  return text.split('').map((value) => ({ key: value, value, partition }));
}

/** Matches a list that has exactly one line for each pattern. */
export function lines(...patterns: RegExp[]): unknown[] {
  return patterns.map((pattern) => expect.stringMatching(pattern));
}

/** Retries assertions until they pass. Unlike `expect.poll`, it needs no context in a concurrent test. */
export async function eventually(check: () => unknown): Promise<void> {
  await vi.waitFor(check, { timeout: 60_000, interval: 100 });
}

export class TestMirror implements AsyncDisposable {
  /** The warnings that the running mirror has logged. */
  readonly warnings: string[] = [];
  /** The lines that the mirror and its commands have logged at the level info. */
  readonly infos: string[] = [];
  /** The warnings that the first target's broker has logged. */
  readonly targetWarnings: readonly string[];
  #from: TestCluster;
  #to: TestCluster;
  #options: MirrorOptions;
  #running: { readonly controller: AbortController; readonly ended: Promise<unknown> } | undefined;
  #skippedMs: Millis = 0;

  private constructor(from: TestCluster, to: TestCluster, targetWarnings: readonly string[]) {
    this.targetWarnings = targetWarnings;
    this.#from = from;
    this.#to = to;
    const logger = {
      ...silentLogger,
      info: (_: unknown, text: string) => void this.infos.push(text),
      warn: (_: unknown, text: string) => void this.warnings.push(text),
    };
    this.#options = { source: this.#connect(from), target: this.#connect(to), name: 'test', intervalMs: 300, logger };
  }

  /** Starts the clusters. The source has the topic `orders`, by default with the records a, b and c. */
  static async create(orders: TopicOptions = {}): Promise<TestMirror> {
    const from = await createCluster({ settings, topics: { orders: { records: letters('abc'), ...orders } } });
    const targetWarnings: string[] = [];
    const to = await createCluster({
      settings,
      onLog: ({ level, message }) => {
        if (level === 'warn' || level === 'error') targetWarnings.push(message);
      },
    });
    return new TestMirror(from, to, targetWarnings);
  }

  /** Like `create`, and then copies the topic. The mirror is not running afterward. */
  static async copied(orders: TopicOptions = {}): Promise<TestMirror> {
    const mirror = await TestMirror.create(orders);
    await mirror.copy();
    return mirror;
  }

  get from(): TestCluster {
    return this.#from;
  }

  get to(): TestCluster {
    return this.#to;
  }

  get source(): Kafka {
    return this.#options.source;
  }

  get target(): Kafka {
    return this.#options.target;
  }

  get options(): MirrorOptions {
    return this.#options;
  }

  /** Starts the mirror. The promise resolves when it has ended, with its error if it has failed. */
  start(changes: Partial<MirrorOptions> = {}): { readonly ended: Promise<unknown> } {
    const controller = new AbortController();
    const ended = runMirror({ ...this.#options, ...changes }, controller.signal).catch((error: unknown) => error);
    this.#running = { controller, ended };
    return { ended };
  }

  async stop(): Promise<void> {
    this.#running?.controller.abort();
    await this.#running?.ended;
  }

  /** Waits until the running mirror has copied all records and group offsets. */
  async caughtUp(): Promise<void> {
    await eventually(async () => {
      const { lag, problems, groups } = await this.status();
      const waiting = groups.filter(({ state }) => state === 'waiting');
      expect({ lag, problems, waiting }).toEqual({ lag: 0, problems: [], waiting: [] });
    });
  }

  /** Runs the mirror until it has caught up. */
  async copy(): Promise<void> {
    this.start();
    await this.caughtUp();
    await this.stop();
  }

  /** Runs the mirror until the source's new records are in the journal, but lets none of them reach the target. */
  async planWithoutCopying(): Promise<void> {
    using rejected = this.to.intercept({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
    this.start();
    await eventually(() => expect(rejected.requests).not.toEqual([]));
    await this.stop();
  }

  status(changes: Partial<MirrorOptions> = {}) {
    return mirrorStatus({ ...this.#options, ...changes });
  }

  verify(changes: Partial<MirrorOptions> = {}) {
    return verifyMirror({ ...this.#options, ...changes });
  }

  cutOver(changes: Partial<MirrorOptions> = {}) {
    return cutOver({ ...this.#options, ...changes });
  }

  /** Exchanges the source and the target. */
  reverse(): void {
    const oldSource = this.#from;
    this.#from = this.#to;
    this.#to = oldSource;
    this.#options = { ...this.#options, source: this.target, target: this.source };
  }

  /** Advances the clocks of the mirror and its commands, but not those of the brokers. */
  skip(ms: Millis): void {
    this.#skippedMs += ms;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await Promise.all([this.source.close(), this.target.close()]);
    await Promise.all([this.from.close(), this.to.close()]);
  }

  #connect({ bootstrap }: TestCluster): Kafka {
    return new Kafka({
      brokers: bootstrap,
      world: this.#createWorld(),
      logger: silentLogger,
      timeoutMs,
      requestTimeoutMs: timeoutMs,
    });
  }

  /** Shortens the mirror's pauses, which last up to three seconds. Its timeouts are longer, and stay as they are. */
  #createWorld(): World {
    const real = createNodeWorld();
    return {
      ...real,
      clock: {
        monotonic: () => real.clock.monotonic() + this.#skippedMs,
        wall: () => real.clock.wall() + this.#skippedMs,
      },
      timers: {
        after: (delayMs, callback) => real.timers.after(delayMs > 3000 ? delayMs : Math.min(delayMs, 200), callback),
        endOfTurn: (callback) => real.timers.endOfTurn(callback),
      },
    };
  }
}
