import { hasNoLag, hasRead, produce, type Lesson } from './lesson.ts';

export const offsets: Lesson = {
  id: 'offsets',
  title: 'Offsets and replay',
  setup: { partitions: 1, consumers: 1 },
  introduction:
    'Each record gets an **offset**, which is its position in the partition. Consumers use offsets to ' +
    'remember how far they have read.',
  steps: [
    {
      action: 'Send three records',
      async run(playground) {
        await produce(playground, 'ada', 'bob', 'carl');
        await playground.until(hasRead('A1 B1 C1'), hasNoLag);
      },
      outcome:
        'The small numbers under the records are their offsets. The consumer read 0 to 2, and then **committed** ' +
        'offset 3: the next one that its group needs.',
    },
    {
      action: 'Stop the consumer and send two more',
      async run(playground) {
        playground.groups.kitchen.stopConsumer('kitchen-1');
        await produce(playground, 'dina', 'eve');
        await playground.until(({ groups }) => groups[0]?.offsets[0]?.lag === 2);
      },
      outcome:
        "The log now ends at offset 5, but the committed offset is still 3. The difference of 2 is the group's " +
        '**lag**.',
    },
    {
      action: 'Start a new consumer',
      async run(playground) {
        playground.groups.kitchen.addConsumer();
        await playground.until(hasRead('D1 E1'), hasNoLag);
      },
      outcome:
        'The new consumer resumed at the committed offset, so it read only D1 and E1. All five records are still ' +
        'in the log, because reading removes nothing.',
    },
    {
      action: 'Replay from offset 0',
      async run(playground) {
        playground.groups.kitchen.replay();
        await playground.until(hasRead('D1 E1 A1 B1 C1 D1 E1'), hasNoLag);
      },
      outcome:
        'The consumer read all five records again. With a **replay**, you can rebuild a cache, or process old ' +
        'records again after you fix a bug.',
    },
  ],
  commands: [
    'npx tidelog topics create replayed --partitions 1',
    'npx tidelog produce replayed A1 B1 C1',
    'npx tidelog consume replayed --group reader --exit',
    'npx tidelog produce replayed D1 E1',
    'npx tidelog groups describe reader',
    'npx tidelog groups reset-offsets reader --topic replayed --to-earliest --execute',
    'npx tidelog consume replayed --group reader --exit',
  ],
};
