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

/** A shard whose records are committed at once, and whose log can be loaded into another one. */
class Bench {
  now = 0;
  /** How far the wall clock has jumped. */
  wallOffset = 0;
  /** By how much of that nothing counts as older. */
  clockLeadMs = 0;
  /** Another broker leads the shard's partition, which this one has not heard of: it can commit nothing. */
  isReplaced = false;
  readonly log: TransactionRecord[] = [];
  readonly markers: string[] = [];
  /** What had to wait for its answer. */
  readonly late: string[] = [];
  readonly #endings: (() => void)[] = [];
  #core = this.#make();

  /** What is answered, and what the id looks like then. */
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

  /** The markers of everything that was decided are in the logs. */
  written(): void {
    for (const write of this.#endings.splice(0)) write();
  }

  tick(): void {
    this.#run((core, turn) => core.tick(turn));
  }

  /** The markers are there, and that they are cannot be taken down. */
  writtenInVain(): void {
    const { timeline } = this.#core;
    timeline.recording = true;
    const { position } = timeline;
    this.written();
    this.log.pop();
    timeline.revertTo(position);
    this.rejected();
  }

  /** The log has rejected a decision, about whatever id. */
  rejected(): void {
    this.#run((core, turn) => core.reverted(turn));
  }

  /** Another broker takes over, and knows what is in the log. */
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

test('a transaction is decided, marked and complete, and the next one has an epoch of its own', () => {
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

test('the next transaction begins with what came while the last one was being ended', () => {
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

test('a timeout that is not allowed, a wrong id and a wrong epoch are rejected, and change nothing', () => {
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

test('an older client keeps its epoch', () => {
  const bench = begun();
  bench.add(0);
  expect(bench.end(0, { bumpsEpoch: false })).toBe('7@0 | PrepareCommit 7@0');
  bench.written();
  expect(bench.end(0, { bumpsEpoch: false })).toBe('7@0 | CompleteCommit 7@0');
  expect(bench.end(0, { bumpsEpoch: false, isCommit: false })).toBe('INVALID_TXN_STATE | CompleteCommit 7@0');
});

test('a new producer fences the old one and ends what it left open, one epoch at a time', () => {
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

test('what was decided is marked by whoever takes over, and its own markers count', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  bench.failOver();
  expect(bench.markers).toEqual(['commit 7@1 a,0', 'commit 7@1 a,0']);
  bench.written();
  expect(bench.end(0)).toBe('7@1 | CompleteCommit 7@1');
});

test('a transaction that takes too long is aborted, and its producer goes on after an abort', () => {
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

test('an empty abort right after a commit is a transaction of its own (KAFKA-18464)', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  expect(bench.end(1, { isCommit: false })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@1');
  bench.written();
  expect(bench.end(1, { isCommit: false })).toBe('7@2 | CompleteAbort 7@2');
  expect(bench.end(1, { isCommit: false })).toBe('7@2 | CompleteAbort 7@2');
  expect(bench.end(2)).toBe('INVALID_TXN_STATE | CompleteAbort 7@2');
});

test('the last epoch is followed by a new id, whose first use waits and is not fenced (KAFKA-18660)', () => {
  const bench = begun(32_766);
  expect(bench.add(32_766)).toBe('NONE | Ongoing 7@32766');
  expect(bench.end(32_766)).toBe('needs an id | Ongoing 7@32766');
  expect(bench.end(32_766, { freshProducerId: 8 })).toBe('8@0 | PrepareCommit 7@32767');
  expect(bench.add(0, { producerId: 8 })).toBe('waits | PrepareCommit 7@32767');
  expect(bench.end(0, { producerId: 8, isCommit: false })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@32767');
  expect(bench.init({ producerId: 8, producerEpoch: 0 })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@32767');
});

test('an EndTxn that is repeated after a fail-over gets the same new id (KAFKA-20310)', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  bench.end(32_766, { freshProducerId: 8 });
  bench.failOver();
  bench.written();
  bench.failOver();
  expect(bench.end(32_766)).toBe('8@0 | CompleteCommit 8@0');
  expect(bench.add(0, { producerId: 8 })).toBe('NONE | Ongoing 8@0');
});

test('an InitProducerId that is repeated after a fail-over gets the same new id (KAFKA-20357)', () => {
  const bench = begun(32_766);
  const exhausted = { producerId: 7, producerEpoch: 32_766 };
  expect(bench.init({ ...exhausted, freshProducerId: 8 })).toBe('8@0 | Empty 8@0');
  bench.failOver();
  expect(bench.init(exhausted)).toBe('8@0 | Empty 8@0');
  expect(bench.add(0, { producerId: 8 })).toBe('NONE | Ongoing 8@0');
});

test('a new producer at the last epoch fences the old one once, and gets a new id (KAFKA-19367)', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  expect(bench.init()).toBe('CONCURRENT_TRANSACTIONS | PrepareAbort 7@32767');
  expect(bench.markers).toEqual(['abort 7@32767 a,0']);
  bench.written();
  expect(bench.init()).toBe('needs an id | CompleteAbort 7@32767');
  expect(bench.init({ freshProducerId: 9 })).toBe('9@0 | Empty 9@0');
});

test('a timeout at the last epoch leaves nobody stuck: an abort gets a new id (KAFKA-20090)', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  bench.failOver();
  bench.now = 2 * minuteMs;
  bench.tick();
  bench.written();
  expect(bench.end(32_766, { isCommit: false })).toBe('needs an id | CompleteAbort 7@32767');
  expect(bench.end(32_766, { isCommit: false, freshProducerId: 9 })).toBe('9@0 | CompleteAbort 9@0');
});

test('a repeated InitProducerId gets the same answer, and an older one is fenced', () => {
  const bench = begun();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
  bench.failOver();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
  expect(bench.init()).toBe('7@2 | Empty 7@2');
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('PRODUCER_FENCED | Empty 7@2');
});

test('a zombie that names its epoch to go on is not given the one of its successor', () => {
  const bench = begun();
  expect(bench.init()).toBe('7@1 | Empty 7@1');
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('PRODUCER_FENCED | Empty 7@1');
  bench.add(1);
  bench.end(1, { bumpsEpoch: false });
  bench.written();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('PRODUCER_FENCED | CompleteCommit 7@1');
  expect(bench.end(0)).toBe('PRODUCER_FENCED | CompleteCommit 7@1');
});

test('a zombie at the last epoch is not given the new id of its successor', () => {
  const bench = begun(32_766);
  expect(bench.init({ freshProducerId: 8 })).toBe('8@0 | Empty 8@0');
  expect(bench.init({ producerId: 7, producerEpoch: 32_766 })).toBe('PRODUCER_FENCED | Empty 8@0');
});

test('a producer that has not heard the end of its transaction goes on by InitProducerId', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0);
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('CONCURRENT_TRANSACTIONS | PrepareCommit 7@1');
  bench.written();
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
  expect(bench.init({ producerId: 7, producerEpoch: 0 })).toBe('7@1 | Empty 7@1');
});

test('a wall clock that jumps neither ends a transaction early nor keeps it open', () => {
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

test('verification says whether a partition is in the open transaction, and adds nothing', () => {
  const bench = begun();
  expect(bench.add(0, { verifyOnly: true })).toBe('TRANSACTION_ABORTABLE | Empty 7@0');
  bench.add(0);
  expect(bench.add(0, { verifyOnly: true })).toBe('NONE | Ongoing 7@0');
  expect(bench.add(0, { verifyOnly: true, partitions: [1] })).toBe('TRANSACTION_ABORTABLE | Ongoing 7@0');
});

test('a wall clock that has jumped ahead by days makes no id forgotten', () => {
  const bench = begun();
  bench.failOver();
  bench.wallOffset = 8 * 86_400_000;
  bench.clockLeadMs = bench.wallOffset;
  bench.now = config.expiryIntervalMs;
  bench.tick();
  expect(bench.add(0)).toBe('NONE | Ongoing 7@0');
});

test('an id that nobody uses is forgotten', () => {
  const bench = begun();
  bench.failOver();
  bench.now = config.idExpirationMs + config.expiryIntervalMs;
  bench.tick();
  expect(bench.log.at(-1)).toEqual({ transactionalId, value: null });
  expect(bench.end(0)).toBe('INVALID_PRODUCER_ID_MAPPING | none -@-');
});

test('a transaction whose completion could not be taken down is completed later', () => {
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

test('a coordinator that was replaced rejects nobody for good by what it knew', () => {
  const bench = begun();
  bench.isReplaced = true;
  // Meanwhile the producer has committed its first transaction elsewhere, and begun the next one.
  expect(bench.end(0)).toMatch(/^NOT_COORDINATOR/);
  expect(bench.add(1)).toMatch(/^NOT_COORDINATOR/);
  expect(bench.end(1, { isCommit: false })).toMatch(/^NOT_COORDINATOR/);
  expect(bench.init({ producerId: 7, producerEpoch: 1 })).toMatch(/^NOT_COORDINATOR/);
});

test('a coordinator that was replaced lets nobody into a transaction that has ended elsewhere', () => {
  const bench = begun();
  bench.add(0);
  bench.isReplaced = true;
  expect(bench.add(0, { verifyOnly: true })).toMatch(/^NOT_COORDINATOR/);
  expect(bench.add(0)).toMatch(/^NOT_COORDINATOR/);
});

test('markers that are under way are not sent twice: the later ones would end the next transaction', () => {
  const bench = begun();
  bench.add(0);
  bench.end(0, { bumpsEpoch: false });
  bench.rejected();
  bench.now += 500;
  bench.tick();
  expect(bench.markers).toEqual(['commit 7@0 a,0']);
});

test('nobody goes on with the epoch that only fences: there is none above it to end a transaction with', () => {
  const bench = begun(32_766);
  bench.add(32_766);
  bench.init();
  bench.written();
  expect(bench.add(32_767)).toBe('PRODUCER_FENCED | CompleteAbort 7@32767');
  expect(bench.end(32_767, { isCommit: false, freshProducerId: 8 })).toBe('PRODUCER_FENCED | CompleteAbort 7@32767');
});

test('an id that cannot be written again is rejected, and does not break the shard', () => {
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
