import { leaderLog, type View } from '../cluster/core/view.ts';
import { firstPartition, hasNoLag, isAcknowledged, produce, type Lesson } from './lesson.ts';

export const batching: Lesson = {
  id: 'batching',
  title: 'Batching',
  setup: { partitions: 1, consumers: 1 },
  introduction:
    'Records travel and are stored in **batches**. With `linger.ms=0`, the producer does not wait for a batch ' +
    'to fill.',
  steps: [
    {
      action: 'Send three records',
      async run(playground) {
        await produce(playground, 'ada', 'ada', 'ada');
        await playground.until(hasBatches(3), hasNoLag);
      },
      outcome:
        'Each record traveled alone. That took three requests, three acknowledgments and three batch headers of ' +
        '61 bytes. Now let the producer wait for more records.',
    },
    {
      action: 'Set linger.ms and send four',
      async run(playground) {
        playground.producer.configure({ lingerMs: 3000 });
        for (let i = 0; i < 4; i++) {
          playground.producer.send('bob');
          await playground.simulation.sleep(700);
        }
        await playground.until(isAcknowledged, hasBatches(4), hasNoLag);
      },
      outcome:
        'B1 to B4 shared one request, and stayed one batch on the disks and on the way to the consumer. Batching ' +
        'trades latency for throughput. In production, a few milliseconds are enough.',
    },
  ],
  commands: [
    'npx tidelog topics create batched --partitions 1',
    'npx tidelog produce batched A1',
    'npx tidelog produce batched B1 B2 B3 B4',
    '# Compare the record counts of the batches.',
    'npx tidelog debug dump-log data/broker-1/batched-0/*.log',
  ],
};

function hasBatches(count: number): (view: View) => boolean {
  return (view) => new Set(leaderLog(firstPartition(view))?.records.map(({ batch }) => batch)).size === count;
}
