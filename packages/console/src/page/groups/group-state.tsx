import type { GroupSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { State } from '../components/state.tsx';
import { useFindings } from '../health/use-findings.ts';
import { toneOf } from '../overview/verdict.ts';

const problems: Readonly<Record<string, string>> = {
  'group-blocked': 'blocked',
  'group-offset-unchanged': 'offset unchanged',
  'group-slow': 'slow',
  'records-skipped': 'missed records',
  'group-rebalancing': 'rebalancing',
  'frequent-rebalances': 'rebalances often',
  'dead-letters-failing': 'dead letters failing',
  'share-partition-paused': 'paused by failures',
  'queue-without-workers': 'not consuming',
  'group-without-members': 'not consuming',
  'group-without-commits': 'progress unknown',
};

/** Shows Kafka's group state and any finding about the group, because a `Stable` group can still be stuck. */
export function GroupState({ group }: { group: Pick<GroupSummary, 'groupId' | 'state' | 'lag'> }): JSX.Element {
  const { groupId, state, lag } = group;
  const findings = useFindings();
  const found = findings?.find((one) => one.group === groupId);
  if (found !== undefined) return <State tone={toneOf(found)}>{`${state}, ${problems[found.cause]}`}</State>;
  if (state === 'Empty' || state === 'Dead') return <State tone="quiet">{state}</State>;
  const isKnown = findings !== undefined && lag !== undefined;
  const stableTone = isKnown ? 'good' : 'quiet';
  return <State tone={state === 'Stable' ? stableTone : 'warn'}>{state}</State>;
}
