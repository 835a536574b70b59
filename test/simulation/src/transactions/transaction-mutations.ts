/**
 * Transaction bugs that are injected on purpose (mutations). One is a few others. The others are past bugs of Apache
 * Kafka and are named with their issue numbers. Unit tests cover further Kafka bugs and also cite the issue numbers.
 */
import { Replicas } from '@tidelog/broker';
import { Consumer } from '@tidelog/client';
import { TransactionsCore } from '@tidelog/coordinator';
import { ErrorCode } from '@tidelog/protocol';
import { faultsNamed, wrap, type Mutation } from '../mutations/mutating.ts';

interface TransactionBug extends Pick<Mutation, 'name' | 'breaks' | 'despite' | 'apply' | 'manualOnly'> {
  /** The names of the faults to inject. */
  readonly under: readonly string[];
}

/** The invariants that detect a transaction that was ended by another transaction's marker. */
const mixedUp = [
  'open transaction read',
  'aborted transaction read',
  'partially committed transaction',
  'committed transaction lost',
  'last stable offset stuck',
  'liveness',
];

function transactionMutation({ under, ...rest }: TransactionBug): Mutation {
  const faults = faultsNamed(...under);
  const settings = { brokers: 3, transactions: 'new', epochOverflow: false } as const;
  return { ...rest, faults, settings: (others) => ({ ...others, ...settings }) };
}

const lateMarkers = transactionMutation({
  name: 'a late marker ends the next transaction (KAFKA-19446)',
  breaks: mixedUp,
  under: ['lost responses', 'connection resets'],
  apply: ({ scheduler }) =>
    wrap(Replicas.prototype, 'appendAndCommit', (original) => {
      return function appendAndCommit(this: Replicas, append) {
        if (append.transactionVersion === undefined) return original.call(this, append);
        const old = { ...append, transactionVersion: 0 };
        // Simulate a retried marker that arrives late.
        scheduler.after(60, scheduler.current, 'mutation', () => void original.call(this, old));
        return original.call(this, old);
      };
    }),
});

const idsTwice = transactionMutation({
  name: 'two producers get the same producer ID (KAFKA-20031)',
  breaks: [...mixedUp, 'producer fenced without a successor', 'unexpected error code', 'reordered'],
  under: ['kill', 'pause', 'isolation', 'clean restart', 'preferred election', 'connection resets'],
  manualOnly: true,
  apply: () =>
    wrap(TransactionsCore.prototype, 'step', (original) => {
      return function step(this: TransactionsCore, input, turn): void {
        const takesId = (input.type === 'init' || input.type === 'end') && input.freshProducerId !== undefined;
        original.call(this, takesId ? { ...input, freshProducerId: 1_000_000 } : input, turn);
      };
    }),
});

const committedEarly = transactionMutation({
  name: 'the client commits offsets before its handlers complete',
  breaks: ['offset committed before processing'],
  under: ['clock jump'],
  apply: () =>
    wrap(Consumer.prototype, 'run', (original) => {
      return function run(this: Consumer, handler, options) {
        return original.call(this, (message, context) => void handler(message, context), options);
      };
    }),
});

const failedCommitApplied = transactionMutation({
  name: 'the coordinator commits a transaction and responds with an error',
  breaks: ['failed commit is visible'],
  under: ['lost responses'],
  apply: () =>
    wrap(TransactionsCore.prototype, 'step', (original) => {
      let commits = 0;
      return function step(this: TransactionsCore, input, context): void {
        if (input.type === 'end' && input.isCommit && ++commits % 10 === 0) {
          const response = { errorCode: ErrorCode.INVALID_TXN_STATE, producerId: -1, producerEpoch: -1 };
          context.reply = (to) => context.replyNow(to, response);
        }
        original.call(this, input, context);
      };
    }),
});

const fencedWithoutCause = transactionMutation({
  name: 'the coordinator fences a producer that has no successor',
  breaks: ['producer fenced without a successor'],
  despite: ['delayed InitProducerId'],
  under: ['delayed requests', 'lost responses'],
  apply: () =>
    wrap(TransactionsCore.prototype, 'step', (original) => {
      return function step(this: TransactionsCore, input, context): void {
        const isFenced = input.type === 'end' && input.producerEpoch >= 5;
        original.call(this, isFenced ? { ...input, producerEpoch: 0 } : input, context);
      };
    }),
});

export const transactionMutations: readonly Mutation[] = [
  lateMarkers,
  idsTwice,
  committedEarly,
  failedCommitApplied,
  fencedWithoutCause,
];
