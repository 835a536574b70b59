import type { JSX } from 'preact';
import { countOf } from '../../core/format.ts';
import type { Live } from '../data/use-live-records.ts';
import { ProblemNote } from '../pieces/problem-note.tsx';
import { State } from '../pieces/state.tsx';

/** Whether what is shown is what is written now. */
export function LiveState({ live: { state, skipped, problem } }: { live: Live }): JSX.Element {
  if (state === 'rejected' && problem !== undefined) return <ProblemNote problem={problem} />;
  return (
    <p class="before" role="status">
      {state === 'opening' && <State tone="quiet">Opening the live view</State>}
      {state === 'interrupted' && (
        <State tone="warn">Interrupted. {problem?.detail} The live view goes on by itself when it can.</State>
      )}
      {state === 'following' && <State tone="good">Live: what is written appears here by itself.</State>}
      {skipped > 0 && (
        <span class="quiet"> {countOf(skipped, 'record')} left out: more is written than anybody could read.</span>
      )}
    </p>
  );
}
