import { durationText } from '@tidelog/base/format';
import type { BrokerView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { State } from '../components/state.tsx';

/** `isStale` is true if the last request for the broker's state failed. */
export function BrokerState({ broker, isStale }: { broker: BrokerView; isStale: boolean }): JSX.Element {
  const { state, since } = broker;
  if (isStale || state === 'unknown') return <State tone="quiet">unknown</State>;
  const duration = since === undefined ? '' : ` for ${durationText(Math.max(1000, Date.now() - since))}`;
  return <State tone={state === 'up' ? 'good' : 'bad'}>{`${state}${duration}`}</State>;
}
