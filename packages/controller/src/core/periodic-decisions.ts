/**
 * The decisions that the active controller makes on a timer instead of in response to a request. Their records may be
 * split into several batches.
 */
import type { MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext } from './decision.ts';
import { decideBalancePreferredLeaders } from './decisions/balance-preferred-leaders.ts';
import { decideRemoveExpiredTokens } from './decisions/delegation-tokens.ts';
import { decideReplaceLostReplicas } from './decisions/replace-lost-replicas.ts';
import { decideMissingLeaders } from './decisions/missing-leaders.ts';
import type { PeriodicWork } from './periodic-work.ts';

export interface PeriodicDecision {
  readonly records: readonly MetadataRecord[];
  /** True if more work of the same kind remains for a later event loop iteration. */
  readonly unfinished?: boolean;
  /** A warning to log. */
  readonly notice?: string | undefined;
}

/** Excludes fencing, which has its own loop because brokers must be fenced one at a time. */
type PeriodicTask = Exclude<PeriodicWork, 'fenceStaleBrokers'>;

const decisions: Readonly<Record<PeriodicTask, (context: DecisionContext) => PeriodicDecision>> = {
  balancePreferredLeaders: decideBalancePreferredLeaders,
  electMissingLeaders: (context) => ({ records: decideMissingLeaders(context) }),
  replaceLostReplicas: decideReplaceLostReplicas,
  removeExpiredTokens: (context) => ({ records: decideRemoveExpiredTokens(context) }),
};

export function decidePeriodic(work: PeriodicTask, context: DecisionContext): PeriodicDecision {
  return decisions[work](context);
}
