/**
 * The `range` assignor (eager). For each topic, each member gets a contiguous range of partitions, and the first
 * members get one extra. Topics with the same subscribers and partition count are co-partitioned, so records with the
 * same key reach the same member.
 */
import { inOrder, Shares, topicsOf, type Assignor } from './assignor.ts';

export const range: Assignor = {
  name: 'range',
  protocol: 'eager',
  assign(subscribers, partitions) {
    const shares = new Shares(subscribers);
    const members = inOrder(subscribers);
    for (const topic of topicsOf(subscribers, partitions)) {
      const takers = members.filter(({ topics }) => topics.includes(topic));
      const count = partitions.get(topic) ?? 0;
      const each = Math.floor(count / takers.length);
      const withOneMore = count % takers.length;
      let next = 0;
      for (const [index, { memberId }] of takers.entries()) {
        const end = next + each + (index < withOneMore ? 1 : 0);
        for (; next < end; next++) shares.give(memberId, topic, next);
      }
    }
    return shares.result;
  },
};
