/**
 * `range`: of each topic every member gets a run of neighboring partitions, the first members one more. Topics with
 * the same subscribers and as many partitions are shared out alike, so that records with the same key meet in one
 * member.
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
