import { countText } from '@tidelog/base/format';
import type { TopicSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { State } from '../components/state.tsx';
import { useIsOutdated } from '../health/use-findings.ts';

export function TopicState({ topic }: { topic: Pick<TopicSummary, 'offline' | 'underReplicated'> }): JSX.Element {
  if (useIsOutdated()) return <State tone="quiet">unknown</State>;
  if (topic.offline > 0) return <State tone="bad">{countText(topic.offline)} offline</State>;
  if (topic.underReplicated > 0) return <State tone="warn">{countText(topic.underReplicated)} under-replicated</State>;
  return <State tone="good">in sync</State>;
}
