/**
 * The clients' view of one partition: the records that were sent, acknowledged and consumed. Throws a violation as soon
 * as two observations conflict, for example if a record is duplicated, moved or lost.
 */
import { must } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import type { Exempt } from './exemptions.ts';

export interface Sent {
  readonly producer: string;
  /** The record's position among the records that the producer sent to this partition. */
  readonly index: number;
  readonly idempotent: boolean;
}

export class PartitionHistory {
  readonly name: string;
  readonly topic: string;
  readonly partition: number;
  readonly exempt: Exempt;
  readonly #sent = new Map<string, Sent>();
  /** The acknowledged offset of each record. */
  readonly #acknowledged = new Map<string, number>();
  readonly #seen: (string | undefined)[] = [];
  readonly #offsetOf = new Map<string, number>();
  /** Each producer's record with the highest offset that a client has observed. */
  readonly #lastOf = new Map<string, { readonly index: number; readonly offset: number }>();

  readonly #cluster: SimCluster;

  constructor(cluster: SimCluster, topic: string, partition: number) {
    this.name = `${topic}-${partition}`;
    this.exempt = cluster.exempt;
    this.#cluster = cluster;
    this.topic = topic;
    this.partition = partition;
    cluster.replication.watch(topic, partition);
  }

  get acknowledgedCount(): number {
    return this.#acknowledged.size;
  }

  /** The leader's log end offset, or -1 if there is no leader. */
  get endOffset(): number {
    for (const { node } of this.#cluster.nodes) {
      const replica = node?.broker?.broker.replicas.get(this.topic, this.partition);
      if (replica?.role === 'leader') return replica.logEndOffset;
    }
    return -1;
  }

  /** The offset below which records may have been deleted. */
  get deletedEnd(): number {
    return this.#cluster.deletedRecords.endOf(this.name);
  }

  /** The offset below which a replica may be unable to recognize a retried batch. */
  get producerStateStart(): number {
    return this.#cluster.deletedRecords.producerStateStartOf(this.name);
  }

  /**
   * Returns true if an idempotent producer's record may have been deleted.
   *
   * If no client has seen the record's offset, the check assumes the lowest possible one. That is the first offset
   * after the producer's earlier records that is not known to hold another record.
   */
  mayBeDeleted(value: string): boolean {
    return (this.#offsetOf.get(value) ?? this.#firstPossibleOffset(value)) < this.producerStateStart;
  }

  /**
   * Returns true if the record's predecessor may have been deleted, and a client has observed that the producer's last
   * record in the log is an even earlier one. A leader without producer state appended that record as a duplicate.
   */
  followsRewoundSequence(value: string): boolean {
    const { producer, index } = must(this.#sent.get(value));
    const last = this.#lastOf.get(producer);
    if (last === undefined || last.index >= index - 1) return false;
    return [...this.#offsetOf].some(([other, offset]) => {
      const sent = this.#sent.get(other);
      return sent?.producer === producer && sent.index === index - 1 && offset < this.producerStateStart;
    });
  }

  /**
   * Returns true if the newest metadata on any node shows that `nodeId` is not the partition's leader. That node and
   * its clients may not know this yet.
   */
  isDeposed(nodeId: number, topicId: string): boolean {
    const { views } = this.#cluster;
    views.poll();
    return (views.of({ topicId, partition: this.partition })?.leader ?? nodeId) !== nodeId;
  }

  onSent(value: string, sent: Sent): void {
    this.#sent.set(value, sent);
  }

  onAcknowledged(value: string, offset: number): void {
    this.#acknowledged.set(value, offset);
    this.#cluster.trace(`${this.name}: ${value} acknowledged at ${offset}`);

    if (!this.#isReplicated(offset)) {
      this.#fail(
        'acknowledged before commit',
        `${value} was acknowledged at offset ${offset} before it was fully replicated`,
      );
    }
    const seen = this.#seen[offset];
    if (seen !== undefined && seen !== value) {
      this.#fail(
        'inconsistent offset',
        `${value} was acknowledged at offset ${offset}, where a consumer received ${seen}`,
      );
    }
    this.#recordOffset(value, offset);
  }

  /** Records that a consumer received a record. */
  onSeen(offset: number, value: string): void {
    const before = this.#seen[offset];
    if (before === value) return;
    if (before !== undefined) {
      this.#fail('inconsistent offset', `offset ${offset} was ${before} for one consumer and ${value} for another`);
    }
    if (!this.#sent.has(value))
      this.#fail('phantom record', `offset ${offset} contains ${value}, which no producer sent`);
    if (!this.#isReplicated(offset)) {
      this.#fail('served before commit', `${value} was served at offset ${offset} before it was fully replicated`);
    }
    this.#seen[offset] = value;
    this.#recordOffset(value, offset);
  }

  /** Compares the final content of the log with everything that the clients observed. */
  check(log: ReadonlyMap<number, string>): void {
    for (const [offset, value] of this.#seen.entries()) {
      if (offset < this.deletedEnd && !log.has(offset)) continue;
      if (value !== undefined && log.get(offset) !== value) {
        this.#fail(
          'served before commit',
          `a consumer received ${value} at offset ${offset}, but the log has ${log.get(offset) ?? 'nothing'}`,
        );
      }
    }
    const offsetsByValue = new Map<string, number[]>();
    for (const [offset, value] of log) {
      if (!this.#sent.has(value))
        this.#fail('phantom record', `offset ${offset} contains ${value}, which no producer sent`);
      const at = offsetsByValue.get(value);
      if (at === undefined) offsetsByValue.set(value, [offset]);
      else at.push(offset);
    }
    this.#checkAcknowledged(offsetsByValue);
    this.#checkOrder(offsetsByValue);
  }

  #checkAcknowledged(offsetsByValue: ReadonlyMap<string, readonly number[]>): void {
    for (const [value, offset] of this.#acknowledged) {
      const at = offsetsByValue.get(value);
      // A non-idempotent producer may have written the record twice, so a duplicate of a deleted record can remain.
      const mayRemain = this.#sent.get(value)?.idempotent === false;
      if (offset < this.deletedEnd && (at === undefined || (mayRemain && !at.includes(offset)))) {
        this.exempt('deleted record');
        continue;
      }
      if (at === undefined)
        this.#fail('acknowledged record lost', `${value} was acknowledged at offset ${offset}, but is not in the log`);
      if (!at.includes(offset)) {
        this.#fail('acknowledged record moved', `${value} was acknowledged at ${offset} and is at ${at.join(', ')}`);
      }
    }
  }

  #checkOrder(offsetsByValue: ReadonlyMap<string, readonly number[]>): void {
    const last = new Map<string, { index: number; offset: number }>();
    const ordered = [...offsetsByValue].toSorted(([, a], [, b]) => (a[0] ?? 0) - (b[0] ?? 0));
    for (const [value, offsets] of ordered) {
      const sent = this.#sent.get(value);
      if (sent === undefined || !sent.idempotent) continue;
      const original = this.#offsetOf.get(value) ?? Infinity;
      // The leader remembers a batch once it has stored it again.
      const mayRepeat = offsets.length <= 2 && this.#cluster.deletedRecords.hasLostProducerState(this.name, original);
      if (offsets.length > 1 && !mayRepeat) this.#fail('duplicate', `${value} is at ${offsets.join(' and ')}`);
      // Retention has deleted the original, and only its duplicate remains.
      if (mayRepeat && original < this.deletedEnd && !offsets.includes(original)) continue;
      const before = last.get(sent.producer);
      const offset = offsets[0] ?? -1;
      if (before !== undefined && before.index >= sent.index) {
        this.#fail('reordered', `${value} (index ${sent.index}) at offset ${offset} follows index ${before.index}`);
      }
      last.set(sent.producer, { index: sent.index, offset });
    }
  }

  #firstPossibleOffset(value: string): number {
    const { producer, index } = must(this.#sent.get(value));
    let offset = index;
    for (const [other, at] of this.#offsetOf) {
      const sent = this.#sent.get(other);
      if (sent?.producer === producer && sent.index < index) offset = Math.max(offset, at + index - sent.index);
    }
    const taken = new Set(this.#offsetOf.values());
    while (taken.has(offset)) offset++;
    return offset;
  }

  #isReplicated(offset: number): boolean {
    return this.#cluster.replication.isReplicated(this.topic, this.partition, offset);
  }

  #recordOffset(value: string, offset: number): void {
    const sent = this.#sent.get(value);
    if (sent !== undefined && offset > (this.#lastOf.get(sent.producer)?.offset ?? -1)) {
      this.#lastOf.set(sent.producer, { index: sent.index, offset });
    }
    const known = this.#offsetOf.get(value);
    if (known === undefined) this.#offsetOf.set(value, offset);
    if (known === undefined || known === offset || sent?.idempotent !== true) return;
    // Allow the duplicate if the original was deleted. As in Kafka, a replica that was created after the deletion
    // cannot detect the duplicate.
    if (Math.min(known, offset) < this.producerStateStart) return this.exempt('retry of a deleted batch');
    this.#fail('duplicate', `${value} is at ${known} and at ${offset}`);
  }

  #fail(invariant: string, message: string): never {
    throw new Violation(invariant, `${this.name}: ${message}`);
  }
}
