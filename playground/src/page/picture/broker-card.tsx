import { State } from '@tidelog/console/components';
import { Cable, Crown, Power, Scissors, X } from 'lucide-preact';
import type { JSX } from 'preact';
import { isDown, replicaOn, type BrokerView, type PartitionView, type ReplicaView } from '../../cluster/core/view.ts';
import { brokerHost } from '../../cluster/simulation.ts';
import { Action } from '../controls.tsx';
import { Log } from './log.tsx';

const quorumRoles = { active: 'Active controller', standby: 'Standby controller', electing: 'Without a quorum' };

export function BrokerCard({
  broker,
  partitions,
}: {
  broker: BrokerView;
  partitions: readonly PartitionView[];
}): JSX.Element {
  const { id, isIsolated, quorumRole } = broker;
  return (
    <section
      class={`card broker ${isDown(broker) ? 'down' : ''} ${isIsolated ? 'isolated' : ''}`}
      aria-label={`Broker ${id}`}
    >
      <div class="row">
        <h2>Broker {id}</h2>

        <div class="actions">
          {isDown(broker) ? (
            <Action label="Restart" icon={Power} look="primary" run={({ brokers }) => brokers.restart([id])} />
          ) : (
            <Action label="Kill" icon={X} look="danger" run={({ brokers }) => brokers.kill(id)} />
          )}
          {isIsolated ? (
            <Action label="Reconnect" icon={Cable} look="primary" run={({ brokers }) => brokers.restoreLinks([id])} />
          ) : (
            <Action label="Cut links" icon={Scissors} look="danger" run={({ brokers }) => brokers.cutLinks(id)} />
          )}
        </div>
        <div class="row status">
          <BrokerState broker={broker} />
          <small class={`quorum-role ${quorumRole ?? ''}`}>
            {quorumRole === 'active' && <Crown size={13} />}
            {quorumRole && quorumRoles[quorumRole]}
          </small>
        </div>
      </div>
      {partitions.map((partition) => (
        <Replica key={partition.index} partition={partition} brokerId={id} />
      ))}
    </section>
  );
}

function BrokerState({ broker: { state, isIsolated, isFenced } }: { broker: BrokerView }): JSX.Element {
  const fenced = isFenced ? ', fenced' : '';
  if (state === 'killed') return <State tone="bad">killed{fenced}</State>;
  if (state === 'unpowered') return <State tone="bad">no power</State>;
  if (state === 'starting') return <State tone="quiet">starting</State>;
  if (isIsolated) return <State tone="warn">links cut{fenced}</State>;
  return <State tone={isFenced ? 'warn' : 'good'}>running{fenced}</State>;
}

function Replica({ partition, brokerId }: { partition: PartitionView; brokerId: number }): JSX.Element {
  const replica = replicaOn(partition, brokerId);
  const name = `Partition ${partition.index}`;
  if (replica === undefined)
    return (
      <div class="replica absent">
        <small>{name}: no replica</small>
      </div>
    );
  return (
    <div class={`replica ${replica.role}`} role="group" aria-label={name}>
      <div class="caption">
        <h3>{name}</h3>
        <span class="role">{replica.role.replace('-', ' ')}</span>
        <SyncState partition={partition} replica={replica} />
      </div>
      <Log log={replica.log} anchor={`${brokerHost(brokerId)}/${partition.index}`} />
    </div>
  );
}

function SyncState({
  partition: { isr, leader },
  replica,
}: {
  partition: PartitionView;
  replica: ReplicaView;
}): JSX.Element {
  if (replica.role === 'leader') return <small title="The in-sync replicas">ISR {isr.join(', ')}</small>;
  if (replica.role === 'stale-leader' && leader !== undefined) return <small>broker {leader} leads</small>;
  return isr.includes(replica.brokerId) ? <small>in ISR</small> : <small class="out-of-sync">not in ISR</small>;
}
