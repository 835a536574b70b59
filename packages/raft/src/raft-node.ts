/**
 * A member of the metadata quorum, either a voter or an observer. It performs the I/O for the RaftCore state machine:
 * it connects RaftCore to the log, the `quorum-state` file, snapshots and the transport, and delivers committed batches
 * to listeners.
 *
 * While the node cannot write its state, it is *suspended*: it sends nothing and rejects requests, so the other voters
 * treat it as crashed. The process keeps running and reports the cause in `state().diskFault`.
 */
import { dirname } from 'node:path';
import { assert, noMetrics, toError, TransferSize, type Chunks, type DiskError } from '@tidelog/base';
import { batchHeaderLength, ErrorCode } from '@tidelog/protocol';
import type { OffsetAndEpoch } from './core/epoch-cache.ts';
import type { QuorumState } from './core/events.ts';
import type { OutboundResponse, ServedRequest } from './core/messages.ts';
import { RaftCore } from './core/raft-core.ts';
import { staticVoter, VoterSet } from './core/voters/voter-set.ts';
import { Delivery } from './delivery.ts';
import { DiskMonitor, type DiskFault } from './disk-monitor.ts';
import { EffectLoop } from './effect-loop.ts';
import { EffectPerformer } from './effect-performer.ts';
import {
  createHandlers,
  type CancelableRead,
  type RaftHandlers,
  type ResponseTo,
  type SnapshotBytes,
} from './handlers.ts';
import { withHistoryCheck, type Send } from './history-check.ts';
import { BatchTooLargeError, NotLeaderError, RaftUnavailableError } from './not-leader-error.ts';
import type { RaftListener } from './raft-listener.ts';
import { RaftMetrics } from './raft-metrics.ts';
import type { RaftNodeOptions, RaftNodeState } from './raft-options.ts';
import { sendRequest } from './rpc/send-request.ts';
import { SnapshotManager } from './snapshot-manager.ts';
import { CommittedOffsetFile } from './storage/committed-offset-file.ts';
import { ConflictMarker, LogConflictError } from './storage/conflict-marker.ts';
import { corruptMetadataError } from './storage/corrupt-metadata.ts';
import { loadLog } from './storage/load-log.ts';
import { MetadataLog } from './storage/metadata-log.ts';
import { QuorumStateFile } from './storage/quorum-state-file.ts';
import { SnapshotError } from './storage/snapshot-file.ts';
import { SnapshotStore } from './storage/snapshot-store.ts';
import type { Destination } from './transport.ts';

/** Bootstrap servers have negative node IDs, as in Kafka. -1 means no node. */
const firstBootstrapNodeId = -2;

interface Running {
  readonly core: RaftCore;
  readonly loop: EffectLoop;
  readonly log: MetadataLog;
  readonly snapshotManager: SnapshotManager;
}

interface Waiting {
  readonly listenerName: string;
  readonly resolve: (response: OutboundResponse) => void;
  readonly reject: (error: Error) => void;
}

const suspended = 'the Raft node is suspended because it cannot write to its metadata disk';
/** An upper bound for a record's lengths, attributes, deltas and header count. */
const recordOverheadBytes = 24;
const diskChecksPerFetchTimeout = 4;

const joining =
  'this controller has no voter set and will join the existing quorum at controller.quorum.bootstrap.servers. ' +
  'To create a new quorum instead, stop its first controller, move its log directories aside and run: tidelog ' +
  'storage format --standalone -t $(tidelog storage random-uuid) -c server.properties';

export class RaftNode {
  readonly handlers: RaftHandlers;
  readonly #options: RaftNodeOptions;
  readonly #snapshots: SnapshotStore;
  readonly #stateFile: QuorumStateFile;
  readonly #committedOffsetFile: CommittedOffsetFile;
  readonly #monitor: DiskMonitor;
  readonly #delivery: Delivery;
  readonly #waiting = new Map<number, Waiting>();
  #metrics: RaftMetrics | undefined;
  readonly #started = Promise.withResolvers<void>();
  readonly #stopped = Promise.withResolvers<void>();
  #running: Running | undefined;
  /** The error that made the log unusable. The node stays suspended until it restarts. */
  #logFailure: Error | undefined;
  #isShuttingDown = false;
  #isStopped = false;
  #nextToken = 1;

  constructor(options: RaftNodeOptions) {
    this.#options = options;
    const { world, metadataDir, nodeId, config, isHealingEnabled } = options;
    this.#snapshots = new SnapshotStore(world, metadataDir);
    this.#stateFile = new QuorumStateFile(world.disk, metadataDir, nodeId);
    this.#committedOffsetFile = new CommittedOffsetFile(world.disk, metadataDir);
    this.#monitor = new DiskMonitor({
      clock: world.clock,
      timers: world.timers,
      intervalMs: config.fetchTimeoutMs / diskChecksPerFetchTimeout,
      offsets: () => this.#requireRunning().core.log,
      onStalled: (stalledMs) => {
        const { loop } = this.#requireRunning();
        if (isHealingEnabled() && !loop.isBlocked) loop.step({ kind: 'diskStalled', stalledMs });
      },
    });
    this.#delivery = new Delivery({
      world,
      log: { read: (range) => this.#monitor.watch(this.#requireRunning().log.read(range)) },
      snapshots: { reader: (id) => this.#monitor.watch(this.#snapshots.reader(id)) },
      position: () => this.#requireRunning().core.log.position,
      latestSnapshot: () => this.#requireRunning().core.log.latestSnapshot,
      onError: (error) => (options.log.offline ? this.#onLogFailed(options.log.offline) : this.#fail(error)),
    });
    this.handlers = createHandlers({
      clusterId: options.clusterId,
      wallNow: () => options.world.clock.wall(),
      serve: (request, listenerName) => this.#serve(request, listenerName),
      readRecords: (range, epoch) => this.#readRecords(range, epoch),
      readSnapshot: (range) => this.#readSnapshot(range),
    });
  }

  /** The kraft.version level in the log, or 0 before `start`. */
  get kraftVersion(): number {
    return this.#running?.core.log.kraftVersion ?? 0;
  }

  /** The offset after the last committed record, or -1 if unknown. */
  get highWatermark(): number {
    return this.#running?.core.log.highWatermark ?? -1;
  }

  /**
   * Returns a high watermark that the leader has had since the monotonic `time`, or undefined if this node knows none.
   * It covers every record that was committed at that time, unless the leader has been replaced without noticing it.
   */
  highWatermarkSince(time: number): number | undefined {
    return this.#isSuspended ? undefined : this.#running?.core.highWatermarkSince(time);
  }

  /**
   * Loads the `quorum-state` file, the log and the snapshots. A sole voter becomes the leader without any timeout.
   * @throws {LogConflictError} If the node stopped earlier because its log conflicts with the leader's.
   */
  async start(): Promise<void> {
    assert(this.#running === undefined, 'the Raft node is already started');
    const { world, metadataDir, log, config, logger } = this.#options;
    new ConflictMarker(world.disk, metadataDir).check();
    const explain = (error: unknown): never => {
      throw this.#withRemedy(error);
    };
    const { core, bytesSinceSnapshot } = await this.#load().catch(explain);
    const onConflict = (detail: string): void => void this.#stopOnConflict(detail);
    const send = await withHistoryCheck({
      log,
      onConflict,
      committedOffset: core.log.committedOffset,
      send: this.#sender(),
    }).catch(explain);
    const step: EffectLoop['step'] = (input) => loop.step(input);
    const onError = (error: unknown): void => this.#fail(error);
    const onProgress = (): void => {
      this.#metrics?.onProgress(core.log.highWatermark, core.role.role === 'leader');
      this.#delivery.pump();
    };
    const onLost = (endOffset: number): void => this.#delivery.forgetFrom(endOffset);
    const onOffline = (error: Error): void => this.#onLogFailed(error);
    const metadataLog = new MetadataLog({ world, log, step, onProgress, onLost, onOffline });
    const snapshots = this.#snapshots;
    const delivery = this.#delivery;
    const snapshotManager = new SnapshotManager({
      world,
      logger,
      log,
      core,
      snapshots,
      delivery,
      config,
      step,
      onError,
      bytesSinceSnapshot,
    });
    const performer = new EffectPerformer({
      world,
      logger,
      log: metadataLog,
      snapshots,
      snapshotManager,
      delivery,
      step,
      send,
      onConflict,
      monitor: this.#monitor,
      committedOffsetFile: this.#committedOffsetFile,
      persist: (state) => this.#persist(state),
      respond: (token, response) => this.#respond(token, response),
      finish: () => this.#finish(),
    });
    const perform: EffectPerformer['perform'] = (effect) => this.#monitor.watch(performer.perform(effect));
    const loop = new EffectLoop({ world, core, perform, onError, onDiskError: (error) => this.#onDiskError(error) });
    this.#running = { core, loop, log: metadataLog, snapshotManager };
    const { metrics = noMetrics } = this.#options;
    this.#metrics = new RaftMetrics(metrics, world.clock, () => this.state());
    if (this.#options.canBeVoter && core.log.voters.size === 0) logger.info({}, joining);
    loop.step({ kind: 'started' });
    this.#started.resolve();
    this.#delivery.pump();
  }

  /** Stops the node gracefully. A leader first resigns and sends EndQuorumEpoch to the voters. */
  async shutdown(): Promise<void> {
    if (this.#running === undefined || this.#isStopped) return;
    const { loop, snapshotManager } = this.#running;
    this.#isShuttingDown = true;
    loop.step({ kind: 'shutdownRequested' });
    if (this.#isSuspended) this.#finish();
    await this.#stopped.promise;
    const writers = [loop, snapshotManager, this.#committedOffsetFile, this.#stateFile];
    await Promise.all(writers.map((writer) => writer.settled()));
  }

  /** Returns the voters that are not replicating the log. Only the leader knows them. */
  laggingVoters(): RaftCore['laggingVoters'] {
    return this.#requireRunning().core.laggingVoters;
  }

  state(): RaftNodeState {
    const { core } = this.#requireRunning();
    const { role, log, isVoter } = core;
    const { nodeId } = this.#options;
    return {
      role: role.role,
      isVoter,
      isFreshVoter: core.isFreshVoter,
      leaderId: core.leaderId,
      isLeaderConfirmed:
        !this.#isSuspended && (role.role === 'leader' || (role.role === 'follower' && role.hasFetched)),
      leaderEpoch: role.epoch,
      durableEpoch: this.#stateFile.durableEpoch,
      diskFault: this.#diskFault(),
      highWatermark: log.highWatermark,
      logStartOffset: log.startOffset,
      logEndOffset: log.endOffset,
      kraftVersion: log.kraftVersion,
      votedId: 'voted' in role ? (role.voted?.id ?? -1) : nodeId,
      voters: log.voters.voters.map(({ id, directoryId, endpoints }) => ({ id, directoryId, endpoints })),
    };
  }

  leaderEndpoint(): Destination | undefined {
    return this.#running?.core.leaderAddress;
  }

  /** Returns a view of the core for invariant checks, or undefined before `start`. */
  inspect(): Pick<RaftCore, 'role' | 'log' | 'leaderId'> | undefined {
    return this.#running?.core;
  }

  /**
   * Appends the values as one atomic batch and returns its offsets.
   * @throws {NotLeaderError} If this node is not the leader of `epoch`.
   * @throws {BatchTooLargeError} If the batch exceeds `internal.metadata.max.batch.size.in.bytes`.
   */
  append(values: readonly Buffer[], { epoch }: { readonly epoch: number }): { baseOffset: number; lastOffset: number } {
    assert(values.length > 0, 'cannot append an empty batch');
    const { core, loop } = this.#requireRunning();
    const maxSize = this.#options.config.maxBatchSizeInBytes;
    const size = values.reduce((sum, value) => sum + value.length + recordOverheadBytes, batchHeaderLength);
    if (size > maxSize)
      throw new BatchTooLargeError(
        `a batch of ${values.length} metadata records (${size} bytes) exceeds the limit of ${maxSize} bytes`,
      );
    const batch = loop.propose({ values, epoch });
    if (batch !== undefined) {
      this.#metrics?.onAppended(batch);
      return { baseOffset: batch.baseOffset, lastOffset: batch.lastOffset };
    }
    const { leaderId, role } = core;
    const detail = `node ${this.#options.nodeId} is not the leader of epoch ${epoch} (current epoch: ${role.epoch})`;
    throw new NotLeaderError({ leaderId, leaderEpoch: role.epoch, detail });
  }

  /** Resigns leadership. Does nothing unless this node is the leader of `epoch`. */
  resign({ epoch, reason }: { readonly epoch: number; readonly reason: string }): void {
    this.#requireRunning().loop.step({ kind: 'resigned', epoch, reason });
  }

  /** Returns the reason why this node cannot upgrade kraft.version in that epoch, or undefined if it can (KIP-853). */
  rejectKraftVersion(proposal: { readonly epoch: number; readonly version: number }): string | undefined {
    return this.#requireRunning().core.rejectKraftVersion(proposal);
  }

  /** Upgrades kraft.version as the leader of `epoch`. Does nothing if `rejectKraftVersion` would return a reason. */
  upgradeKraftVersion({ epoch, version }: { readonly epoch: number; readonly version: number }): void {
    this.#requireRunning().loop.step({ kind: 'kraftVersionProposed', epoch, version });
  }

  /**
   * Registers a listener, starting from the latest snapshot or the start of the log. Returns an unsubscribe function.
   */
  subscribe(listener: RaftListener): () => void {
    const end = this.#delivery.subscribe(listener);
    if (this.#running !== undefined) this.#delivery.pump();
    return end;
  }

  /**
   * Writes a snapshot of the state before `id.offset`, which must be committed. Resolves to true once it is durable, or
   * to false if it is not newer than the latest snapshot or another one is being written.
   */
  createSnapshot(id: OffsetAndEpoch, records: Iterable<Buffer>): Promise<boolean> {
    return this.#requireRunning().snapshotManager.create({ offset: id.offset, epoch: id.epoch }, records);
  }

  async #load(): Promise<{ core: RaftCore; bytesSinceSnapshot: number }> {
    const { world, log, config, listenerName, nodeId, directoryId, listeners, canBeVoter } = this.#options;
    await log.filesSettled();
    const { initial, bytesSinceSnapshot } = await loadLog({
      log,
      snapshots: this.#snapshots,
      configuredVoters: votersOf(this.#options),
      committedOffset: this.#committedOffsetFile.read(),
    });
    // A killed process can leave records that exist only in the page cache. Sync them now, because the core treats the
    // whole initial log as durable and acknowledges it to the leader.
    await log.flush();
    // Flushing an empty log syncs nothing, but its directory must be durable, with any vote or snapshot that it holds.
    for (const path of [log.path, dirname(log.path)]) await world.disk.syncDirectory(path);
    const core = new RaftCore({
      local: { id: nodeId, directoryId },
      listenerName,
      endpoints: listeners,
      canBeVoter,
      bootstrapServers: bootstrapServersOf(this.#options),
      quorumState: this.#stateFile.read(),
      log: initial,
      config,
      seed: world.random.below(0x1_0000_0000),
    });
    return { core, bytesSinceSnapshot };
  }

  #serve<K extends ServedRequest['kind']>(
    request: Extract<ServedRequest, { kind: K }>,
    listenerName: string,
  ): Promise<ResponseTo<K>> {
    // Wait until the node has started. Peers send requests as soon as the port is open, which can be seconds before the
    // log is loaded.
    if (this.#running === undefined) return this.#started.promise.then(() => this.#serve(request, listenerName));
    const { core, loop } = this.#running;
    if (this.#isStopped) return Promise.reject(new RaftUnavailableError('the Raft node has shut down'));
    const token = this.#nextToken++;
    if (this.#isSuspended) {
      // Track the leader in memory, so that a broker in this process can still send heartbeats to it.
      const served: ServedRequest = request;
      if (served.kind === 'beginQuorumEpoch' && served.leaderId !== core.leaderId) {
        loop.step({ kind: 'requestReceived', token, request });
      }
      return Promise.reject(new RaftUnavailableError(suspended));
    }
    return new Promise<ResponseTo<K>>((resolve, reject) => {
      // The cast is safe because the core's response always has the same kind as the request.
      this.#waiting.set(token, { listenerName, resolve: (response) => resolve(response as ResponseTo<K>), reject });
      loop.step({ kind: 'requestReceived', token, request });
    });
  }

  #respond(token: number, response: OutboundResponse): void {
    const waiting = this.#waiting.get(token);
    this.#waiting.delete(token);
    waiting?.resolve({ ...response, leader: this.#requireRunning().core.leaderAddressOn(waiting.listenerName) });
  }

  async #readRecords(range: CancelableRead, epoch: number): Promise<Chunks | undefined> {
    const { core, log } = this.#requireRunning();
    const leads = (): boolean => core.role.role === 'leader' && core.role.epoch === epoch;
    if (!leads()) return undefined;
    const outcome = await log.read(range);
    // Check leadership again: during the read, a new leader may have caused the log to be truncated and rewritten.
    return outcome.kind === 'data' && leads() ? outcome.records : undefined;
  }

  /**
   * Limits fetches to what the link delivers in time, because the leader resigns unless it keeps receiving them. A
   * batch cannot be divided, so while a large one is arriving, the node repeats its Fetch without requesting any bytes.
   */
  #sender(): Send {
    const { world, config, clusterId, transport } = this.#options;
    const size = new TransferSize(config.fetchTimeoutMs / 2);
    return async (to, request, reportProgress) => {
      const options = { transport, clusterId, timeoutMs: config.requestTimeoutMs };
      if (!('maxBytes' in request)) return await sendRequest(options, to, request);
      const sentAt = world.clock.monotonic();
      let repeatedAt = sentAt;
      const onProgress = (): void => {
        reportProgress();
        if (request.kind !== 'fetch' || world.clock.monotonic() - repeatedAt < config.fetchTimeoutMs / 2) return;
        repeatedAt = world.clock.monotonic();
        // Only the original request decides whether the leader has failed.
        sendRequest(options, to, { ...request, maxBytes: 0, maxWaitMs: 0 }).catch(() => undefined);
      };
      const maxBytes = Math.min(request.maxBytes, size.bytes);
      const response = await sendRequest({ ...options, onProgress }, to, { ...request, maxBytes });
      let bytes = response.kind === 'fetchSnapshot' ? response.bytes.length : 0;
      if (response.kind === 'fetch')
        for (const { payload } of response.batches) if (payload.kind === 'encoded') bytes += payload.bytes.byteLength;
      size.record(bytes, world.clock.monotonic() - sentAt);
      return response;
    };
  }

  async #readSnapshot(range: { id: OffsetAndEpoch; position: number; maxBytes: number }): Promise<SnapshotBytes> {
    const nothing = { size: 0, bytes: Buffer.alloc(0) };
    try {
      const read = await this.#snapshots.readBytes(range.id, range.position, range.maxBytes);
      const error = read.bytes.length === 0 ? ErrorCode.POSITION_OUT_OF_RANGE : ErrorCode.NONE;
      return { ...read, error };
    } catch (error) {
      this.#options.logger.warn(
        { offset: range.id.offset, error: String(error) },
        'failed to read a metadata snapshot',
      );
      return { ...nothing, error: ErrorCode.SNAPSHOT_NOT_FOUND };
    }
  }

  #persist(state: QuorumState): Promise<void> {
    const { kraftVersion, voters } = this.#requireRunning().core.log;
    return this.#stateFile.write(state, { kraftVersion, voterIds: voters.voters.map(({ id }) => id) });
  }

  get #isSuspended(): boolean {
    const { loop } = this.#requireRunning();
    const isHung = loop.isBlocked && this.#monitor.stalledMs >= this.#options.config.fetchTimeoutMs;
    return isHung || loop.diskError !== undefined || this.#logFailure !== undefined;
  }

  /** True if the node outlives a broken disk. A sole voter does not, because only its restart can help. */
  get #survivesDiskFailure(): boolean {
    const { core } = this.#requireRunning();
    return this.#options.isHealingEnabled() && !(core.isVoter && core.log.voters.size === 1);
  }

  #diskFault(): DiskFault | undefined {
    const { loop, log } = this.#requireRunning();
    const { metadataDir } = this.#options;
    if (this.#logFailure !== undefined) {
      const remedy = `make the files in ${metadataDir} readable and writable, and restart the node`;
      return { kind: 'failed', detail: this.#logFailure.message, remedy };
    }
    if (loop.diskError !== undefined) return faultOf(loop.diskError, metadataDir);
    if (log.appendFailure !== undefined) {
      return { kind: 'full', detail: log.appendFailure, remedy: `free disk space in ${metadataDir}` };
    }
    const { stalledMs } = this.#monitor;
    return stalledMs > 0 ? { kind: 'stalled', stalledMs } : undefined;
  }

  #onDiskError(error: DiskError): void {
    if (error.isResourceExhausted || this.#survivesDiskFailure) this.#onSuspended();
    else this.#fail(error);
  }

  #onLogFailed(error: Error): void {
    if (this.#logFailure !== undefined || this.#isStopped) return;
    if (!this.#survivesDiskFailure) return this.#fail(error);
    const { core, loop } = this.#requireRunning();
    this.#logFailure = error;
    this.resign({ epoch: core.role.epoch, reason: error.message });
    loop.suspend();
    this.#monitor.stop();
    this.#onSuspended();
  }

  #onSuspended(): void {
    const fault = this.#diskFault();
    if (fault !== undefined && fault.kind !== 'stalled') {
      const message = `cannot write Raft state; this node is suspended from the quorum until you ${fault.remedy}`;
      this.#options.logger.error({ error: fault.detail }, message);
    }
    if (this.#isShuttingDown) this.#finish();
    else this.#rejectWaiting(suspended);
  }

  async #stopOnConflict(detail: string): Promise<void> {
    const { world, metadataDir, canBeVoter, logger } = this.#options;
    if (this.#isStopped) return;
    this.#finish();
    try {
      if (canBeVoter) await new ConflictMarker(world.disk, metadataDir).write(detail);
    } catch (error) {
      logger.error({ error: String(error) }, 'failed to record the metadata log conflict');
    }
    this.#reportFatal(new LogConflictError(metadataDir, detail));
  }

  #requireRunning(): Running {
    if (this.#running === undefined) throw new Error('the Raft node has not been started');
    return this.#running;
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return;
    this.#finish();
    this.#reportFatal(this.#withRemedy(error));
  }

  #withRemedy(error: unknown): Error {
    const { log, metadataDir } = this.#options;
    const corruption = error instanceof SnapshotError ? error : log.corruption;
    return corruption === undefined ? toError(error) : corruptMetadataError(metadataDir, corruption.message);
  }

  #reportFatal(error: Error): void {
    const { logger, onFatal } = this.#options;
    logger.error({ error: error.message, stack: error.stack }, 'stopping the Raft node after a fatal error');
    onFatal(error);
  }

  #finish(): void {
    this.#isStopped = true;
    this.#running?.loop.stop();
    this.#monitor.stop();
    this.#delivery.stop();
    this.#rejectWaiting('the Raft node has shut down');
    this.#stopped.resolve();
  }

  #rejectWaiting(reason: string): void {
    for (const { reject } of this.#waiting.values()) reject(new RaftUnavailableError(reason));
    this.#waiting.clear();
  }
}

function faultOf({ code, message: detail }: DiskError, metadataDir: string): DiskFault {
  if (code === 'ENOSPC') return { kind: 'full', detail, remedy: `free disk space in ${metadataDir}, or inodes` };
  const remedy = code === 'EMFILE' ? 'raise the open file limit (ulimit -n)' : `make ${metadataDir} writable`;
  return { kind: 'failed', detail, remedy };
}

function bootstrapServersOf({ voters, listeners }: RaftNodeOptions): Destination[] {
  if (voters.kind === 'static') return [];
  const isOwn = (host: string, port: number): boolean =>
    listeners.some((own) => own.host === host && own.port === port);
  return voters.servers
    .filter(({ host, port }) => !isOwn(host, port))
    .map(({ host, port }, i) => ({ nodeId: firstBootstrapNodeId - i, host, port }));
}

function votersOf({ voters, listenerName }: RaftNodeOptions): VoterSet {
  return new VoterSet(voters.kind === 'static' ? voters.voters.map((voter) => staticVoter(voter, listenerName)) : []);
}

export function createRaftNode(options: RaftNodeOptions): RaftNode {
  return new RaftNode(options);
}
