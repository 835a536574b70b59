/** The active controller's periodic decisions, which no request triggers. Their records may be split into batches. */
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

/** Excludes fencing, which runs in its own loop because each broker's result depends on the previous one. */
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
