/**
 * Bugs that Apache Kafka had in its transactions, and one of our own, put in on purpose by wrapping methods of
 * production classes, and the invariants that they break. The number of Kafka's issue is in the name. The other bugs
 * that Kafka had are tests beside what they would be in, by their numbers too.
 */
import { Replicas } from '@tidelog/broker';
import { Consumer } from '@tidelog/client';
import { TransactionsCore } from '@tidelog/coordinator';
import { faultsNamed, wrap, type Mutation } from '../mutating.ts';

interface TransactionBug extends Pick<Mutation, 'name' | 'breaks' | 'apply' | 'byHand'> {
  /** Names of faults. */
  readonly under: readonly string[];
}

/** The ways in which it shows that a transaction was ended by what was meant for another one. */
const mixedUp = [
  'an open transaction was read',
  'an aborted transaction was read',
  'a torn transaction',
  'a committed transaction is lost',
  'the last stable offset is stuck',
  'liveness',
];

function transactionMutation({ under, ...rest }: TransactionBug): Mutation {
  const faults = faultsNamed(...under);
  const settings = { brokers: 3, transactions: 'new', wornIds: false } as const;
  return { ...rest, faults, settings: (others) => ({ ...others, ...settings }) };
}

const lateMarkers = transactionMutation({
  name: 'a late marker ends the next transaction (KAFKA-19446)',
  breaks: mixedUp,
  under: ['lost answers', 'connection resets'],
  apply: ({ scheduler }) =>
    wrap(Replicas.prototype, 'appendAndCommit', (original) => {
      return function appendAndCommit(this: Replicas, append) {
        if (append.transactionVersion === undefined) return original.call(this, append);
        const old = { ...append, transactionVersion: 0 };
        // As one would come that was sent again, and was under way for long.
        scheduler.after(60, scheduler.current, 'mutation', () => void original.call(this, old));
        return original.call(this, old);
      };
    }),
});

const idsTwice = transactionMutation({
  name: 'a producer id is given to two producers (KAFKA-20031)',
  breaks: [...mixedUp, 'a lone producer is fenced', 'unexpected rejection', 'reordered'],
  under: ['kill', 'pause', 'isolation', 'clean restart', 'preferred election', 'connection resets'],
  byHand: true,
  apply: () =>
    wrap(TransactionsCore.prototype, 'step', (original) => {
      return function step(this: TransactionsCore, input, turn): void {
        const takesId = (input.type === 'init' || input.type === 'end') && input.freshProducerId !== undefined;
        original.call(this, takesId ? { ...input, freshProducerId: 1_000_000 } : input, turn);
      };
    }),
});

const committedEarly = transactionMutation({
  name: 'the client commits what its handlers have not done yet',
  breaks: ['committed before it was handled'],
  under: ['clock jump'],
  apply: () =>
    wrap(Consumer.prototype, 'run', (original) => {
      return function run(this: Consumer, handler, options) {
        return original.call(this, (message) => void handler(message), options);
      };
    }),
});

export const transactionMutations: readonly Mutation[] = [lateMarkers, idsTwice, committedEarly];
