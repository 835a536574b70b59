import type { JSX } from 'preact';
import { countOf } from '../../core/format.ts';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import type { Live } from '../data/use-live-records.ts';

/** Shows the connection state of the live view. */
export function LiveState({ live: { state, skipped, problem } }: { live: Live }): JSX.Element {
  if (state === 'rejected' && problem !== undefined) return <ProblemNote problem={problem} />;
  return (
    <p class="before" role="status">
      {state === 'opening' && <State tone="quiet">Connecting to the live stream</State>}
      {state === 'interrupted' && <State tone="warn">Interrupted. {problem?.detail} Reconnecting automatically.</State>}
      {state === 'following' && <State tone="good">Live: new records appear automatically.</State>}
      {skipped > 0 && (
        <span class="quiet"> {countOf(skipped, 'record')} skipped because the topic is too busy to display.</span>
      )}
    </p>
  );
}
