/**
 * Delays the requests to a starting broker until its metadata is fit for clients.
 *
 *    listening ─▶ registered: serves authentication and `doctor` ─▶ unfenced: serves everything
 *
 * Before its registration, the broker would report existing topics as unknown. Before its first unfencing, the metadata
 * describes the cluster as it was before the restart, and may list only dead brokers. Kafka waits for both too.
 */
import type { Millis, Timer, Timers, Uuid } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { RejectedRequestError, type BoundHandler } from '@tidelog/net';
import { DescribeCluster, DescribeNode, type Api } from '@tidelog/protocol';
import type { FirstImage } from '@tidelog/security';

/** How long each stage delays requests. It covers an election, so that a normal start disconnects no client. */
const stageWaitMs: Millis = 5000;

/** The APIs with which `doctor` explains why a broker stays fenced. */
const diagnosticApis: ReadonlySet<Api> = new Set([DescribeCluster, DescribeNode]);

export class StartupGate {
  readonly name = 'startup-gate';
  readonly #timers: Timers;
  readonly #self: { readonly nodeId: number; readonly incarnationId: Uuid };
  readonly #registration = new Stage('Check that it can reach an active controller');
  readonly #unfencing = new Stage('It has registered, but is still fenced. Run "tidelog doctor"');

  constructor(timers: Timers, self: { readonly nodeId: number; readonly incarnationId: Uuid }) {
    this.#timers = timers;
    this.#self = self;
    this.#registration.begin(timers);
  }

  /** The first image that has this process's registration, and therefore everything committed before it. */
  get registration(): FirstImage {
    return this.#registration;
  }

  /** The first image in which this process is unfenced. */
  get unfencing(): FirstImage {
    return this.#unfencing;
  }

  onMetadata({ cluster }: MetadataImage): void {
    const broker = cluster.broker(this.#self.nodeId);
    if (broker?.incarnationId !== this.#self.incarnationId) return;
    if (!this.#registration.isLoaded) {
      this.#registration.complete();
      this.#unfencing.begin(this.#timers);
    }
    if (!broker.fenced) this.#unfencing.complete();
  }

  /** Returns a handler that waits for the stage that its API needs. */
  guard(bound: BoundHandler): BoundHandler {
    const stage = diagnosticApis.has(bound.api) ? this.registration : this.unfencing;
    return {
      ...bound,
      handle: (request, context) => {
        if (stage.isLoaded) return bound.handle(request, context);
        return this.#reach(stage).then(() => bound.handle(request, context));
      },
    };
  }

  close(): void {
    this.#registration.close();
    this.#unfencing.close();
  }

  async #reach(stage: FirstImage): Promise<void> {
    if (!this.#registration.isLoaded) await this.#registration.promise;
    await stage.promise;
  }
}

/** One step of the start. While it is overdue, the broker disconnects its clients, so that they try another broker. */
class Stage implements FirstImage {
  readonly #advice: string;
  readonly #result = Promise.withResolvers<void>();
  #timer: Timer | undefined;
  #isLoaded = false;
  #isClosed = false;

  constructor(advice: string) {
    this.#advice = advice;
    // The stage can time out while no request waits for it.
    this.promise.catch(() => undefined);
  }

  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  get promise(): Promise<void> {
    return this.#result.promise;
  }

  begin(timers: Timers): void {
    if (this.#isClosed) return;
    const message = `this broker has not joined the cluster yet. ${this.#advice}`;
    this.#timer = timers.after(stageWaitMs, () => this.#result.reject(new RejectedRequestError('notJoined', message)));
  }

  complete(): void {
    this.#isLoaded = true;
    this.#result.resolve();
    this.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }
}
