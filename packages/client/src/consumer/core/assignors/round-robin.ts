import { inOrder, AssignmentBuilder, topicsOf, type Assignor } from './assignor.ts';

/** The `roundrobin` assignor (eager). Assigns the partitions of all topics to their subscribers in rotation. */
export const roundRobin: Assignor = {
  name: 'roundrobin',
  protocol: 'eager',
  assign(subscribers, partitions) {
    const assignments = new AssignmentBuilder(subscribers);
    const members = inOrder(subscribers);
    let turn = 0;
    for (const topic of topicsOf(subscribers, partitions)) {
      const count = partitions.get(topic) ?? 0;
      for (let partition = 0; partition < count; partition++) {
        // This loop terminates because `topicsOf` returns only topics with a subscriber.
        while (members[turn % members.length]?.topics.includes(topic) !== true) turn++;
        assignments.add(members[turn % members.length]?.memberId ?? '', topic, partition);
        turn++;
      }
    }
    return assignments.result;
  },
};
