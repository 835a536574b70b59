import { leaderLog } from '../cluster/core/view.ts';
import {
  firstPartition,
  hasNoLag,
  hasRead,
  isAcknowledged,
  isHealthy,
  isReplicated,
  leaderOf,
  produce,
  type Lesson,
} from './lesson.ts';

export const failover: Lesson = {
  id: 'failover',
  title: 'A failover',
  setup: { partitions: 1, consumers: 1 },
  introduction:
    "The producer and the consumer use only the partition's **leader**. What happens to them when that broker " +
    'crashes?',
  steps: [
    {
      action: 'Send two records',
      async run(playground) {
        await produce(playground, 'ada', 'bob');
        await playground.until(hasNoLag);
      },
      outcome:
        'A1 and B1 are acknowledged. Both followers have copied them, so all three brokers are **in-sync replicas ' +
        '(ISR)**.',
    },
    {
      action: 'Kill the leader and send another',
      async run(playground) {
        playground.brokers.kill(leaderOf(playground.view));
        playground.producer.send('carl');
        await playground.until((view) => leaderLog(firstPartition(view)) === undefined);
      },
      outcome:
        'The leader is gone. The **active controller**, the node that chooses leaders, has not noticed yet. The ' +
        'producer cannot deliver C1, so it keeps the record and will retry.',
    },
    {
      action: 'Wait for the controller',
      async run(playground) {
        await playground.until((view) => leaderLog(firstPartition(view)) !== undefined);
      },
      outcome:
        'The controller lost contact with the broker and **fenced** it: the broker may not lead or be in an ISR. ' +
        'It then chose a new leader from the ISR, which already has A1 and B1.',
    },
    {
      action: 'Continue',
      async run(playground) {
        await playground.until(isAcknowledged, isReplicated, hasRead('A1 B1 C1'), hasNoLag);
      },
      outcome:
        'Both clients found the new leader by themselves. C1 is acknowledged and read, and the applications saw ' +
        'only a delay.',
    },
    {
      action: 'Restart the old leader',
      async run(playground) {
        playground.brokers.restart();
        await playground.until(isHealthy, hasNoLag);
      },
      outcome:
        'The old leader returned as a follower, copied C1 and rejoined the ISR. The **failover** needed no ' +
        'operator, and no record was lost or duplicated.',
    },
  ],
  commands: [
    'npx tidelog topics create failover --replica-assignment 2:3:1',
    'npx tidelog produce failover A1 B1',
    'pkill -KILL -f "$PWD/data/broker-2/server.properties"',
    'npx tidelog produce failover C1',
    'npx tidelog topics describe failover',
    'npx tidelog consume failover --exit',
    '# Before the next lesson, restart the broker with the command that npm start has printed.',
  ],
};
