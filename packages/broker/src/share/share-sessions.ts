/**
 * The share sessions of this broker (KIP-932). A session belongs to one member of one group and to the connection that
 * opened it. It holds the partitions that the member fetches from, and orders the member's requests by an epoch.
 */
import { registerLimit, type Metrics, type Uuid } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, nextSessionEpoch, SessionEpoch } from '@tidelog/protocol';
import type { DelayedShareFetch } from './delayed-share-fetch.ts';
import type { SharePartition } from './share-partition.ts';

export interface ShareMember {
  readonly groupId: string;
  readonly memberId: string;
}

export interface TopicIdPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

interface SessionPartition extends TopicIdPartition {
  /** The share-partition whose state has been verified for this session. */
  verified?: SharePartition;
}

export function keyOf({ topicId, partition }: TopicIdPartition): string {
  return `${topicId}:${partition}`;
}

export interface ShareSession extends ShareMember {
  readonly connectionId: number;
  /** The session's partitions, keyed by `keyOf`. */
  readonly partitions: Map<string, SessionPartition>;
  nextEpoch: number;
  /** The number of requests that have tried to acquire records. */
  fetchCount: number;
  /** The fetch that has not completed yet. */
  fetch: Pick<DelayedShareFetch, 'abort'> | undefined;
}

export interface ShareSessionsOptions {
  readonly metrics: Metrics;
  /** group.share.max.share.sessions */
  readonly maxSessions: () => number;
  /** Called when a member's session ends without being replaced. */
  readonly onClosed: (member: ShareMember) => void;
}

export class ShareSessions {
  readonly #options: ShareSessionsOptions;
  readonly #sessions = new Map<string, ShareSession>();
  readonly #byConnection = new Map<number, Set<ShareSession>>();
  #evictions = 0;

  constructor(options: ShareSessionsOptions) {
    this.#options = options;
    const { metrics } = options;
    registerLimit(metrics, {
      kind: 'share_sessions',
      unit: 'entries',
      setting: 'group.share.max.share.sessions',
      max: options.maxSessions,
      measure: () => this.#sessions.size,
    });
    const prefix = 'kafka_server_sharesessioncache';
    metrics.gaugeOf({ name: `${prefix}_sharesessionscount`, help: 'Open share sessions.' }, () => this.#sessions.size);
    metrics.gaugeOf({ name: `${prefix}_sharepartitionscount`, help: 'Partitions in all share sessions.' }, () =>
      [...this.#sessions.values()].reduce((sum, { partitions }) => sum + partitions.size, 0),
    );
    metrics.counterOf(
      { name: `${prefix}_sharesessionevictions_total`, help: 'Share sessions that ended with their connection.' },
      () => this.#evictions,
    );
  }

  isOpen(session: ShareSession): boolean {
    return this.#sessions.get(memberKeyOf(session)) === session;
  }

  /** Opens a session, or replaces the member's session while keeping its locks. Returns undefined at the limit. */
  open(member: ShareMember, context: RequestContext): ShareSession | undefined {
    const previous = this.#sessions.get(memberKeyOf(member));
    if (previous !== undefined) this.#remove(previous);
    if (this.#sessions.size >= this.#options.maxSessions()) return undefined;
    const { groupId, memberId } = member;
    const { connectionId } = context;
    const session = {
      groupId,
      memberId,
      connectionId,
      partitions: new Map(),
      nextEpoch: 1,
      fetchCount: 0,
      fetch: undefined,
    };
    this.#sessions.set(memberKeyOf(member), session);
    const known = this.#byConnection.get(connectionId);
    this.#byConnection.set(connectionId, (known ?? new Set<ShareSession>()).add(session));
    if (known === undefined) context.onDisconnect(() => this.#onDisconnect(connectionId));
    return session;
  }

  /**
   * Returns the session that a request with a nonzero epoch continues, and aborts the session's previous fetch.
   *
   * The requests of a session must take effect in the order of their epochs. If the previous fetch could still acquire
   * a record that this request acknowledges, the member could not determine which delivery it has acknowledged.
   */
  resume(member: ShareMember, epoch: number): ShareSession | ErrorCode {
    const session = this.#sessions.get(memberKeyOf(member));
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch !== SessionEpoch.NONE && epoch !== session.nextEpoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    session.nextEpoch = nextSessionEpoch(session.nextEpoch);
    session.fetch?.abort();
    return session;
  }

  /** Ends the session and releases the member's records. */
  close(session: ShareSession): void {
    if (!this.isOpen(session)) return;
    this.#remove(session);
    this.#options.onClosed(session);
  }

  #remove(session: ShareSession): void {
    this.#sessions.delete(memberKeyOf(session));
    this.#byConnection.get(session.connectionId)?.delete(session);
    session.fetch?.abort();
  }

  #onDisconnect(connectionId: number): void {
    const sessions = this.#byConnection.get(connectionId) ?? new Set();
    this.#byConnection.delete(connectionId);
    this.#evictions += sessions.size;
    for (const session of sessions) this.close(session);
  }
}

/** The length prefix keeps the key unambiguous, because both IDs may contain any character. */
function memberKeyOf({ groupId, memberId }: ShareMember): string {
  return `${groupId.length}:${groupId}${memberId}`;
}
