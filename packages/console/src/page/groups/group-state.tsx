import type { JSX } from 'preact';
import { State } from '../components/state.tsx';

export function GroupState({ state }: { state: string }): JSX.Element {
  const tone = state === 'Stable' ? 'good' : state === 'Empty' || state === 'Dead' ? 'quiet' : 'warn';
  return <State tone={tone}>{state}</State>;
}
