import { must } from '@tidelog/base';
import { firstPartition, isAcknowledged, isHealthy, leaderOf, logIs, produce, type Lesson } from './lesson.ts';

export const controller: Lesson = {
  id: 'controller',
  title: 'Losing the controller',
  setup: { partitions: 1, consumers: 0 },
  introduction:
    'The **active controller** chooses the leaders and records the ISRs. Here, every broker is also a ' +
    'controller. The three form a **quorum**, which elects the active one.',
  steps: [
    {
      action: 'Kill the active controller',
      async run(playground) {
        playground.brokers.kill(must(playground.view.controller));
        await playground.until(
          (view) => view.controller !== undefined,
          (view) => firstPartition(view).isr.length === 2,
        );
        await produce(playground, 'ada');
      },
      outcome:
        'Two of three are a majority, so the standbys elected a new active controller. It already had a copy of ' +
        'the metadata. It fenced the dead broker, and A1 was committed as usual.',
    },
    {
      action: "Kill the partition's leader too",
      async run(playground) {
        playground.brokers.kill(leaderOf(playground.view));
        playground.producer.send('bob');
        await playground.simulation.sleep(4000);
        await playground.until((view) => view.controller === undefined);
      },
      outcome:
        'One of three is not a majority. The last node cannot know whether the others are dead or working without ' +
        'it, so it must not act alone. There is no active controller, and B1 waits.',
    },
    {
      action: 'Restart both brokers',
      async run(playground) {
        playground.brokers.restart();
        await playground.until(isAcknowledged, isHealthy, logIs('A1 B1'));
      },
      outcome:
        'The quorum elected an active controller, and B1 arrived. Without a majority, the cluster stops rather ' +
        'than risk your records. Three controllers tolerate one failure, and five tolerate two.',
    },
  ],
  commands: [
    'npx tidelog cluster quorum describe',
    "leader=$(npx tidelog cluster quorum describe | awk '/^Leader/ { print $2 }')",
    'pkill -KILL -f "$PWD/data/broker-$leader/server.properties"',
    'npx tidelog cluster quorum describe --bootstrap-server localhost:9092,localhost:9094',
    '# Before the next lesson, restart the broker with the command that npm start has printed.',
  ],
};
