/** Summarizes the cluster's health in one sentence, with advice if it is unhealthy. */
import { countText } from '@tidelog/base/format';
import { causes, type Cause } from '@tidelog/operations/causes';
import type { BrokerView, ClusterView, Finding } from '@tidelog/operations/views';
import type { Tone } from '../components/state.tsx';

export interface Verdict {
  readonly tone: Tone;
  readonly text: string;
  readonly advice?: string;
  /** The findings that the verdict does not cover. */
  readonly others: readonly Finding[];
}

const tones = { error: 'bad', unknown: 'quiet', warning: 'warn', info: 'quiet' } as const;

export const toneOf = ({ severity }: Finding): Tone => tones[severity];

/** The verdict when the console's broker does not respond, so that the last response may be outdated. */
export const staleVerdict: Verdict = {
  tone: 'quiet',
  text: 'The state of the cluster is unknown, because this console does not respond.',
  advice: 'Its broker may be down or paused. Open the console of another broker, or run "tidelog doctor".',
  others: [],
};

export function verdictOn({
  findings,
  partitions,
  offline,
  underReplicated,
  isRestricted,
}: Pick<ClusterView, 'findings' | 'partitions' | 'offline' | 'underReplicated'> & {
  readonly isRestricted?: boolean;
}): Verdict {
  const [first, ...others] = findings;
  if (first !== undefined && first.severity !== 'info') {
    return { tone: toneOf(first), ...headlineOf(first), others };
  }
  if (offline === undefined)
    return { tone: 'quiet', text: 'The state of the partitions is unknown.', others: findings };
  // The findings can be older than the partition states, or hidden from this user.
  if (offline.count > 0) return { tone: 'bad', text: 'Some partitions are offline.', others: findings };
  if ((underReplicated?.count ?? 0) > 0)
    return { tone: 'warn', text: 'Some partitions are under-replicated.', others: findings };
  if (isRestricted === true) {
    const text = partitions === 0 ? 'No topic is visible to you.' : 'The partitions that you may describe are in sync.';
    return {
      tone: partitions === 0 ? 'quiet' : 'good',
      text,
      advice: 'Your ACLs can hide other topics.',
      others: findings,
    };
  }
  const inSync = partitions === 1 ? '1 partition is in sync.' : `All ${countText(partitions)} partitions are in sync.`;
  return { tone: 'good', text: partitions === 0 ? 'Ready for the first topic.' : inSync, others: findings };
}

const maxHeadlineLength = 80;

/** The headline is the problem's first sentence, or the summary of its cause if that sentence is long. */
function headlineOf({ cause, problem, remedy }: Finding): Pick<Verdict, 'text' | 'advice'> {
  const [text = '', ...rest] = problem.split(/(?<=\.) (?=[A-Z])/);
  if (text.length <= maxHeadlineLength) return { text, advice: [...rest, remedy].join(' ') };
  return { text: `${causes[cause as Cause].summary}.`, advice: `${problem} ${remedy}` };
}

/** Returns true if sums over partitions may be too low, because some partitions are offline or in an unknown state. */
export const isIncomplete = ({ offline }: Pick<ClusterView, 'offline'>): boolean => offline?.count !== 0;

export function rolesText({ isVoter }: Pick<BrokerView, 'isVoter'>, isActiveController: boolean): string {
  if (isActiveController) return 'broker, active controller';
  if (isVoter === undefined) return 'unknown';
  return isVoter ? 'broker, controller' : 'broker';
}
