import { must } from '@tidelog/base';
import { travelMs } from '../cluster/wiretap.ts';
import {
  firstPartition,
  hasNoLag,
  hasRead,
  isAcknowledged,
  isHealthy,
  isReplicated,
  leaderOf,
  logIs,
  type Lesson,
} from './lesson.ts';

export const replication: Lesson = {
  id: 'replication',
  title: 'Replication and the high watermark',
  setup: { partitions: 1, consumers: 1 },
  introduction:
    'Each broker has a **replica** of this partition. The **leader** accepts the writes, and the ' +
    '**followers** copy them. The replicas that keep up are the **in-sync replicas (ISR)**.',
  steps: [
    {
      action: 'Send a record',
      async run(playground) {
        playground.producer.send('ada');
        await playground.until(logIs('A1'));
        await playground.simulation.sleep(travelMs / 3);
      },
      outcome:
        'Time has stopped with A1 on its way to the followers. Only the leader has stored it, so it is ' +
        '**uncommitted**. The producer has no acknowledgment, and the consumer cannot read it.',
    },
    {
      action: 'Continue',
      async run(playground) {
        await playground.until(isAcknowledged, isReplicated, hasNoLag);
      },
      outcome:
        'The whole ISR has A1, so the leader moved the **high watermark**, the vertical bar, past it. Only then ' +
        'did it acknowledge the record and serve it to the consumer.',
    },
    {
      action: 'Isolate a follower and send',
      async run(playground) {
        const { view } = playground;
        const follower = view.brokers.find(({ id }) => id !== leaderOf(view) && id !== view.controller);
        playground.brokers.cutLinks(must(follower).id);
        playground.producer.send('bob');
        await playground.until(
          (now) => firstPartition(now).replicas.filter(({ log }) => log.endOffset === 2).length === 2,
        );
      },
      outcome:
        'Two replicas have B1, but the high watermark cannot move. The isolated follower is still in the ISR, and ' +
        'the leader waits for every member.',
    },
    {
      action: 'Wait',
      async run(playground) {
        await playground.until(
          (view) => firstPartition(view).isr.length === 2,
          isAcknowledged,
          isReplicated,
          hasRead('A1 B1'),
        );
      },
      outcome:
        'After a few seconds, the follower was removed from the ISR, and B1 was committed without it. Two in-sync ' +
        'replicas satisfy `min.insync.replicas=2`. With one, the leader would reject these writes.',
    },
    {
      action: 'Restore the links',
      async run(playground) {
        playground.brokers.restoreLinks();
        await playground.until(isHealthy, hasNoLag);
      },
      outcome:
        'The follower fetched B1 and rejoined the ISR. Every member of the ISR has every committed record, so any ' +
        'of them can replace the leader.',
    },
  ],
  commands: [
    'npx tidelog topics create replicated --replica-assignment 1:2:3',
    '# Freeze a follower.',
    'pkill -STOP -f "$PWD/data/broker-3/server.properties"',
    'npx tidelog produce replicated A1',
    'npx tidelog topics describe replicated',
    'pkill -CONT -f "$PWD/data/broker-3/server.properties"',
  ],
};
