/**
 * Performs the core's effects on the `quorum-state` file, the log, the snapshots, peers and listeners. The result of an
 * asynchronous effect is fed back to the core as an input.
 */
import { errorMessage, unreachable, type Logger, type World } from '@tidelog/base';
import type { OffsetAndEpoch } from './core/epoch-cache.ts';
import type { QuorumState, RaftEffect, RaftInput } from './core/events.ts';
import type { LogBatch } from './core/log-batch.ts';
import type { OutboundResponse, SentRequest } from './core/messages.ts';
import type { PeerAddress } from './core/voters/replica-key.ts';
import type { Delivery } from './delivery.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import type { Send } from './history-check.ts';
import type { SnapshotManager } from './snapshot-manager.ts';
import type { CommittedOffsetFile } from './storage/committed-offset-file.ts';
import type { MetadataLog } from './storage/metadata-log.ts';
import type { SnapshotStore } from './storage/snapshot-store.ts';

export interface EffectPerformerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly log: MetadataLog;
  readonly snapshots: SnapshotStore;
  readonly snapshotManager: SnapshotManager;
  readonly delivery: Delivery;
  readonly monitor: DiskMonitor;
  readonly committedOffsetFile: CommittedOffsetFile;
  readonly send: Send;
  readonly step: (input: RaftInput) => void;
  readonly persist: (state: QuorumState) => Promise<void>;
  readonly respond: (token: number, response: OutboundResponse) => void;
  readonly finish: () => void;
  readonly onConflict: (detail: string) => void;
}

export class EffectPerformer {
  readonly #options: EffectPerformerOptions;

  constructor(options: EffectPerformerOptions) {
    this.#options = options;
  }

  /** Performs one effect. Returns a promise if the next effect must wait for it. Such an effect is repeatable. */
  perform(effect: RaftEffect): Promise<void> | undefined {
    const { log, snapshots, delivery, logger, persist, respond, finish } = this.#options;
    switch (effect.kind) {
      case 'persistQuorumState':
        return this.#persist(effect.state);
      case 'saveLeaderHint':
        persist(effect.state).catch((error: unknown) => {
          logger.debug({ error: errorMessage(error) }, 'failed to save the leader in quorum-state');
        });
        return undefined;
      case 'append':
        this.#append(effect.batch);
        return undefined;
      case 'truncate':
        delivery.forgetFrom(effect.endOffset);
        return log.truncate(effect.endOffset);
      case 'restartLog':
        return this.#restartLog(effect.id);
      case 'send':
        this.#send(effect.correlation, effect.to, effect.request);
        return undefined;
      case 'respond':
        respond(effect.token, effect.response);
        return undefined;
      case 'commit':
        this.#commit(effect.highWatermark);
        return undefined;
      case 'announceLeader':
        delivery.onLeader(effect);
        return undefined;
      case 'openSnapshotPart':
        return this.#openPart(effect.id);
      case 'writeSnapshotPart':
        return snapshots.writePart(effect.id, effect.position, effect.bytes);
      case 'installSnapshot':
        return this.#install(effect.id, effect.size);
      case 'discardSnapshotPart':
        return snapshots.discardPart(effect.id);
      case 'log':
        logger[effect.level](effect.fields, effect.message);
        return undefined;
      case 'finishShutdown':
        finish();
        return undefined;
      case 'stopOnConflict':
        this.#options.onConflict(effect.detail);
        return undefined;
      case 'fail':
        throw new Error(effect.detail);
      default:
        return unreachable(effect);
    }
  }

  async #persist(state: QuorumState): Promise<void> {
    const { world, persist, step } = this.#options;
    const startedAt = world.clock.monotonic();
    await persist(state);
    step({ kind: 'quorumStatePersisted', tookMs: world.clock.monotonic() - startedAt });
  }

  #append(batch: LogBatch): void {
    const { log, delivery, snapshotManager, monitor } = this.#options;
    const appended = log.append(batch);
    if (appended === undefined) return;
    monitor.onAppend();
    snapshotManager.onAppended(appended.sizeInBytes);
    const { payload, baseOffset, lastOffset, epoch } = batch;
    if (payload.kind !== 'values') return;
    const records = payload.values.map((value, i) => ({ offset: baseOffset + i, value }));
    delivery.remember({ baseOffset, lastOffset, epoch, appendTimestamp: appended.timestamp, records });
  }

  async #restartLog(id: OffsetAndEpoch): Promise<void> {
    const { log, delivery, snapshotManager } = this.#options;
    delivery.forgetFrom(0);
    await log.restartAt(id);
    await snapshotManager.onRestarted(id);
  }

  #commit(highWatermark: number): void {
    const { log, delivery, snapshotManager, committedOffsetFile } = this.#options;
    log.commit(highWatermark);
    committedOffsetFile.write(highWatermark);
    delivery.pump();
    snapshotManager.onCommitted();
  }

  #send(correlation: number, to: PeerAddress, request: SentRequest): void {
    const { send, step, logger } = this.#options;
    send(to, request, () => step({ kind: 'responseProgressed', correlation })).then(
      (response) => step({ kind: 'responseReceived', correlation, response }),
      (error: unknown) => {
        const detail = errorMessage(error);
        logger.debug({ ...to, request: request.kind, detail }, 'request to a quorum peer failed');
        step({ kind: 'requestFailed', correlation, detail });
      },
    );
  }

  async #openPart(id: OffsetAndEpoch): Promise<void> {
    const { snapshots, step } = this.#options;
    step({ kind: 'snapshotPartOpened', id, position: await snapshots.openPart(id) });
  }

  /** Later effects must wait, because a new transfer could change the file between its verification and its rename. */
  #install(id: OffsetAndEpoch, size: number): Promise<void> {
    const { snapshots, step } = this.#options;
    return snapshots.install(id, size).then(
      ({ voters, kraftVersion }) => step({ kind: 'snapshotInstalled', id, voters, kraftVersion }),
      (error: unknown) => {
        step({ kind: 'snapshotRejected', id, detail: errorMessage(error) });
      },
    );
  }
}
