/** Bugs that are injected on purpose (mutations) into runs with a small max.producer.ids. */
import { Producers } from '@tidelog/log';
import { faultsNamed, wrap, type Mutation } from './mutating.ts';

const settings: Mutation['settings'] = (picked) => ({ ...picked, brokers: 3, maxProducerIds: 60 });

const nothingEvicted: Mutation = {
  name: 'followers keep every replicated producer',
  breaks: ['producer state unbounded'],
  faults: [],
  faultMs: 10_000,
  settings,
  apply: () =>
    wrap(
      Producers.prototype,
      'evictOldest',
      () =>
        function* evictOldest() {
          yield 0;
        },
    ),
};

const sharesIgnored: Mutation = {
  name: 'a flood evicts the producers of logs that are within their share',
  breaks: ['duplicate', 'acknowledged record lost'],
  faults: faultsNamed('lost responses', 'isolation'),
  faultMs: 20_000,
  settings,
  apply: () =>
    wrap(Producers.prototype, 'evictOldest', (original) => {
      return function evictOldest(this: Producers, kept, mayEvict): Generator<number, void> {
        return original.call(this, this.size <= kept ? 0 : kept, mayEvict);
      };
    }),
};

export const producerLimitMutations: readonly Mutation[] = [nothingEvicted, sharesIgnored];
