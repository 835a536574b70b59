import { State } from '@tidelog/console/components';
import type { JSX } from 'preact';
import { healthOf } from '../cluster/core/narration.ts';
import type { View } from '../cluster/core/view.ts';

const counters = [
  { name: 'sent', hint: 'Records that the application passed to the producer', isProblem: false },
  { name: 'acknowledged', hint: 'Records that a leader confirmed. With acks=0, there are none.', isProblem: false },
  { name: 'failed', hint: 'Records for which the producer reported an error to the application', isProblem: true },
  { name: 'lost', hint: "Successfully sent records that are missing from the leader's log", isProblem: true },
  { name: 'duplicated', hint: "Additional copies of records in the leader's log", isProblem: true },
] as const;

/** The cluster's health in one sentence, and the record counters. */
export function Summary({ view }: { view: View }): JSX.Element {
  const { tone, text } = healthOf(view);
  return (
    <div class="summary">
      <p role="status">
        <State tone={tone}>{text}</State>
      </p>
      <ul aria-label="Record counts">
        {counters.map(({ name, hint, isProblem }) => (
          <li key={name} title={hint} class={isProblem && view.counters[name] > 0 ? 'problem' : undefined}>
            <b>{view.counters[name]}</b> {name}
          </li>
        ))}
      </ul>
    </div>
  );
}
