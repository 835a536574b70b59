/**
 * All that a producer has accepted and not delivered, and the decision what to send next: of each partition at most one
 * batch per request, to each broker so many requests at a time, and what waits longest first. It bounds the memory.
 *
 * A batch leaves when it is full or has lingered, when somebody flushes, or when the memory runs out.
 */
import type { Millis } from '@tidelog/core';
import type { Codec } from '@tidelog/protocol';
import { Batch, maxSizeOf, type Identity, type Receipt, type RecordParts } from './batch.ts';
import type { PartitionQueue } from './partition-queue.ts';

export interface AccumulatorSettings {
  readonly codec: Codec;
  /** A batch is closed before it grows beyond this; a single record may. */
  readonly batchBytes: number;
  readonly lingerMs: Millis;
  readonly maxRequestBytes: number;
  readonly maxInFlight: number;
  readonly maxBufferedBytes: number;
  readonly deliveryTimeoutMs: Millis;
}

export interface Sendable {
  readonly queue: PartitionQueue;
  readonly batch: Batch;
}

export interface PlannedRequest {
  readonly nodeId: number;
  readonly parts: readonly Sendable[];
}

export interface Plan {
  readonly requests: readonly PlannedRequest[];
  /** To be compressed first; `pack` them and plan again. */
  readonly toPack: readonly Batch[];
  /** Given up: their time is over. */
  readonly expired: readonly Batch[];
  /** Topics with partitions whose leader is not known, or has just failed: there may be another one. */
  readonly toLookUp: ReadonlySet<string>;
  /** When to plan again, if nothing happens before. */
  readonly wakeAt: Millis;
}

export interface PlanContext {
  readonly now: Millis;
  /** The node that leads; undefined when nobody knows. */
  readonly leaderOf: (queue: PartitionQueue) => number | undefined;
  /** Undefined for a producer that is not idempotent. */
  readonly identity: Identity | undefined;
}

interface Draft {
  readonly parts: Sendable[];
  bytes: number;
}

export class Accumulator {
  readonly #settings: AccumulatorSettings;
  /** Queues with something in them, the one that was served last at the end. */
  readonly #active = new Set<PartitionQueue>();
  readonly #inFlight = new Map<number, number>();
  /** Of the records that are accepted from now on. */
  codec: Codec;
  #bufferedBytes = 0;
  /** How many wait for everything to leave. */
  flushing = 0;
  /** Of records that are accepted and wait on their way into a batch. */
  waitingBytes = 0;

  constructor(settings: AccumulatorSettings) {
    this.#settings = settings;
    this.codec = settings.codec;
  }

  /** Whether nothing more should be accepted. */
  get isFull(): boolean {
    return this.#bufferedBytes + this.waitingBytes >= this.#settings.maxBufferedBytes;
  }

  /** Whether what was accepted has to wait before it comes into a batch. */
  get isCrowded(): boolean {
    return this.#bufferedBytes >= this.#settings.maxBufferedBytes;
  }

  /** Whether it is worth waking those who wait for memory: for a few bytes they would make small batches. */
  get isRoomy(): boolean {
    return this.#bufferedBytes <= this.#settings.maxBufferedBytes / 2;
  }

  get isEmpty(): boolean {
    return this.#active.size === 0;
  }

  /** Calls back once, when everything that is here now is settled; at once when there is nothing. */
  whenSettled(callback: () => void): void {
    const batches = [...this.#active].flatMap((queue) => queue.batches);
    let left = batches.length;
    const onSettled = (): void => void (--left === 0 && callback());
    for (const batch of batches) batch.onSettled(onSettled);
    if (left === 0) callback();
  }

  /** The time is asked for when a batch begins, and not for each record. */
  append(queue: PartitionQueue, record: RecordParts, now: () => Millis, receipt?: Receipt, codec = this.codec): void {
    const { batchBytes } = this.#settings;
    let batch = queue.open;
    const before = batch?.byteLength ?? 0;
    if (batch?.codec === codec && batch.append(record, batchBytes, receipt)) {
      this.#bufferedBytes += batch.byteLength - before;
      return;
    }
    const expectedBytes = Math.max(before, queue.expectedBytes, 61 + maxSizeOf(record));
    batch = new Batch(now(), codec, Math.min(batchBytes, expectedBytes));
    batch.append(record, batchBytes, receipt);
    queue.add(batch);
    this.#active.add(queue);
    this.#bufferedBytes += batch.byteLength;
  }

  /** What to do now. The batches in the requests count as in flight from here on. */
  plan(context: PlanContext): Plan {
    const { now, leaderOf } = context;
    const drafts = new Map<number, Draft>();
    const toPack: Batch[] = [];
    const expired: Batch[] = [];
    const toLookUp = new Set<string>();
    let wakeAt = Infinity;
    for (const queue of this.#active) {
      for (const batch of queue.expire((one) => this.#deadlineOf(one) <= now)) expired.push(batch);
      const { head } = queue;
      if (head === undefined) continue;
      wakeAt = Math.min(wakeAt, this.#deadlineOf(head));
      const readyAt = this.#readyAt(queue, head);
      if (readyAt > now) {
        wakeAt = Math.min(wakeAt, readyAt);
        continue;
      }
      const nodeId = leaderOf(queue);
      const isHeldBack = queue.isHeldBack(nodeId, now);
      if (isHeldBack) wakeAt = Math.min(wakeAt, queue.notBefore);
      if (nodeId === undefined || isHeldBack) toLookUp.add(queue.topic);
      // While it cannot leave it takes more records.
      else if (queue.maySend(nodeId, now) && this.#hasRoom(drafts, nodeId, head) && this.#isPacked(head, toPack)) {
        this.#draft(drafts, nodeId, { queue, batch: head });
      }
    }
    for (const batch of expired) this.#release(batch);
    const requests = [...drafts].map(([nodeId, { parts }]) => this.#send(nodeId, parts, context.identity));
    this.#forgetEmpty();
    return { requests, toPack, expired, toLookUp, wakeAt };
  }

  /** A request has ended, whatever became of it. */
  ended(nodeId: number): void {
    const left = (this.#inFlight.get(nodeId) ?? 1) - 1;
    if (left > 0) this.#inFlight.set(nodeId, left);
    else this.#inFlight.delete(nodeId);
  }

  /** The batch is out of the queue for good. */
  settled({ queue, batch }: Sendable, outcome: { readonly delivered: boolean }): void {
    queue.settled(batch, outcome);
    this.#release(batch);
    if (queue.isEmpty) this.#active.delete(queue);
  }

  split({ queue, batch }: Sendable, parts: readonly Batch[]): void {
    queue.split(batch, parts);
    this.#release(batch);
    for (const part of parts) this.#bufferedBytes += part.byteLength;
  }

  /** Takes out everything that is not in flight. */
  clear(): Batch[] {
    const batches = [...this.#active].flatMap((queue) => queue.clear());
    for (const batch of batches) this.#release(batch);
    this.#forgetEmpty();
    return batches;
  }

  #deadlineOf(batch: Batch): Millis {
    return batch.createdAt + this.#settings.deliveryTimeoutMs;
  }

  #readyAt(queue: PartitionQueue, head: Batch): Millis {
    const isDue = !head.isOpen || head.attempts > 0 || this.flushing > 0 || this.isCrowded;
    return isDue ? -Infinity : head.createdAt + this.#settings.lingerMs;
  }

  #isPacked(head: Batch, toPack: Batch[]): boolean {
    if (head.isPacked) return true;
    if (head.isPacking) return false;
    head.close();
    if (head.codec === 'none') {
      head.pack();
      return true;
    }
    head.packing();
    toPack.push(head);
    return false;
  }

  #hasRoom(drafts: ReadonlyMap<number, Draft>, nodeId: number, { wireLength }: Batch): boolean {
    const { maxInFlight, maxRequestBytes } = this.#settings;
    const draft = drafts.get(nodeId);
    if (draft !== undefined) return draft.bytes + wireLength <= maxRequestBytes;
    return (this.#inFlight.get(nodeId) ?? 0) < maxInFlight;
  }

  #draft(drafts: Map<number, Draft>, nodeId: number, part: Sendable): void {
    const draft = drafts.get(nodeId) ?? { parts: [], bytes: 0 };
    drafts.set(nodeId, draft);
    draft.parts.push(part);
    draft.bytes += part.batch.wireLength;
  }

  #send(nodeId: number, parts: readonly Sendable[], identity: Identity | undefined): PlannedRequest {
    this.#inFlight.set(nodeId, (this.#inFlight.get(nodeId) ?? 0) + 1);
    for (const { queue } of parts) {
      queue.send(nodeId, identity);
      // Others come first the next time.
      this.#active.delete(queue);
      this.#active.add(queue);
    }
    return { nodeId, parts };
  }

  #release(batch: Batch): void {
    this.#bufferedBytes -= batch.byteLength;
  }

  #forgetEmpty(): void {
    for (const queue of this.#active) if (queue.isEmpty) this.#active.delete(queue);
  }
}
