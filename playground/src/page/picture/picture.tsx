/** The picture of the cluster. Records flow from the producer at the top, through the brokers, to the consumers. */
import { Plus } from 'lucide-preact';
import type { JSX } from 'preact';
import { groupNames } from '../../cluster/core/settings.ts';
import type { View } from '../../cluster/core/view.ts';
import { Action } from '../controls.tsx';
import type { Player } from '../player.ts';
import { BrokerCard } from './broker-card.tsx';
import { Flights } from './flights.tsx';
import { GroupCard } from './group-card.tsx';
import { Legend } from './log.tsx';
import { ProducerCard } from './producer-card.tsx';
import { QuorumBar } from './quorum-bar.tsx';
import { TopicBar } from './topic-bar.tsx';

export function Picture({ player, view }: { player: Player; view: View }): JSX.Element {
  const nextGroup = groupNames[view.groups.length];
  return (
    <div class="picture">
      <ProducerCard producer={view.producer} />
      <div class="servers">
        <TopicBar view={view} />
        <div class="brokers">
          {view.brokers.map((broker) => (
            <BrokerCard key={broker.id} broker={broker} partitions={view.partitions} />
          ))}
        </div>
        <QuorumBar view={view} />
      </div>
      {view.groups.map((group) => (
        <GroupCard key={group.name} group={group} />
      ))}
      <div class="row">
        <Legend />
        {nextGroup && <Action label="Add group" icon={Plus} run={({ groups }) => groups[nextGroup].addConsumer()} />}
      </div>
      <Flights player={player} />
    </div>
  );
}
