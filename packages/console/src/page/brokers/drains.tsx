/** Shows the progress of broker drains, the reasons for stalls, and the next steps after a drain. */
import type { ConfigChanges, ConfigView, DrainView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countOf, countText } from '../../core/format.ts';
import { Command } from '../components/command.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';
import { useResource } from '../data/use-resource.ts';

/** Shows the drain of the broker whose ID is `of`, or all drains if `of` is omitted. */
export function Drains({ of }: { of?: string }): JSX.Element | null {
  const { data = [] } = useResource<DrainView[]>('/drains', { everyMs: 2000 });
  const shown = data.filter(({ nodeId }) => of === undefined || of === String(nodeId));
  if (shown.length === 0) return null;
  return (
    <section class="drains">
      <h2>Broker drains</h2>
      {shown.map((drain) => (
        <Drain key={drain.nodeId} drain={drain} />
      ))}
    </section>
  );
}

function Drain({ drain }: { drain: DrainView }): JSX.Element {
  const { nodeId, left, moved, inProgress, bytes, reasons } = drain;
  const path = pathOf('brokers', String(nodeId), 'configs');
  const end = useAction((changes: ConfigChanges) => fetchJson<ConfigView[]>(path, { method: 'PATCH', body: changes }));
  return (
    <article>
      <p>
        {left === 0 ? (
          <State tone="good">Broker {nodeId} is drained. It has no partitions and gets no new ones.</State>
        ) : (
          <State tone={reasons.length === 0 ? 'quiet' : 'warn'}>
            Broker {nodeId} still has {countOf(left, 'partition')}
            {moved > 0 && `; ${countText(moved)} moved`}
          </State>
        )}
      </p>
      {left > 0 && (
        <>
          <progress max={moved + left} value={moved} aria-label={`Partitions moved off broker ${nodeId}`} />
          <p class="quiet">
            {inProgress > 0 && `${countText(inProgress)} being reassigned, `}
            {bytesText(bytes)} left to replicate
          </p>
        </>
      )}
      {reasons.length > 0 && (
        <div class="note">
          <p>The drain is stalled:</p>
          {reasons.map((reason) => (
            <p key={reason} class="quiet">
              {reason}
            </p>
          ))}
        </div>
      )}
      {left === 0 && <p class="quiet">To decommission the broker, stop it and unregister it.</p>}
      <div class="fields">
        <Command text={left === 0 ? `cluster unregister --id ${nodeId}` : `brokers drain ${nodeId}`} />
        <button type="button" disabled={end.isRunning} onClick={() => end.run({ 'cordoned.log.dirs': null })}>
          Uncordon broker
        </button>
      </div>
      {end.problem !== undefined && <ProblemNote problem={end.problem} />}
    </article>
  );
}
