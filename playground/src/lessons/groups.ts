import { sameList } from '@tidelog/base';
import { keys } from '../cluster/core/settings.ts';
import type { View } from '../cluster/core/view.ts';
import { hasNoLag, produce, type Lesson } from './lesson.ts';

export const groups: Lesson = {
  id: 'groups',
  title: 'Consumer groups and rebalances',
  setup: { partitions: 3, consumers: 1 },
  introduction:
    'The members of a **consumer group** share the partitions of a topic. The group `kitchen` has one ' +
    'consumer, which reads all three.',
  steps: [
    {
      action: 'Add a consumer and send records',
      async run(playground) {
        playground.groups.kitchen.addConsumer();
        await playground.until(isAssigned(2, 1));
        await produce(playground, ...keys);
        await playground.until(hasNoLag);
      },
      outcome:
        'The group **rebalanced**: one partition moved to the new consumer. Each record went to only one of the ' +
        'two.',
    },
    {
      action: 'Add two more consumers',
      async run(playground) {
        playground.groups.kitchen.addConsumer();
        playground.groups.kitchen.addConsumer();
        await playground.until(isAssigned(1, 1, 1, 0));
      },
      outcome:
        'One consumer is **idle**. A partition belongs to one member at a time, so three partitions can keep only ' +
        'three consumers busy.',
    },
    {
      action: 'Stop the first consumer',
      async run(playground) {
        playground.groups.kitchen.stopConsumer('kitchen-1');
        await playground.until(isAssigned(1, 1, 1));
      },
      outcome: "The idle consumer took over the free partition, and continues at the group's committed offset.",
    },
    {
      action: 'Add a second group',
      async run(playground) {
        playground.groups.billing.addConsumer();
        await playground.until((view) => view.groups[1]?.consumers[0]?.recent.length === keys.length, hasNoLag);
      },
      outcome:
        'The group `billing` has its own offsets, so it read all six records. Add consumers to share the work, ' +
        'and add groups to do different work on the same records.',
    },
  ],
  commands: [
    'npx tidelog topics create shared --partitions 3',
    'for i in 1 2 3 4; do npx tidelog consume shared --group cooks --timeout-ms 30000 & done',
    'sleep 15',
    'npx tidelog groups describe cooks --members',
  ],
};

/** Returns a condition: the members of the first group have these numbers of partitions, in descending order. */
function isAssigned(...expected: readonly number[]): (view: View) => boolean {
  return (view) => {
    const members = view.groups[0]?.consumers.filter(({ hasJoined }) => hasJoined) ?? [];
    const counts = members.map(({ partitions }) => partitions.length).sort((a, b) => b - a);
    return sameList(counts, expected);
  };
}
