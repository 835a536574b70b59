/**
 * Polls this broker's in-sync followers while its heartbeats fail, to find out whether it has been replaced as their
 * leader (see core/isolation.ts). It sends nothing while the controller responds.
 */
import type { Clock, Millis } from '@tidelog/base';
import type { PeerConnections } from '@tidelog/net';
import { DescribeCluster } from '@tidelog/protocol';
import { isIsolated, type FollowerView } from './core/isolation.ts';

export interface IsolationMonitorDeps {
  readonly clock: Clock;
  readonly peers: PeerConnections;
  readonly nodeId: number;
  /** broker.session.timeout.ms */
  readonly sessionTimeoutMs: Millis;
  /** Returns the IDs of the other ISR members of the partitions that this broker leads. */
  readonly followers: () => Iterable<number>;
  /** Returns true if this broker's event loop has recently been delayed. */
  readonly isBusy: () => boolean;
  /** Called when `isIsolated` may have changed. */
  readonly onChecked: () => void;
}

const pollsPerSession = 8;

export class IsolationMonitor {
  readonly #deps: IsolationMonitorDeps;
  /** The time of the latest successful heartbeat, or Infinity before the first one. */
  #contactAt: Millis = Infinity;
  /** The earliest time of the next poll, or Infinity while one is in flight. */
  #pollAt: Millis = -Infinity;
  #isIsolated = false;
  #hasHeartbeatFailed = false;
  /** The time of each follower's latest Fetch request. */
  readonly #fetchedAt = new Map<number, Millis>();

  constructor(deps: IsolationMonitorDeps) {
    this.#deps = deps;
  }

  get isIsolated(): boolean {
    return this.#isIsolated;
  }

  /** True if the heartbeats have failed for so long that a working controller has fenced this broker. */
  get isHeartbeatOverdue(): boolean {
    const { clock, sessionTimeoutMs } = this.#deps;
    return this.#hasHeartbeatFailed && clock.monotonic() - this.#contactAt >= sessionTimeoutMs;
  }

  /** Like `isHeartbeatOverdue`, but false for an overloaded broker, whose requests time out on any network. */
  get hasSessionExpired(): boolean {
    return this.isHeartbeatOverdue && !this.#deps.isBusy();
  }

  onFollowerFetch(brokerId: number): void {
    this.#fetchedAt.set(brokerId, this.#deps.clock.monotonic());
  }

  onHeartbeat({ hasSucceeded }: { readonly hasSucceeded: boolean }): void {
    const { clock, sessionTimeoutMs, onChecked } = this.#deps;
    const now = clock.monotonic();
    this.#hasHeartbeatFailed = !hasSucceeded;
    if (hasSucceeded) {
      this.#contactAt = now;
      this.#isIsolated = false;
      onChecked();
    } else if (now - this.#contactAt >= sessionTimeoutMs / 2 && now >= this.#pollAt) void this.#poll();
  }

  async #poll(): Promise<void> {
    const { clock, sessionTimeoutMs, followers, onChecked } = this.#deps;
    const contactAt = this.#contactAt;
    this.#pollAt = Infinity;
    const views = await Promise.all(Array.from(followers(), (brokerId) => this.#viewOf(brokerId)));
    const now = clock.monotonic();
    this.#pollAt = now + sessionTimeoutMs / pollsPerSession;
    if (contactAt !== this.#contactAt) return;
    this.#isIsolated = isIsolated(views, { hasSessionExpired: this.hasSessionExpired });
    onChecked();
  }

  async #viewOf(brokerId: number): Promise<FollowerView> {
    const { clock, peers, nodeId, sessionTimeoutMs } = this.#deps;
    const timeoutMs = sessionTimeoutMs / 3;
    const connection = peers.to(brokerId, 'isolation');
    try {
      // A Metadata response can also list fenced brokers.
      const request = { includeClusterAuthorizedOperations: false };
      const { brokers } = await connection.send(DescribeCluster, request, { timeoutMs });
      return brokers.some((broker) => broker.brokerId === nodeId) ? 'listed' : 'omitted';
    } catch (error) {
      if (clock.monotonic() - (this.#fetchedAt.get(brokerId) ?? -Infinity) < timeoutMs) return 'fetching';
      return isClosedPort(error) ? 'closedPort' : 'silent';
    } finally {
      // Only a new connection can show a closed port.
      connection.close();
    }
  }
}

function isClosedPort(error: unknown): boolean {
  return error instanceof Error && (('code' in error && error.code === 'ECONNREFUSED') || isClosedPort(error.cause));
}
