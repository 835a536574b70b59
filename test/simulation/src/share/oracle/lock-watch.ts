/**
 * Checks that a leader never holds two unexpired locks on one record.
 *
 * A client cannot see when its lock ends, because a lost connection releases the lock too. A successful request proves,
 * however, that the session still existed when the request was sent. A lock was therefore certainly held from its
 * delivery until the last such request, unless it expired or was acknowledged earlier.
 */
import type { Millis } from '@tidelog/base';
import type { Exempt } from '../../oracle/exemptions.ts';
import { Violation } from '../../violation.ts';
import { lockDurationMs } from '../share-settings.ts';
import { entryOf } from './entry-of.ts';
import { leaderEpochOn, type Delivery, type ShareExchange, type ShareObserver } from './share-exchange.ts';

interface Lock {
  readonly memberId: string;
  readonly requestedAt: Millis;
  readonly deliveredBy: Millis;
  /** The other locks on the same record that the same leader granted in the same leader epoch, and this one. */
  readonly siblings: readonly Lock[];
  /** The earliest time at which the lock can expire. */
  expiresAt: Millis;
  heldUntil: Millis;
}

/** The shortest virtual time that a lock can last on a node whose clock runs fast. */
const shortestLockMs: Millis = 0.99 * lockDurationMs;

export class LockWatch implements ShareObserver {
  /** The locks that each session may still hold, by record. */
  readonly #sessions = new Map<string, Map<string, Lock>>();
  /** All locks, by leader, leader epoch and record. */
  readonly #locks = new Map<string, Lock[]>();
  readonly #exempt: Exempt;

  constructor(exempt: Exempt) {
    this.#exempt = exempt;
  }

  onCompleted(exchange: ShareExchange): void {
    const { memberId, node, sessionEpoch, sentAt, isServed } = exchange;
    const session = `${memberId} ${node.id}`;
    if (!isServed || sessionEpoch === 0) this.#sessions.delete(session);
    if (!isServed) return;
    const held = entryOf(this.#sessions, session, () => new Map<string, Lock>());
    for (const [key, lock] of held) {
      lock.heldUntil = Math.min(sentAt, lock.expiresAt);
      check(key, lock);
      if (lock.expiresAt <= sentAt) held.delete(key);
    }
    for (const acknowledgement of exchange.acknowledgements) {
      const lock = held.get(acknowledgement.key);
      const isRenewed = acknowledgement.type === 'renew' && exchange.confirmed.includes(acknowledgement);
      if (lock !== undefined && isRenewed) lock.expiresAt = sentAt + shortestLockMs;
      else held.delete(acknowledgement.key);
    }
    for (const delivery of exchange.deliveries) {
      const lock = this.#grant(exchange, delivery);
      if (lock === undefined) this.#exempt('lock of an unknown leader epoch');
      else held.set(delivery.key, lock);
    }
    if (sessionEpoch < 0) this.#sessions.delete(session);
  }

  /** Returns undefined if the leader epoch of the delivery is unknown, because it changed during the request. */
  #grant(exchange: ShareExchange, { topic, partition, key }: Delivery): Lock | undefined {
    const { memberId, node, incarnation, sentAt: requestedAt, respondedBy: deliveredBy } = exchange;
    const leaderEpoch = exchange.leaderEpochs.get(`${topic}-${partition}`);
    if (node.incarnation !== incarnation || leaderEpochOn(node, topic, partition) !== leaderEpoch) return undefined;
    const siblings = entryOf(this.#locks, `${node.id} ${incarnation} ${leaderEpoch} ${key}`, () => []);
    const expiresAt = requestedAt + shortestLockMs;
    const lock = { memberId, requestedAt, deliveredBy, siblings, expiresAt, heldUntil: -Infinity };
    siblings.push(lock);
    for (const sibling of siblings) check(key, sibling);
    return lock;
  }
}

function check(key: string, lock: Lock): void {
  for (const other of lock.siblings) {
    if (other === lock || other.deliveredBy > lock.heldUntil) continue;
    const isGrantedMeanwhile = other.requestedAt >= lock.deliveredBy;
    const isHeldMeanwhile = other.deliveredBy >= lock.deliveredBy && other.heldUntil >= other.deliveredBy;
    if (!isGrantedMeanwhile && !isHeldMeanwhile) continue;
    const detail =
      `${key} was delivered to ${other.memberId} at ${other.deliveredBy.toFixed(0)} ms, while ${lock.memberId} ` +
      `held its lock from ${lock.deliveredBy.toFixed(0)} to ${lock.heldUntil.toFixed(0)} ms`;
    throw new Violation('two locks on one record', detail);
  }
}
