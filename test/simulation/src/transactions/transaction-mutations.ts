/**
 * Transaction mutations: bugs that Apache Kafka has had, named with their issue numbers, and one client bug. Other
 * Kafka bugs are covered by unit tests, which also cite the issue numbers.
 */
import { Replicas } from '@tidelog/broker';
import { Consumer } from '@tidelog/client';
import { TransactionsCore } from '@tidelog/coordinator';
import { faultsNamed, wrap, type Mutation } from '../mutating.ts';

interface TransactionBug extends Pick<Mutation, 'name' | 'breaks' | 'apply' | 'manualOnly'> {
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
        return original.call(this, (message) => void handler(message), options);
      };
    }),
});

export const transactionMutations: readonly Mutation[] = [lateMarkers, idsTwice, committedEarly];
