/** Share group bugs that are injected on purpose (mutations), at least one for each invariant. */
import { DeliveryPolicy, SharePartitionCore, StateChanges } from '@tidelog/broker';
import { DeliveryState } from '@tidelog/coordinator';
import { faultsNamed, wrap, type Mutation } from '../mutating.ts';

interface ShareBug extends Omit<Mutation, 'faults' | 'settings'> {
  /** The names of the faults to inject. */
  readonly under: readonly string[];
}

function shareMutation({ under, ...rest }: ShareBug): Mutation {
  const settings = { brokers: 3, partitions: 1, shareGroups: true };
  return { ...rest, faults: faultsNamed(...under), settings: (others) => ({ ...others, ...settings }) };
}

export const shareMutations: readonly Mutation[] = [
  shareMutation({
    name: 'a share-partition archives records without writing their dead letters',
    breaks: ['record never finished'],
    under: [],
    faultMs: 8000,
    apply: () =>
      wrap(DeliveryPolicy.prototype, 'outcomeOf', (original) => {
        return function outcomeOf(this: DeliveryPolicy, type, deliveryCount) {
          const outcome = original.call(this, type, deliveryCount);
          return outcome === DeliveryState.ARCHIVING ? DeliveryState.ARCHIVED : outcome;
        };
      }),
  }),
  shareMutation({
    name: 'a record lock expires too early',
    breaks: ['two locks on one record'],
    under: [],
    apply: () => wrap(SharePartitionCore.prototype, 'lockDeadline', () => (now) => now.monotonic + 50),
  }),
  shareMutation({
    name: 'a share-partition confirms acknowledgements without persisting them',
    breaks: ['finished record delivered again'],
    despite: ['delivery by a deposed leader'],
    under: ['kill', 'isolation'],
    apply: () =>
      wrap(StateChanges.prototype, 'beginWrite', (original) => {
        return function beginWrite(this: StateChanges) {
          return { ...original.call(this), stateBatches: [] };
        };
      }),
  }),
  shareMutation({
    name: 'a record gets one delivery more than the limit allows',
    breaks: ['delivery count'],
    under: [],
    apply: () =>
      wrap(DeliveryPolicy.prototype, 'isExhausted', (original) => {
        return function isExhausted(this: DeliveryPolicy, deliveryCount) {
          return original.call(this, deliveryCount - 1);
        };
      }),
  }),
  shareMutation({
    name: 'a delayed record becomes due 100 ms early',
    breaks: ['early delivery'],
    under: [],
    apply: () =>
      wrap(SharePartitionCore.prototype, 'onTime', (original) => {
        return function onTime(this: SharePartitionCore, now) {
          return original.call(this, { ...now, wall: now.wall + 100 });
        };
      }),
  }),
];
