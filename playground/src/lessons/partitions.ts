import { logIs, produce, type Lesson } from './lesson.ts';

export const partitions: Lesson = {
  id: 'partitions',
  title: 'Keys and partitions',
  setup: { partitions: 3, consumers: 0 },
  introduction:
    'The **topic** `orders` is split into three **partitions**. Each is a log that grows at its end, and each ' +
    'has a different broker as its leader. Which partition does a record go to?',
  steps: [
    {
      action: 'Send an order from Ada',
      async run(playground) {
        await produce(playground, 'ada');
        await playground.until(logIs('A1', 2));
      },
      outcome:
        "The producer hashed the record's **key**, `ada`, and got partition 2. It sent A1, Ada's first order, to " +
        'the leader of that partition. The other two brokers copied it.',
    },
    {
      action: 'Send an order from Bob',
      async run(playground) {
        await produce(playground, 'bob');
        await playground.until(logIs('B1', 0));
      },
      outcome:
        'The key `bob` hashes to partition 0, which another broker leads. This is how keys spread the load across ' +
        'a cluster.',
    },
    {
      action: 'Send two more from each',
      async run(playground) {
        await produce(playground, 'ada', 'bob', 'ada', 'bob');
        await playground.until(logIs('A1 A2 A3', 2), logIs('B1 B2 B3', 0));
      },
      outcome:
        'The same key goes to the same partition, so A1, A2 and A3 stay in order. There is no order across ' +
        'partitions: if the order of two records matters, give them the same key.',
    },
  ],
  commands: [
    'npx tidelog topics create keyed --partitions 3',
    'npx tidelog produce keyed --key ada A1',
    'npx tidelog produce keyed --key bob B1',
    'npx tidelog produce keyed --key ada A2',
  ],
};
