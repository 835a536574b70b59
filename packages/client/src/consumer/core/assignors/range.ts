import { inOrder, AssignmentBuilder, topicsOf, type Assignor } from './assignor.ts';

/**
 * The `range` assignor (eager). For each topic, each member gets a contiguous range of partitions, and the first
 * members get one extra. Topics with the same subscribers and partition count are co-partitioned, so records with the
 * same key reach the same member.
 */
export const range: Assignor = {
  name: 'range',
  protocol: 'eager',
  assign(subscribers, partitions) {
    const assignments = new AssignmentBuilder(subscribers);
    const members = inOrder(subscribers);
    for (const topic of topicsOf(subscribers, partitions)) {
      const eligible = members.filter(({ topics }) => topics.includes(topic));
      const count = partitions.get(topic) ?? 0;
      const each = Math.floor(count / eligible.length);
      const withOneMore = count % eligible.length;
      let next = 0;
      for (const [index, { memberId }] of eligible.entries()) {
        const end = next + each + (index < withOneMore ? 1 : 0);
        for (; next < end; next++) assignments.add(memberId, topic, next);
      }
    }
    return assignments.result;
  },
};
