/**
 * The KRaft controller of one node, like Kafka's `QuorumController`. It changes the cluster metadata while the node is
 * the Raft leader, and replays committed records otherwise.
 *
 *               elected Raft leader, all earlier records replayed
 *    standby ────────────────────────────────────────────────────────▶ active
 *       ▲        replays committed records                               │ appends records, responds after the commit
 *       └────────────────────────────────────────────────────────────────┘
 *         leadership lost or append rejected: uncommitted changes are discarded, pending requests get NOT_CONTROLLER
 *
 * The decision logic is in core/. This class encodes and appends records, waits for commits and runs the timers.
 */
import type { Settings } from '@tidelog/config';
import {
  Driver,
  firstStepOf,
  logEvent,
  must,
  noMetrics,
  RateLimitedLog,
  runSteps,
  Scheduler,
  toError,
  type Logger,
  type Metrics,
  type Millis,
  type Steps,
  type World,
} from '@tidelog/base';
import {
  decodeRecord,
  encodeRecord,
  snapshotValues,
  type AnyMetadataRecord,
  type MetadataImage,
  type MetadataRecord,
} from '@tidelog/metadata';
import { Dispatcher, type BoundHandler, type RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import {
  BatchTooLargeError,
  NotLeaderError,
  type CommittedBatch,
  type LeaderChange,
  type RaftNode,
  type RaftNodeState,
  type SnapshotReader,
} from '@tidelog/raft';
import { tokenSecretOf, type Authorizer, type ClientQuotas } from '@tidelog/security';
import type { Reject } from './api/controller-deps.ts';
import { envelopeHandler } from './api/envelope.ts';
import { controllerHandlers } from './api/handlers.ts';
import { BrokerProbes } from './broker-probes.ts';
import { countElections, monitorLimits, publishMetrics, type ControllerCounters } from './controller-metrics.ts';
import { Balancer } from './core/balancer/balancer.ts';
import { isOwnBrokerUnhealed } from './core/broker-faults.ts';
import { BrokerSessions } from './core/broker-sessions.ts';
import { ControllerState } from './core/controller-state.ts';
import { changesPerBatch, type Decision, type DecisionContext, type SteppedDecision } from './core/decision.ts';
import { decideBootstrap } from './core/decisions/bootstrap.ts';
import { decideFenceStaleBroker, isControllerIsolated } from './core/decisions/nodes/fence-stale-brokers.ts';
import { mapEach } from './core/lists.ts';
import { MetadataBudget } from './core/metadata-limits.ts';
import { decidePeriodic } from './core/periodic-decisions.ts';
import { PeriodicCore, type PeriodicInput, type PeriodicWork } from './core/periodic-work.ts';
import { awaitsBrokers, brokerStartupMs } from './core/topics/default-replication.ts';
import { withSchemaIdFloor } from './core/topics/schema-registry-rules.ts';
import { WriteQueue } from './write-queue.ts';

interface ControllerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics?: Metrics;
  readonly raft: RaftNode;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly settings: Settings;
  /** True if this node's file system ignores case. */
  readonly ignoresCase?: boolean;
  /** Additional records to write when a new cluster is bootstrapped. */
  readonly bootstrapRecords?: readonly MetadataRecord[];
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  /** Called if committed metadata cannot be decoded or replayed. The process should then exit. */
  readonly onFatal: (error: Error) => void;
}

/** The maximum number of records per batch for a `divisible` decision. Other decisions are always one batch. */
const recordsPerBatch = 10_000;
/** Partitions are offline during a fencing, so it waits for a commit only after a batch that took this long. */
const slowBatchMs: Millis = 50;
/** The number of committed records to replay before yielding to the event loop. */
const recordsPerStep = 256;
/**
 * For this many session timeouts after it has resigned because it suspected its node, a controller stays active.
 * Brokers that no controller can reach are therefore fenced after at most one resignation of each controller.
 */
const sessionsBetweenResignations = 10;
const startupCheckMs: Millis = 100;

export class Controller {
  readonly #options: ControllerOptions;
  readonly #state = new ControllerState();
  readonly #sessions: BrokerSessions;
  readonly #probes: BrokerProbes;
  readonly #commits = new CommitQueue();
  readonly #writes: WriteQueue;
  readonly #counters: ControllerCounters;
  readonly #onLimit: ReturnType<typeof monitorLimits>;
  readonly #periodic: Driver<PeriodicInput, PeriodicWork>;
  #unsubscribe: (() => void) | undefined;
  /** The Raft epoch in which this node is the active controller, or undefined on a standby. */
  #activeEpoch: number | undefined;
  /** Undefined on a standby. */
  #balancer: Balancer | undefined;
  #lastAppended = -1;
  #resignedAt = -Infinity;
  readonly #awaitingActivation: (() => void)[] = [];

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.#sessions = new BrokerSessions(options.settings);
    this.#probes = new BrokerProbes({
      world: options.world,
      nodeId: options.nodeId,
      isDisconnected: (brokerId) => this.#sessions.isDisconnected(brokerId),
      onProbed: (brokerId, brokerEpoch, isAlive) => {
        const now = options.world.clock.monotonic();
        if (isAlive) this.#sessions.connectionAccepted(brokerId, brokerEpoch, now);
        else this.#sessions.connectionRefused(brokerId, brokerEpoch, now);
        this.#periodic.submit({ kind: 'sessionsChanged' });
      },
    });
    this.#writes = new WriteQueue(options.world);
    this.#periodic = new Driver({
      world: options.world,
      core: new PeriodicCore(options.settings, this.#sessions),
      tick: { kind: 'ticked' },
      perform: (work) => this.#guarded(() => work.forEach((item) => this.#perform(item))),
    });
    this.#counters = publishMetrics(options.metrics ?? noMetrics, {
      state: this.#state,
      isActive: () => this.isActive,
      balancerReport: () => this.#balancer?.report,
    });
    this.#onLimit = monitorLimits({ ...options, state: this.#state });
  }

  /** True if this node is the active controller. */
  get isActive(): boolean {
    return this.#activeEpoch !== undefined;
  }

  /** The Raft epoch in which this node is the active controller, or undefined on a standby. */
  get activeEpoch(): number | undefined {
    return this.#activeEpoch;
  }

  /** The metadata image built from the committed records that this controller has replayed. */
  get image(): MetadataImage {
    return this.#state.committed;
  }

  /** Subscribes to the Raft log. Call it once, either before or after `raft.start()`. */
  start(): void {
    this.#unsubscribe = this.#options.raft.subscribe({
      onCommitted: (batch) => this.#onCommitted(batch),
      onSnapshot: (snapshot) => this.#guarded(() => this.#onSnapshot(snapshot)),
      onLeaderChange: (change) => this.#guarded(() => this.#onLeaderChange(change)),
      onSnapshotDue: () => this.#writeSnapshot(),
    });
  }

  /** Unsubscribes from the Raft log and stops the timers. Pending requests fail with NOT_CONTROLLER. */
  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#becomeStandby();
    for (const resolve of this.#awaitingActivation.splice(0)) resolve();
    this.#periodic.stop();
    this.#probes.stop();
  }

  /**
   * Returns the controller listener's handlers, except those for the Raft APIs. The caller passes the Raft handlers as
   * `others`, so that forwarded requests such as DescribeQuorum and AddRaftVoter can be dispatched to them.
   * `maxRequestElements` is socket.request.max.elements, which also applies to the request inside an envelope.
   */
  handlers(others: readonly BoundHandler[] = [], maxRequestElements?: () => number): readonly BoundHandler[] {
    const { world, logger, metrics = noMetrics, nodeId, clusterId, raft, authorizer, quotas, settings } = this.#options;
    const log = new RateLimitedLog(world, logger);
    const own = controllerHandlers({
      controller: this,
      balancer: () => must(this.#balancer),
      scheduler: Scheduler.of(world),
      authorizer,
      quotas,
      tokenSecret: tokenSecretOf(settings.current['delegation.token.secret.key']),
      nodeId,
      clusterId,
      logger,
      log,
      onTokenLimit: (principal, reason) => {
        this.#counters.rejectedTokens.add();
        log.write('warn', 'tokenLimit', { principal }, `rejected a delegation token: ${reason}`);
      },
      quorum: () => this.#quorum(),
      kraftVersion: {
        reject: (version) => raft.rejectKraftVersion({ epoch: this.#activeEpoch ?? -1, version }),
        raise: (version) => raft.upgradeKraftVersion({ epoch: this.#activeEpoch ?? -1, version }),
      },
    });
    const handlers = [...own, ...others];
    const dispatcher = new Dispatcher({
      world,
      logger,
      metrics,
      handlers,
      listenerKind: 'controller',
      maxRequestElements,
    });
    return [...own, envelopeHandler({ controller: this, authorizer, dispatcher, log, clock: world.clock })];
  }

  /**
   * Runs `decide`, appends the records that it returns as one atomic batch, and resolves with its response once they
   * are committed. Even a response without records waits for all earlier records to commit, because it may be based on
   * them. An `unfinished` decision is repeated after its commit, so it proceeds no faster than the voters replicate.
   */
  write<Response>(
    decide: (context: DecisionContext) => Decision<Response>,
    reject: Reject<Response>,
  ): Response | Promise<Response> {
    return this.#afterActivation(() =>
      this.#writes.run(() => {
        if (!this.isActive) return this.#notController(reject);
        const decision = decide(this.#context());
        if (decision.unfinished !== true) return runSteps(this.#commit(decision, reject));
        // A retry of the request can arrive while a batch is uncommitted, and must not add another.
        if (!this.#writes.isBusy) {
          void runSteps(this.#commit(decision, reject));
          this.#pauseUntilCommitted();
        }
        return this.#writes.runWhenIdle(() => this.write(decide, reject));
      }),
    );
  }

  /**
   * Like `write`, but yields to the event loop while it decides and encodes. Other writes wait in the meantime. The
   * write is dropped if `request` closes before it starts.
   */
  writeInSteps<Response>(
    decide: (context: DecisionContext) => SteppedDecision<Response>,
    reject: Reject<Response>,
    request: Pick<RequestContext, 'onClose'>,
  ): Response | Promise<Response> {
    const steps = this.#whileActive(this.#decideAndCommit(decide, reject), reject);
    return this.#afterActivation(() => this.#writes.runSteps(steps, (cancel) => request.onClose(cancel)));
  }

  /**
   * If this node is the Raft leader but not yet active, returns a promise that resolves when it becomes active or loses
   * leadership. Handlers wait for it so that a broker whose request arrives just after an election, as at cluster
   * startup, does not get NOT_CONTROLLER and have to retry.
   */
  activation(): Promise<void> | undefined {
    const isPending = !this.isActive && this.#unsubscribe !== undefined && this.#quorum()?.role === 'leader';
    if (!isPending) return undefined;
    return new Promise((resolve) => this.#awaitingActivation.push(resolve));
  }

  /** Called when a broker's heartbeat connection closes. Shortens its session to the reconnect grace period. */
  connectionLost(brokerId: number, connectionId: number): void {
    if (!this.isActive) return;
    this.#sessions.connectionLost(brokerId, connectionId, this.#options.world.clock.monotonic());
    this.#probe(brokerId);
    this.#periodic.submit({ kind: 'sessionsChanged' });
  }

  /** Checks whether a disconnected broker is alive. The one in this process is, however slowly it reconnects. */
  #probe(brokerId: number): void {
    const { nodeId, world } = this.#options;
    if (brokerId !== nodeId) return void this.#probes.probe(brokerId);
    const epoch = this.#state.image.cluster.broker(brokerId)?.epoch ?? -1;
    this.#sessions.connectionAccepted(brokerId, epoch, world.clock.monotonic());
  }

  #afterActivation<Response>(write: () => Response | Promise<Response>): Response | Promise<Response> {
    return this.activation()?.then(write) ?? write();
  }

  /** Runs the steps until this node loses the leadership that it had at the first step. */
  *#whileActive<Response>(
    steps: Steps<Response | Promise<Response>>,
    reject: Reject<Response>,
  ): Steps<Response | Promise<Response>> {
    const epoch = this.#activeEpoch;
    while (this.isActive && this.#activeEpoch === epoch) {
      const step = steps.next();
      if (step.done === true) return step.value;
      yield;
    }
    return this.#notController(reject);
  }

  *#decideAndCommit<Response>(
    decide: (context: DecisionContext) => SteppedDecision<Response>,
    reject: Reject<Response>,
  ): Steps<Response | Promise<Response>> {
    return yield* this.#commit(yield* decide(this.#context()), reject);
  }

  *#commit<Response>(
    { records, response, divisible = false, triggers = [] }: Decision<Response>,
    reject: Reject<Response>,
  ): Steps<Response | Promise<Response>> {
    if (!(yield* this.#append(records, { divisible }))) {
      return this.isActive
        ? reject(
            ErrorCode.POLICY_VIOLATION,
            'The request generates more metadata records than fit in one batch. Split it into smaller requests.',
          )
        : this.#notController(reject);
    }
    // Make the periodic tasks recheck their deadlines. This must not move into `#append`, because the periodic tasks
    // also call `#append` and would then retrigger themselves without yielding to the event loop.
    if (records.length > 0) this.#periodic.submit({ kind: 'sessionsChanged' });
    for (const work of triggers) this.#periodic.submit({ kind: 'triggered', work });
    if (!this.#state.hasUncommitted) return response;
    return this.#commits.wait(this.#lastAppended, response, () => this.#notController(reject));
  }

  /** Returns the state of the Raft quorum, or undefined if no leader is known or the node has not started. */
  #quorum(): RaftNodeState | undefined {
    const { raft } = this.#options;
    return raft.leaderEndpoint() === undefined ? undefined : raft.state();
  }

  #notController<Response>(reject: Reject<Response>): Response {
    const leaderId = this.#quorum()?.leaderId ?? -1;
    const detail = leaderId < 0 ? 'No controller is currently active.' : `The active controller is node ${leaderId}.`;
    return reject(ErrorCode.NOT_CONTROLLER, detail);
  }

  brokerStartup(): Promise<void> | undefined {
    const { world } = this.#options;
    const deadline = world.clock.monotonic() + 2 * brokerStartupMs;
    const check = (): Promise<void> | undefined => {
      const context = this.#context();
      if (this.activeEpoch === undefined || context.now >= deadline || !awaitsBrokers(context)) return undefined;
      return new Promise((resolve) => world.timers.after(startupCheckMs, () => resolve(check())));
    };
    return check();
  }

  #context(): DecisionContext {
    const { world, clusterId, settings, raft, ignoresCase } = this.#options;
    const { image, index, collisions, usage } = this.#state;
    return {
      clusterId,
      settings,
      image,
      index,
      collisions,
      ignoresCase,
      budget: new MetadataBudget({ settings, usage, index, onRejected: this.#onLimit }),
      sessions: this.#sessions,
      voterIds: raft.state().voters.map(({ id }) => id),
      now: world.clock.monotonic(),
      wallNow: world.clock.wall(),
      nextOffset: Math.max(this.#lastAppended + 1, raft.state().logEndOffset),
      random: world.random,
    };
  }

  /**
   * Appends the records. Returns false if leadership was lost or the batch is too large. In the second case, `isActive`
   * stays true.
   */
  *#append(records: readonly MetadataRecord[], { divisible }: { readonly divisible: boolean }): Steps<boolean> {
    const size = divisible ? recordsPerBatch : records.length;
    for (let at = 0; at < records.length; at += size) {
      if (!(yield* this.#appendBatch(records.length <= size ? records : records.slice(at, at + size)))) return false;
    }
    return true;
  }

  *#appendBatch(decided: readonly MetadataRecord[]): Steps<boolean> {
    const epoch = this.#activeEpoch;
    if (epoch === undefined) return false;
    const { image } = this.#state;
    const records = withSchemaIdFloor(image, decided, this.#options.world.clock.wall());
    const prepared = yield* this.#state.prepare(records);
    const values = yield* mapEach(records, encodeRecord);
    try {
      const { lastOffset } = this.#options.raft.append(values, { epoch });
      this.#state.appended(prepared, { offset: lastOffset, epoch });
      this.#lastAppended = lastOffset;
    } catch (error) {
      const { logger } = this.#options;
      if (error instanceof BatchTooLargeError) {
        logger.warn({ err: error, records: records.length }, 'metadata records exceed the maximum batch size');
        return false;
      }
      if (!(error instanceof NotLeaderError)) throw error;
      logger.info({ epoch }, 'metadata append rejected: this node is no longer the Raft leader');
      this.#becomeStandby();
      return false;
    }
    countElections(records, this.#counters);
    return true;
  }

  #onCommitted(batch: CommittedBatch): Steps | undefined {
    const { lastOffset, epoch } = batch;
    if (this.#activeEpoch === epoch) {
      this.#guarded(() => {
        this.#state.commitTo({ offset: lastOffset, epoch });
        this.#commits.committed(lastOffset);
        this.#probes.onCluster(this.image.cluster);
      });
      return undefined;
    }
    // A later leader committed this batch, so this node's uncommitted records are not in the log. Discard them by
    // becoming a standby.
    if (this.isActive) this.#becomeStandby();
    return firstStepOf(this.#replay(batch));
  }

  /**
   * Decodes and applies a committed batch, yielding regularly so that the event loop is not blocked. This node cannot
   * become active until the whole batch is applied.
   */
  *#replay({ lastOffset, epoch, records }: CommittedBatch): Steps {
    try {
      const steps = this.#state.prepare(decoded(records.map(({ value }) => value)));
      let step = steps.next();
      for (let count = 1; step.done !== true; count++, step = steps.next()) if (count % recordsPerStep === 0) yield;
      this.#state.replay(step.value, { offset: lastOffset, epoch });
      this.#probes.onCluster(this.image.cluster);
    } catch (error) {
      this.#options.onFatal(toError(error));
    }
  }

  #onSnapshot(snapshot: SnapshotReader): void {
    this.#becomeStandby();
    this.#state.reset(decoded(snapshot.records()), { offset: snapshot.offset - 1, epoch: snapshot.epoch });
    this.#probes.onCluster(this.image.cluster);
  }

  #onLeaderChange({ isLeader, epoch, leaderId }: LeaderChange): void {
    if (leaderId >= 0) this.#counters.newActiveControllers.add();
    if (this.isActive && (!isLeader || epoch !== this.#activeEpoch)) this.#becomeStandby();
    if (isLeader && !this.isActive) this.#becomeActive(epoch);
    for (const resolve of this.#awaitingActivation.splice(0)) resolve();
  }

  #becomeActive(epoch: number): void {
    const { world, settings, bootstrapRecords } = this.#options;
    const now = world.clock.monotonic();
    this.#activeEpoch = epoch;
    this.#balancer = new Balancer(now);
    const { image } = this.#state;
    this.#sessions.clear({ beginAt: image.offset });
    for (const { id, epoch: brokerEpoch, fenced } of image.cluster.brokers.values()) {
      if (fenced) continue;
      this.#sessions.expect({ brokerId: id, brokerEpoch }, now);
      this.#probe(id);
    }
    runSteps(this.#append(decideBootstrap({ image, settings }, { records: bootstrapRecords }), { divisible: false }));
    this.#periodic.submit({ kind: 'activated' });
  }

  #becomeStandby(): void {
    if (!this.isActive) return;
    this.#options.logger.info({ epoch: this.#activeEpoch }, 'resigned as the active controller');
    this.#activeEpoch = undefined;
    this.#balancer = undefined;
    this.#lastAppended = -1;
    this.#sessions.clear();
    this.#state.revert();
    this.#commits.rejectAll();
    this.#periodic.submit({ kind: 'deactivated' });
  }

  #perform(work: PeriodicWork, dueAt = this.#options.world.clock.monotonic()): void {
    if (!this.isActive) return;
    if (this.#writes.isBusy) return this.#defer(work, dueAt);
    if (work === 'fenceStaleBrokers') return this.#fenceStaleBrokers(dueAt);
    const context = this.#context();
    const decision = work === 'moveReplicas' ? must(this.#balancer).decide(context) : decidePeriodic(work, context);
    const { records, unfinished, notice, events = [] } = decision;
    runSteps(this.#append(records, { divisible: true }));
    if (records.length >= changesPerBatch) this.#pauseUntilCommitted();
    if (notice !== undefined && work === 'removeExpiredTokens') this.#options.logger.warn({}, notice);
    else if (notice !== undefined) logEvent(this.#options.logger, { event: 'self-healing', message: notice });
    for (const event of events) logEvent(this.#options.logger, event);
    if (unfinished === true) this.#periodic.submit({ kind: 'unfinished', work });
    else if (work === 'healBrokers')
      this.#resignIf(isOwnBrokerUnhealed, 'its own node, host or rack keeps delaying another broker');
  }

  /**
   * Makes the next batch wait for this one's commit. Replication takes several event loop iterations, and with a
   * batch in each of them, a slow controller would miss the voters' fetch timeout.
   */
  #pauseUntilCommitted(): void {
    if (!this.#state.hasUncommitted) return;
    void this.#writes.pauseUntil(this.#commits.wait(this.#lastAppended, undefined, () => undefined));
  }

  #defer(work: PeriodicWork, dueAt: Millis): void {
    this.#writes.defer(work, () => {
      this.#guarded(() => this.#perform(work, dueAt));
      this.#periodic.submit({ kind: 'sessionsChanged' });
    });
  }

  /** Resigns and returns true if this controller suspects its own node, and has not resigned recently. */
  #resignIf(isSuspect: (context: DecisionContext, nodeId: number) => boolean, reason: string): boolean {
    const { raft, settings, nodeId } = this.#options;
    const epoch = this.#activeEpoch;
    if (epoch === undefined || !settings.current['self.healing.enable']) return false;
    const context = this.#context();
    const pauseMs = sessionsBetweenResignations * settings.current['broker.session.timeout.ms'];
    if (context.now - this.#resignedAt < pauseMs || raft.state().voters.length < 2) return false;
    if (!isSuspect(context, nodeId)) return false;
    this.#resignedAt = context.now;
    raft.resign({ epoch, reason });
    this.#becomeStandby();
    return true;
  }

  /**
   * Fences the brokers whose session had expired at `now`, when the task was due. The process may have stalled since
   * then, and only the next tick extends the other sessions.
   */
  #fenceStaleBrokers(now: Millis): void {
    const { clock } = this.#options.world;
    const startedAt = clock.monotonic();
    const isIsolated = (context: DecisionContext, nodeId: number) => isControllerIsolated({ ...context, now }, nodeId);
    const suspicion = 'it receives no heartbeats from several brokers, so its own network may be faulty';
    while (this.isActive && !this.#resignIf(isIsolated, suspicion)) {
      const stale = decideFenceStaleBroker({ ...this.#context(), now });
      if (stale === undefined) return;
      const { brokerId, reason, records, unfinished } = stale;
      runSteps(this.#append(records, { divisible: true }));
      if (unfinished) {
        if (clock.monotonic() - startedAt >= slowBatchMs) this.#pauseUntilCommitted();
        // Continue after waiting heartbeats, but before the next client write.
        this.#defer('fenceStaleBrokers', now);
        // A heartbeat can cancel the rest. The broker is then never unfenced, which would have elected it again.
        return this.#defer('electMissingLeaders', now);
      }
      this.#counters.timedOutBrokerHeartbeats.add();
      const message = `fenced broker ${brokerId} because ${reason}`;
      logEvent(this.#options.logger, { event: 'self-healing', message, nodeId: brokerId });
    }
  }

  #writeSnapshot(): void {
    const { raft, logger } = this.#options;
    const { offset, epoch } = this.#state.committed;
    raft
      .createSnapshot({ offset: offset + 1, epoch }, snapshotValues(this.#state.committed))
      .catch((error: unknown) => {
        logger.error({ err: error, offset }, 'failed to write a metadata snapshot');
      });
  }

  /** Runs `work` and treats any exception as fatal, because the state may no longer match the metadata log. */
  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#options.onFatal(toError(error));
    }
  }
}

function* decoded(values: Iterable<Buffer>): Generator<AnyMetadataRecord> {
  for (const value of values) yield decodeRecord(value);
}

/**
 * Holds responses until the records that they depend on are committed, and releases them in offset order. If leadership
 * is lost, all held responses fail, because their records may never be committed.
 */
interface Waiting {
  readonly offset: number;
  readonly release: () => void;
  readonly reject: () => void;
}

class CommitQueue {
  #waiting: Waiting[] = [];

  /** Resolves with `response` once `offset` is committed, or with `reject()` if leadership is lost first. */
  wait<Response>(offset: number, response: Response, reject: () => Response): Promise<Response> {
    return new Promise((resolve) => {
      this.#waiting.push({ offset, release: () => resolve(response), reject: () => resolve(reject()) });
    });
  }

  committed(offset: number): void {
    let count = 0;
    for (const { offset: wanted, release } of this.#waiting) {
      if (wanted > offset) break;
      release();
      count++;
    }
    if (count > 0) this.#waiting = this.#waiting.slice(count);
  }

  rejectAll(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { reject } of waiting) reject();
  }
}
