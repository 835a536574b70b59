/** Brokers that are being emptied: how far that is, why nothing moves, and what is to be done in the end. */
import type { ConfigChanges, ConfigView, DrainView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countOf, countText } from '../../core/format.ts';
import { ask, pathOf } from '../data/ask.ts';
import { useAction } from '../data/use-action.ts';
import { useResource } from '../data/use-resource.ts';
import { Command } from '../pieces/command.tsx';
import { ProblemNote } from '../pieces/problem-note.tsx';
import { State } from '../pieces/state.tsx';

/** Of all brokers, or of one. */
export function Drains({ of }: { of?: string }): JSX.Element | null {
  const { data = [] } = useResource<DrainView[]>('/drains', { everyMs: 2000 });
  const shown = data.filter(({ nodeId }) => of === undefined || of === String(nodeId));
  if (shown.length === 0) return null;
  return (
    <section class="drains">
      <h2>Being emptied</h2>
      {shown.map((drain) => (
        <Drain key={drain.nodeId} drain={drain} />
      ))}
    </section>
  );
}

function Drain({ drain }: { drain: DrainView }): JSX.Element {
  const { nodeId, left, moved, inProgress, bytes, reasons } = drain;
  const path = pathOf('brokers', String(nodeId), 'configs');
  const end = useAction((changes: ConfigChanges) => ask<ConfigView[]>(path, { method: 'PATCH', body: changes }));
  return (
    <article>
      <p>
        {left === 0 ? (
          <State tone="good">Broker {nodeId} holds no partitions, and gets no new ones.</State>
        ) : (
          <State tone={reasons.length === 0 ? 'quiet' : 'warn'}>
            Broker {nodeId} still has {countOf(left, 'partition')}
            {moved > 0 && `; ${countText(moved)} have left it`}
          </State>
        )}
      </p>
      {left > 0 && (
        <>
          <progress max={moved + left} value={moved} aria-label={`Partitions that have left broker ${nodeId}`} />
          <p class="quiet">
            {inProgress > 0 && `${countText(inProgress)} on the way, `}
            {bytesText(bytes)} to copy
          </p>
        </>
      )}
      {reasons.length > 0 && (
        <div class="note">
          <p>Nothing moves:</p>
          {reasons.map((reason) => (
            <p key={reason} class="quiet">
              {reason}
            </p>
          ))}
        </div>
      )}
      {left === 0 && <p class="quiet">To take it out of the cluster, stop it and unregister it.</p>}
      <div class="fields">
        <Command text={left === 0 ? `cluster unregister --id ${nodeId}` : `brokers drain ${nodeId}`} />
        <button type="button" disabled={end.isRunning} onClick={() => end.run({ 'cordoned.log.dirs': null })}>
          Let it have partitions again
        </button>
      </div>
      {end.problem !== undefined && <ProblemNote problem={end.problem} />}
    </article>
  );
}
