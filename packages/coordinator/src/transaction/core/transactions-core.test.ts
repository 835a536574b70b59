import { ErrorCode, errorName } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Turn } from '../../runtime/core/turn.ts';
import type { TransactionInput } from './transaction-inputs.ts';
import { encodeTransaction, type TransactionRecord } from './transaction-record-codec.ts';
import { TransactionsCore } from './transactions-core.ts';

const transactionalId = 't';
const minuteMs = 60_000;
const config = {
  maxTimeoutMs: 900_000,
  idExpirationMs: 7 * 86_400_000,
  abortIntervalMs: 10_000,
  expiryIntervalMs: 3_600_000,
};
type Asked = TransactionInput extends infer Each
  ? Each extends { readonly to: unknown }
    ? Omit<Each, 'to'>
    : never
  : never;

/** Runs a `TransactionsCore` whose records commit immediately and whose log can be replayed after a failover. */
class Bench {
  now = 0;
  /** The simulated forward jump of the wall clock, in milliseconds. */
  wallOffset = 0;
  /** The part of the clock jump that expiration subtracts. */
  clockLeadMs = 0;
  /** If true, another broker has become the coordinator without this one knowing, so all appends fail. */
  isReplaced = false;
  readonly log: TransactionRecord[] = [];
  readonly markers: string[] = [];
  /** The responses that were sent in a later step than their request. */
  readonly late: string[] = [];
  readonly #endings: (() => void)[] = [];
  #core = this.#make();

  /** Submits a request. Returns its response and the resulting transaction state as a string. */
  ask(input: Asked): string {
    let answered: unknown;
    this.#run(
      (core, turn) => core.step({ ...input, to: { id: 1 } }, turn),
      (response) => (answered = response),
    );
    const { transactions } = this.#core;
    const known = transactions.get(transactionalId);
    const now = known === undefined ? 'none -@-' : `${known.status} ${known.producerId}@${known.producerEpoch}`;
    return `${worded(answered)} | ${now}`;
  }

  init(
    producer: { producerId?: number; producerEpoch?: number; freshProducerId?: number; timeoutMs?: number } = {},
  ): string {
    const rest = { producerId: -1, producerEpoch: -1, timeoutMs: minuteMs, freshProducerId: undefined };
    return this.ask({ type: 'init', transactionalId, ...rest, ...producer });
  }

  add(producerEpoch: number, { partitions = [0], verifyOnly = false, producerId = 7 } = {}): string {
    const topics = [{ name: 'a', partitions }];
    return this.ask({
      type: 'addPartitions',
      transactionalId,
      producerId,
      producerEpoch,
      topics,
      verifyOnly,
      clientVersion: 2,
    });
  }

  end(
    producerEpoch: number,
    { isCommit = true, bumpsEpoch = true, producerId = 7, freshProducerId = undefined as number | undefined } = {},
  ): string {
    return this.ask({ type: 'end', transactionalId, producerId, producerEpoch, isCommit, bumpsEpoch, freshProducerId });
  }

  /** Reports that the markers of all prepared transactions have been written. */
  written(): void {
    for (const write of this.#endings.splice(0)) write();
  }

  tick(): void {
    this.#run((core, turn) => core.tick(turn));
  }

  /** Reports the markers as written, then rolls back the record that completes the transaction. */
  writtenInVain(): void {
    const { timeline } = this.#core;
    timeline.recording = true;
    const { position } = timeline;
    this.written();
    this.log.pop();
    timeline.revertTo(position);
    this.rejected();
  }

  /** Simulates a rollback after a rejected append for any transactional ID. */
  rejected(): void {
    this.#run((core, turn) => core.reverted(turn));
  }

  /** Simulates a failover by replaying the log into a new state machine. */
  failOver(): void {
    this.#endings.length = 0;
    this.#core = this.#make();
    for (const [offset, record] of this.log.entries()) {
      const { key, value } = encodeTransaction(record);
      this.#core.load({ offset, key, value, producerId: -1 });
    }
    this.#run((core, turn) => core.loaded(turn));
  }

  #make(): TransactionsCore {
    return new TransactionsCore({
      config,
      clockLeadMs: () => this.clockLeadMs,
      writeMarkers: ({ ending, isCommit, partitions }) => {
        this.markers.push(
          `${isCommit ? 'commit' : 'abort'} ${ending.producerId}@${ending.producerEpoch} ${[...partitions].join(' ')}`,
        );
        this.#endings.push(() =>
          this.#run((core, turn) => core.step({ type: 'markersWritten', transactionalId, ending }, turn)),
        );
      },
    });
  }

  #run(
    step: (core: TransactionsCore, turn: Turn<TransactionRecord>) => void,
    onAnswer: (response: unknown) => void = (response) => this.late.push(worded(response)),
  ): void {
    const core = this.#core;
    const turn = new Turn<TransactionRecord>(this.now, this.now + this.wallOffset);
    step(core, turn);
    const isLost = this.isReplaced && turn.effects.some(({ type }) => type === 'append');
    for (const effect of turn.effects) {
      if (effect.type === 'append') this.log.push(effect.record);
      else if (effect.type === 'answer') onAnswer(effect.response);
      else if (effect.type === 'reply') onAnswer(isLost ? ErrorCode.NOT_COORDINATOR : effect.response);
    }
    for (const effect of turn.effects) {
      if (effect.type === 'settle') this.#run((_, later) => core.appended(effect.token, ErrorCode.NONE, later));
    }
  }
}

function worded(response: unknown): string {
  if (response === undefined) return 'waits';
  if (typeof response === 'number') return errorName(response);
  const answer = response as { errorCode: number; producerId: number; producerEpoch: number; needsProducerId?: true };
  if (answer.needsProducerId === true) return 'needs an id';
  return answer.errorCode === ErrorCode.NONE
    ? `${answer.producerId}@${answer.producerEpoch}`
    : errorName(answer.errorCode);
}

function begun(epoch = 0): Bench {
  const bench = new Bench();
  expect(bench.init()).toBe('needs an id | none -@-');
  expect(bench.init({ freshProducerId: 7 })).toBe('7@0 | Empty 7@0');
  const [record] = bench.log;
  if (epoch > 0 && record?.value) {
    bench.log.push({ transactionalId, value: { ...record.value, producerEpoch: epoch } });
    bench.failOver();
  }
  return bench;
}

test('EndTxn prepares the commit, writes markers, completes and bumps the producer epoch', () => {
  const bench = begun();
  expect(bench.add(0)).toBe('NONE | Ongoing 7@0');
  expect(bench.add(0, { partitions: [0, 1] })).toBe('NONE | Ongoing 7@0');
  expect(bench.end(0)).toBe('7@1 | PrepareCommit 7@1');
  expect(bench.markers).toEqual(['commit 7@1 a,0,1']);
  expect(bench.end(0)).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@1');
  bench.written();
  expect(bench.end(0)).toBe('7@1 | CompleteCommit 7@1');
  expect(bench.end(0, { isCommit: false })).toBe('INVALID_TXN_STATE | CompleteCommit 7@1');
  expect(bench.add(1)).toBe('NONE | Ongoing 7@1');
});

test('AddPartitionsToTxn waits up to 100 ms for the previous transaction to complete', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  expect(bench.add(0)).toBe('waits | PrepareCommit 7@1');
  expect(bench.add(1)).toBe('waits | PrepareCommit 7@1');
  bench.written();
  expect(bench.late).toEqual(['PRODUCER_FENCED', 'NONE']);
  expect(bench.add(1)).toBe('NONE | Ongoing 7@1');
  expect(bench.end(1)).toBe('7@2 | PrepareCommit 7@2');
  expect(bench.add(2)).toBe('waits | PrepareCommit 7@2');
  bench.now += 99;
  bench.tick();
  expect(bench.late).toHaveLength(2);
  bench.now++;
  bench.tick();
  expect(bench.late.at(-1)).toBe('CONCURRENT_TRANSACTIONS');
});

test('requests with an invalid timeout, producer ID or epoch are rejected without a state change', () => {
  const bench = begun();
  bench.add(0);
  for (const timeoutMs of [0, config.maxTimeoutMs + 1]) {
    expect(bench.init({ timeoutMs })).toBe('INVALID_TRANSACTION_TIMEOUT | Ongoing 7@0');
  }
  expect(bench.add(0, { producerId: 8 })).toBe('INVALID_PRODUCER_ID_MAPPING | Ongoing 7@0');
  expect(bench.end(0, { producerId: 8 })).toBe('INVALID_PRODUCER_ID_MAPPING | Ongoing 7@0');
  expect(bench.add(1)).toBe('PRODUCER_FENCED | Ongoing 7@0');
  expect(bench.end(1)).toBe('PRODUCER_FENCED | Ongoing 7@0');
});

test('EndTxn does not bump the epoch of a client that predates transaction version 2', () => {
  const bench = begun();
  bench.add(0);
  expect(bench.end(0, { bumpsEpoch: false })).toBe('7@0 | PrepareCommit 7@0');
  bench.written();
  expect(bench.end(0, { bumpsEpoch: false })).toBe('7@0 | CompleteCommit 7@0');
  expect(bench.end(0, { bumpsEpoch: false, isCommit: false })).toBe('INVALID_TXN_STATE | CompleteCommit 7@0');
});

test('InitProducerId fences the previous producer and aborts its open transaction', () => {
  const bench = begun();
  bench.add(0);
  expect(bench.init()).toBe('CONCURRENT_TRANSACTIONS | PrepareAbort 7@1');
  expect(bench.init()).toBe('CONCURRENT_TRANSACTIONS | PrepareAbort 7@1');
  expect(bench.markers).toEqual(['abort 7@1 a,0']);
  bench.written();
  expect(bench.init()).toBe('7@2 | Empty 7@2');
  expect(bench.add(0)).toBe('PRODUCER_FENCED | Empty 7@2');
  expect(bench.end(0)).toBe('PRODUCER_FENCED | Empty 7@2');
});

test('a new coordinator rewrites the markers of a prepared transaction and completes it', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  bench.failOver();
  expect(bench.markers).toEqual(['commit 7@1 a,0', 'commit 7@1 a,0']);
  bench.written();
  expect(bench.end(0)).toBe('7@1 | CompleteCommit 7@1');
});

test('a transaction that times out is aborted, and its producer recovers by aborting too', () => {
  const bench = begun();
  bench.add(0);
  bench.now = 2 * minuteMs;
  bench.failOver();
  bench.now += config.abortIntervalMs;
  bench.tick();
  expect(bench.markers).toEqual(['abort 7@1 a,0']);
  bench.written();
  expect(bench.end(0)).toBe('INVALID_TXN_STATE | CompleteAbort 7@1');
  expect(bench.end(0, { isCommit: false })).toBe('7@1 | CompleteAbort 7@1');
});

test('an empty abort directly after a commit is treated as a new transaction (KAFKA-18464)', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  expect(bench.end(1, { isCommit: false })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@1');
  bench.written();
  expect(bench.end(1, { isCommit: false })).toBe('7@2 | CompleteAbort 7@2');
  expect(bench.end(1, { isCommit: false })).toBe('7@2 | CompleteAbort 7@2');
  expect(bench.end(2)).toBe('INVALID_TXN_STATE | CompleteAbort 7@2');
});

test('after epoch exhaustion, requests with the new producer ID wait and are not fenced (KAFKA-18660)', () => {
  const bench = begun(32_766);
  expect(bench.add(32_766)).toBe('NONE | Ongoing 7@32766');
  expect(bench.end(32_766)).toBe('needs an id | Ongoing 7@32766');
  expect(bench.end(32_766, { freshProducerId: 8 })).toBe('8@0 | PrepareCommit 7@32767');
  expect(bench.add(0, { producerId: 8 })).toBe('waits | PrepareCommit 7@32767');
  expect(bench.end(0, { producerId: 8, isCommit: false })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@32767');
  expect(bench.init({ producerId: 8, producerEpoch: 0 })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@32767');
});

test('an EndTxn retry after a failover returns the same new producer ID (KAFKA-20310)', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  bench.end(32_766, { freshProducerId: 8 });
  bench.failOver();
  bench.written();
  bench.failOver();
  expect(bench.end(32_766)).toBe('8@0 | CompleteCommit 8@0');
  expect(bench.add(0, { producerId: 8 })).toBe('NONE | Ongoing 8@0');
});

test('an InitProducerId retry after a failover returns the same new producer ID (KAFKA-20357)', () => {
  const bench = begun(32_766);
  const exhausted = { producerId: 7, producerEpoch: 32_766 };
  expect(bench.init({ ...exhausted, freshProducerId: 8 })).toBe('8@0 | Empty 8@0');
  bench.failOver();
  expect(bench.init(exhausted)).toBe('8@0 | Empty 8@0');
  expect(bench.add(0, { producerId: 8 })).toBe('NONE | Ongoing 8@0');
});

test('InitProducerId at the maximum epoch fences once and returns a new producer ID (KAFKA-19367)', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  expect(bench.init()).toBe('CONCURRENT_TRANSACTIONS | PrepareAbort 7@32767');
  expect(bench.markers).toEqual(['abort 7@32767 a,0']);
  bench.written();
  expect(bench.init()).toBe('needs an id | CompleteAbort 7@32767');
  expect(bench.init({ freshProducerId: 9 })).toBe('9@0 | Empty 9@0');
});

test('after a timeout at the maximum epoch, an abort returns a new producer ID (KAFKA-20090)', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  bench.failOver();
  bench.now = 2 * minuteMs;
  bench.tick();
  bench.written();
  expect(bench.end(32_766, { isCommit: false })).toBe('needs an id | CompleteAbort 7@32767');
  expect(bench.end(32_766, { isCommit: false, freshProducerId: 9 })).toBe('9@0 | CompleteAbort 9@0');
});

test('an InitProducerId retry gets the same response, and one with an older epoch is fenced', () => {
  const bench = begun();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
  bench.failOver();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
  expect(bench.init()).toBe('7@2 | Empty 7@2');
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('PRODUCER_FENCED | Empty 7@2');
});

test("InitProducerId from a zombie is fenced instead of returning its successor's epoch", () => {
  const bench = begun();
  expect(bench.init()).toBe('7@1 | Empty 7@1');
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('PRODUCER_FENCED | Empty 7@1');
  bench.add(1);
  bench.end(1, { bumpsEpoch: false });
  bench.written();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('PRODUCER_FENCED | CompleteCommit 7@1');
  expect(bench.end(0)).toBe('PRODUCER_FENCED | CompleteCommit 7@1');
});

test("InitProducerId from a zombie at the maximum epoch does not return its successor's producer ID", () => {
  const bench = begun(32_766);
  expect(bench.init({ freshProducerId: 8 })).toBe('8@0 | Empty 8@0');
  expect(bench.init({ producerId: 7, producerEpoch: 32_766 })).toBe('PRODUCER_FENCED | Empty 8@0');
});

test('a producer that missed its EndTxn response recovers with InitProducerId', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@1');
  bench.written();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
});

test('a wall clock jump neither shortens nor extends the transaction timeout', () => {
  const bench = begun();
  bench.failOver();
  bench.add(0);
  bench.wallOffset = 60 * minuteMs;
  bench.now = config.abortIntervalMs;
  bench.tick();
  expect(bench.markers).toEqual([]);
  bench.wallOffset = -60 * minuteMs;
  bench.failOver();
  bench.now += minuteMs + config.abortIntervalMs;
  bench.tick();
  expect(bench.markers).toEqual(['abort 7@1 a,0']);
});

test('verifyOnly checks that a partition is in the open transaction without adding it', () => {
  const bench = begun();
  expect(bench.add(0, { verifyOnly: true })).toBe('TRANSACTION_ABORTABLE | Empty 7@0');
  bench.add(0);
  expect(bench.add(0, { verifyOnly: true })).toBe('NONE | Ongoing 7@0');
  expect(bench.add(0, { verifyOnly: true, partitions: [1] })).toBe('TRANSACTION_ABORTABLE | Ongoing 7@0');
});

test('transactional IDs do not expire when the wall clock jumps forward by days', () => {
  const bench = begun();
  bench.failOver();
  bench.wallOffset = 8 * 86_400_000;
  bench.clockLeadMs = bench.wallOffset;
  bench.now = config.expiryIntervalMs;
  bench.tick();
  expect(bench.add(0)).toBe('NONE | Ongoing 7@0');
});

test('an unused transactional ID expires after transactional.id.expiration.ms', () => {
  const bench = begun();
  bench.failOver();
  bench.now = config.idExpirationMs + config.expiryIntervalMs;
  bench.tick();
  expect(bench.log.at(-1)).toEqual({ transactionalId, value: null });
  expect(bench.end(0)).toBe('INVALID_PRODUCER_ID_MAPPING | none -@-');
});

test('a transaction is completed later if its CompleteCommit record cannot be written', () => {
  const bench = new Bench();
  bench.init({ freshProducerId: 7 });
  bench.add(0);
  bench.end(0);
  bench.writtenInVain();
  expect(bench.add(1)).toMatch(/^waits/);
  bench.now += 500;
  bench.tick();
  bench.written();
  expect(bench.late).toEqual(['CONCURRENT_TRANSACTIONS']);
  expect(bench.add(1)).toMatch(/^NONE/);
});

test('a stale coordinator returns NOT_COORDINATOR instead of a fatal error based on old state', () => {
  const bench = begun();
  bench.isReplaced = true;
  // Meanwhile, the producer has committed a transaction on the new coordinator and started the next one.
  expect(bench.end(0)).toMatch(/^NOT_COORDINATOR/);
  expect(bench.add(1)).toMatch(/^NOT_COORDINATOR/);
  expect(bench.end(1, { isCommit: false })).toMatch(/^NOT_COORDINATOR/);
  expect(bench.init({ producerId: 7, producerEpoch: 1 })).toMatch(/^NOT_COORDINATOR/);
});

test('a stale coordinator does not verify a partition for a transaction that may have ended', () => {
  const bench = begun();
  bench.add(0);
  bench.isReplaced = true;
  expect(bench.add(0, { verifyOnly: true })).toMatch(/^NOT_COORDINATOR/);
  expect(bench.add(0)).toMatch(/^NOT_COORDINATOR/);
});

test('in-flight markers are not resent after a rollback, since they could end the next transaction', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0, { bumpsEpoch: false });
  bench.rejected();
  bench.now += 500;
  bench.tick();
  expect(bench.markers).toEqual(['commit 7@0 a,0']);
});

test('requests with epoch 32767, which is reserved for fencing, are rejected', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  bench.init();
  bench.written();
  expect(bench.add(32_767)).toBe('PRODUCER_FENCED | CompleteAbort 7@32767');
  expect(bench.end(32_767, { isCommit: false, freshProducerId: 8 })).toBe('PRODUCER_FENCED | CompleteAbort 7@32767');
});

test('a transactional ID that exceeds the maximum string length is rejected without failing the shard', () => {
  const bench = new Bench();
  const asked = { transactionalId: '\u{fffd}'.repeat(20_000), producerId: -1, producerEpoch: -1, freshProducerId: 7 };
  const answers = [
    bench.ask({ ...asked, type: 'init', timeoutMs: minuteMs }),
    bench.ask({ ...asked, type: 'addPartitions', topics: [], verifyOnly: false, clientVersion: 0 }),
    bench.ask({ ...asked, type: 'end', isCommit: true, bumpsEpoch: true }),
  ];
  bench.failOver();
  const unknown = 'INVALID_PRODUCER_ID_MAPPING | none -@-';
  expect(answers).toEqual(['INVALID_REQUEST | none -@-', unknown, unknown]);
});
