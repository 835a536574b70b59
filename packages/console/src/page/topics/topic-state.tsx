import type { TopicSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { countText } from '../../core/format.ts';
import { State } from '../pieces/state.tsx';

export function TopicState({ topic }: { topic: TopicSummary }): JSX.Element {
  if (topic.offline > 0) return <State tone="bad">{countText(topic.offline)} without a leader</State>;
  const { underReplicated: lacking } = topic;
  if (lacking > 0) return <State tone="warn">{lacking === 1 ? '1 lacks' : `${countText(lacking)} lack`} a copy</State>;
  return <State tone="good">in sync</State>;
}
