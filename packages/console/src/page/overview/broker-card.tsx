import type { BrokerView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countText, durationText } from '../../core/format.ts';
import { linkTo } from '../app/route.ts';
import { DiskBar } from '../pieces/disk-bar.tsx';
import { State } from '../pieces/state.tsx';

export function BrokerCard({ broker, isController }: { broker: BrokerView; isController: boolean }): JSX.Element {
  const { nodeId, host, port, rack, state, since, isDrained, leaders, replicas, bytes, disk } = broker;
  const forHow = since === undefined ? '' : ` for ${durationText(Math.max(1000, Date.now() - since))}`;
  return (
    <article class="card">
      <h2>
        <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
        <State tone={state === 'up' ? 'good' : 'bad'}>
          {state === 'up' ? 'up' : 'away'}
          {forHow}
        </State>
      </h2>
      <p class="mono quiet">
        {host}:{port}
        {rack === null ? '' : `, ${rack}`}
      </p>
      <dl>
        <dt>Leads</dt>
        <dd>
          {countText(leaders)} of {countText(replicas)} partitions
        </dd>
        <dt>Role</dt>
        <dd>{isController ? 'broker, active controller' : 'broker'}</dd>
        <dt>Logs</dt>
        <dd>{bytes === undefined ? 'unknown' : bytesText(bytes)}</dd>
        {isDrained && (
          <>
            <dt>Drain</dt>
            <dd>
              <a href={linkTo(['brokers'])}>{replicas === 0 ? 'is empty' : 'is being emptied'}</a>
            </dd>
          </>
        )}
      </dl>
      {disk !== undefined && <DiskBar {...disk} />}
    </article>
  );
}
