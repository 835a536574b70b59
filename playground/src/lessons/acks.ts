import type { View } from '../cluster/core/view.ts';
import {
  firstPartition,
  hasNoLag,
  hasRead,
  isAcknowledged,
  isHealthy,
  leaderOf,
  logIs,
  produce,
  type Lesson,
} from './lesson.ts';

export const acks: Lesson = {
  id: 'acks',
  title: 'Losing a record with acks=1',
  setup: { partitions: 1, consumers: 1, producer: { acks: 1 } },
  introduction:
    'With `acks=1`, the leader acknowledges a record without waiting for its followers. That is faster, and ' +
    'it is safe only as long as the leader stays the leader.',
  steps: [
    {
      action: 'Isolate the leader and send',
      async run(playground) {
        playground.brokers.cutLinks(leaderOf(playground.view));
        playground.producer.send('ada');
        await playground.until(isAcknowledged, logIs('A1'));
      },
      outcome:
        'The producer has its acknowledgment and has forgotten A1. However, only the isolated leader has the ' +
        'record.',
    },
    {
      action: 'Wait for the failover',
      async run(playground) {
        await playground.until(hasStaleLeader, ({ counters }) => counters.lost === 1);
      },
      outcome:
        'The controller chose a new leader, which never received A1. The old one is now a **stale leader**: it ' +
        'does not know that it has been replaced.',
    },
    {
      action: 'Restore the links',
      async run(playground) {
        playground.brokers.restoreLinks();
        await playground.until(isHealthy, logIs(''));
      },
      outcome:
        'The old leader became a follower and **truncated** its log to match the new leader. A1 was acknowledged, ' +
        'and it is lost. Now try the same fault with `acks=all`.',
    },
    {
      action: 'Repeat with acks=all',
      async run(playground) {
        playground.producer.configure({ acks: 'all' });
        await produce(playground, 'bob');
        playground.brokers.cutLinks(leaderOf(playground.view));
        playground.producer.send('carl');
        await playground.until(logIs('B1 C1'));
      },
      outcome:
        'B1 arrived before the fault. C1 is only on the isolated leader, as A1 was. This time there is no ' +
        'acknowledgment, so the producer still has the record.',
    },
    {
      action: 'Fail over and restore the links',
      async run(playground) {
        await playground.until(hasStaleLeader);
        playground.brokers.restoreLinks();
        await playground.until(isAcknowledged, isHealthy, hasRead('B1 C1'), hasNoLag);
      },
      outcome:
        'The producer retried C1 on the new leader. The same fault lost A1 with `acks=1`, and lost nothing with ' +
        '`acks=all`, which is the default.',
    },
  ],
  commands: [
    'npx tidelog topics create risky --replica-assignment 2:3 --config min.insync.replicas=1',
    '# Run these together, before the frozen follower leaves the ISR.',
    'pkill -STOP -f "$PWD/data/broker-3/server.properties"; sleep 0.5',
    'npx tidelog produce risky A1 --request-required-acks 1',
    'pkill -KILL -f "$PWD/data/broker-2/server.properties"',
    'pkill -CONT -f "$PWD/data/broker-3/server.properties"',
    '# This prints nothing, because A1 is lost.',
    'npx tidelog consume risky --exit',
    '# Before the next lesson, restart the broker with the command that npm start has printed.',
  ],
};

function hasStaleLeader(view: View): boolean {
  return firstPartition(view).replicas.some(({ role }) => role === 'stale-leader');
}
