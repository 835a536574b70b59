import type { BrokerView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countText, durationText } from '../../core/format.ts';
import { linkTo } from '../app/route.ts';
import { DiskBar } from '../components/disk-bar.tsx';
import { State } from '../components/state.tsx';

export function BrokerCard({ broker, isController }: { broker: BrokerView; isController: boolean }): JSX.Element {
  const { nodeId, host, port, rack, state, since, isDrained, leaders, replicas, bytes, disk } = broker;
  const duration = since === undefined ? '' : ` for ${durationText(Math.max(1000, Date.now() - since))}`;
  return (
    <article class="card">
      <h2>
        <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
        <State tone={state === 'up' ? 'good' : 'bad'}>
          {state}
          {duration}
        </State>
      </h2>
      <p class="mono quiet">
        {host}:{port}
        {rack === null ? '' : `, ${rack}`}
      </p>
      <dl>
        <dt>Leader of</dt>
        <dd>
          {countText(leaders)} of {countText(replicas)} partitions
        </dd>
        <dt>Role</dt>
        <dd>{isController ? 'broker, active controller' : 'broker'}</dd>
        <dt>Log size</dt>
        <dd>{bytes === undefined ? 'unknown' : bytesText(bytes)}</dd>
        {isDrained && (
          <>
            <dt>Drain</dt>
            <dd>
              <a href={linkTo(['brokers'])}>{replicas === 0 ? 'complete' : 'in progress'}</a>
            </dd>
          </>
        )}
      </dl>
      {disk !== undefined && <DiskBar {...disk} />}
    </article>
  );
}
