/**
 * Tests whether demoted brokers have recovered. A demoted broker leads no partitions, so ordinary traffic no longer
 * shows whether followers can reach it or whether its disks work. No probes are sent while no broker is demoted.
 */
import { DiskError, type Disk, type Millis, type SampleTime } from '@tidelog/base';
import type { LogStore } from '@tidelog/log';
import { handler, type PeerConnections } from '@tidelog/net';
import { ErrorCode, Fetch, ProbeBroker } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';

const paddingBytes = 65_536;

interface Target {
  /** The time of the next probe, or Infinity while one is in flight. */
  probeAt: Millis;
  hasPassed: boolean;
}

/** Probes each demoted broker twice per self.healing.timeout.ms. A probe fails if a request takes half that timeout. */
export class RecoveryProbes {
  readonly #peers: PeerConnections;
  readonly #targets = new Map<number, Target>();

  constructor(peers: PeerConnections) {
    this.#peers = peers;
  }

  /** Starts the probes that are due, and returns the brokers that passed their latest one. */
  check(demoted: readonly number[], { now, timeoutMs }: SampleTime): number[] {
    for (const brokerId of this.#targets.keys()) if (!demoted.includes(brokerId)) this.#targets.delete(brokerId);
    return demoted.filter((brokerId) => {
      const target = this.#targets.get(brokerId) ?? { probeAt: now, hasPassed: false };
      this.#targets.set(brokerId, target);
      if (target.probeAt <= now) void this.#update(brokerId, target, { now, timeoutMs });
      return target.hasPassed;
    });
  }

  async #update(brokerId: number, target: Target, { now, timeoutMs }: SampleTime): Promise<void> {
    target.probeAt = Infinity;
    target.hasPassed = await this.#probe(brokerId, timeoutMs / 2);
    target.probeAt = now + timeoutMs / 2;
  }

  /** Opens a new connection and sends a Fetch request on it, as a follower does, before the probe itself. */
  async #probe(brokerId: number, totalTimeoutMs: Millis): Promise<boolean> {
    const connection = this.#peers.to(brokerId, 'probe');
    try {
      const emptyFetch = { maxWaitMs: 0, minBytes: 0, topics: [], forgottenTopicsData: [] };
      const fetched = await connection.send(Fetch, emptyFetch, { totalTimeoutMs });
      const probed = await connection.send(ProbeBroker, { padding: Buffer.alloc(paddingBytes) }, { totalTimeoutMs });
      return fetched.errorCode === ErrorCode.NONE && probed.errorCode === ErrorCode.NONE;
    } catch {
      // Any failure is a result: the broker stays demoted.
      return false;
    } finally {
      connection.close();
    }
  }
}

/** Syncs a file in each online log directory. Concurrent probes share one run, so that they cannot pile up. */
export class DiskProbe {
  readonly #disk: Disk;
  readonly #store: LogStore;
  #running: Promise<ErrorCode> | undefined;

  constructor(disk: Disk, store: LogStore) {
    this.#disk = disk;
    this.#store = store;
  }

  run(): Promise<ErrorCode> {
    return (this.#running ??= this.#write().finally(() => (this.#running = undefined)));
  }

  async #write(): Promise<ErrorCode> {
    try {
      for (const { path, offline } of this.#store.logDirs.forReplicas) {
        if (offline === undefined) await this.#disk.replaceFileAsync(`${path}/.probe`, Buffer.alloc(paddingBytes));
      }
      return ErrorCode.NONE;
    } catch (cause) {
      if (!(cause instanceof DiskError)) throw cause;
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
  }
}

interface ProbeBrokerDeps {
  readonly authorizer: Authorizer;
  readonly diskProbe: DiskProbe;
}

/** Handles ProbeBroker v0. */
export const probeBroker = handler(ProbeBroker, [0, 0], async (deps: ProbeBrokerDeps, { padding }, context) => {
  if (!deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource)) {
    return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, padding: Buffer.alloc(0) };
  }
  return { errorCode: await deps.diskProbe.run(), padding };
});
