import { travelMs } from '../cluster/wiretap.ts';
import { hasNoLag, hasRead, isAcknowledged, isReplicated, logIs, produce, type Lesson } from './lesson.ts';

export const idempotence: Lesson = {
  id: 'idempotence',
  title: 'Retries and idempotence',
  setup: { partitions: 1, consumers: 1, producer: { idempotent: false } },
  introduction:
    'A producer that gets no acknowledgment cannot know whether its record was stored, so it retries. This ' +
    'producer has idempotence turned off.',
  steps: [
    {
      action: 'Send, and drop the acknowledgment',
      async run(playground) {
        playground.producer.dropNextAcknowledgment();
        playground.producer.send('ada');
        await playground.until(logIs('A1'), () =>
          playground.simulation.wiretap.flights.some(({ isBlocked }) => isBlocked()),
        );
        await playground.simulation.sleep(travelMs / 2);
      },
      outcome:
        'A1 is committed, and on its way to the consumer. But the connection breaks before the acknowledgment ' +
        'arrives, so the producer still has A1.',
    },
    {
      action: 'Let the producer retry',
      async run(playground) {
        await playground.until(isAcknowledged, isReplicated, hasRead('A1 A1'), hasNoLag);
      },
      outcome:
        'To the leader, the retry looked like a new record. A1 is now in the log twice, and the kitchen cooks ' +
        "Ada's order twice.",
    },
    {
      action: 'Repeat with idempotence',
      async run(playground) {
        playground.producer.configure({ idempotent: true });
        playground.producer.dropNextAcknowledgment();
        await produce(playground, 'bob');
        await playground.until(logIs('A1 A1 B1'), hasNoLag);
      },
      outcome:
        'B1 was also sent twice, but stored once. An **idempotent** producer numbers its batches, so the leader ' +
        'recognized the retry and only repeated the acknowledgment. This is the default.',
    },
  ],
  commands: [
    'npx tidelog topics create retried --partitions 1',
    '# acks=1 turns idempotence off.',
    'npx tidelog produce retried A1 --request-required-acks 1',
    'npx tidelog produce retried B1',
    '# Only B1 has the producer ID and sequence that identify a retry.',
    'npx tidelog debug dump-log data/broker-1/retried-0/*.log',
  ],
};
