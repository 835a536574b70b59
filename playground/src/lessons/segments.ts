import { isReplicated, logIs, produce, type Lesson } from './lesson.ts';

export const segments: Lesson = {
  id: 'segments',
  title: 'Segments, retention and compaction',
  setup: { partitions: 1, consumers: 0 },
  introduction:
    'A broker stores a partition in files called **segments**. A segment normally holds a gigabyte. Here, it ' +
    'holds four records.',
  steps: [
    {
      action: 'Send nine records',
      async run(playground) {
        await produce(playground, 'ada', 'bob', 'ada', 'bob', 'ada', 'bob', 'ada', 'ada', 'carl');
      },
      outcome:
        'Each outlined box is one segment. The broker appends only to the newest, the **active segment**. There ' +
        'are two ways to keep the log from growing forever.',
    },
    {
      action: 'Limit the log to 300 bytes',
      async run(playground) {
        playground.topic.configure('retention.bytes', '300');
        await playground.until(logIs('A3 B3 A4 A5 C1'), isReplicated);
      },
      outcome:
        '**Retention** deleted the oldest segment as a whole, although no consumer had read it. The log now ' +
        "starts at offset 4. Retention can limit a log's size or its age.",
    },
    {
      action: 'Switch to compaction',
      async run(playground) {
        playground.topic.configure('cleanup.policy', 'compact');
        await playground.until(logIs('B3 A5 C1'), isReplicated);
      },
      outcome:
        '**Compaction** keeps the newest record of each key, so A5 replaced A3 and A4. The remaining records keep ' +
        'their offsets. Use it for topics that hold the current state of something.',
    },
  ],
  commands: [
    'npx tidelog topics create latest --partitions 1 --config cleanup.policy=compact,segment.ms=1000',
    'npx tidelog produce latest --key ada A1 A2 A3',
    'sleep 2',
    'npx tidelog produce latest --key bob B1',
    'ls data/broker-1/latest-0/*.log',
    '# Wait for the log cleaner.',
    'sleep 45',
    'npx tidelog consume latest --key --exit',
  ],
};
