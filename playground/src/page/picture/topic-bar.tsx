import type { JSX } from 'preact';
import { topic as topicName } from '../../cluster/core/settings.ts';
import type { View } from '../../cluster/core/view.ts';
import { Setting } from '../controls.tsx';

const configs = [
  { name: 'min.insync.replicas', options: ['1', '2', '3'], hint: 'With fewer in-sync replicas, nothing is committed' },
  {
    name: 'flush.before.ack',
    options: ['true', 'false'],
    hint: 'Syncs records to disk first, so that they survive a power cut. It is off with npm start.',
  },
  {
    name: 'cleanup.policy',
    options: ['delete', 'compact'],
    hint: 'Delete old segments, or keep the newest record per key',
  },
  {
    name: 'retention.bytes',
    options: ['300', '3000'],
    hint: 'The size above which the delete policy removes segments',
  },
] as const;

export function TopicBar({ view }: { view: View }): JSX.Element {
  return (
    <section class="row topic" aria-label="Topic">
      <h2>
        Topic <code>{topicName}</code>
      </h2>
      <div class="settings">
        <Setting
          name="Replication factor"
          hint="How many brokers store each partition"
          value={view.topic.replicationFactor}
          options={[1, 2, 3]}
          apply={({ topic }, value) => topic.setReplicationFactor(value)}
        />
        {configs.map((config) => (
          <Setting<string>
            key={config.name}
            {...config}
            value={view.topic[config.name]}
            apply={({ topic }, value) => topic.configure(config.name, value)}
          />
        ))}
      </div>
    </section>
  );
}
