/** Words the warnings about the existing jobs that a queue's new retention can delete. It also runs in the browser. */
import { countText } from '@tidelog/base/format';
import { exactDurationText } from '@tidelog/base/units';
import type { QueueStatus } from '../../views/queues.ts';

type FinishedState = keyof QueueStatus['retention'];

/**
 * Returns a sentence for each limit that can delete existing jobs. The warning about an age has no figure, because a
 * queue's status does not include the ages of its finished jobs.
 */
export function jobLossWarnings(
  status: Pick<QueueStatus, FinishedState | 'retention'>,
  state: FinishedState,
  { count = Infinity, ageMs = Infinity }: { readonly count?: number | undefined; readonly ageMs?: number | undefined },
): string[] {
  const jobs = status[state];
  const currentAgeMs = status.retention[state].ageMs ?? Infinity;
  const warnings: string[] = [];
  if (jobs > count) {
    const amount =
      jobs === 1 ? `the only ${state} job` : `${countText(jobs - count)} of the ${countText(jobs)} ${state} jobs`;
    warnings.push(`A limit of ${countText(count)} deletes ${amount}.`);
  }
  if (jobs > 0 && ageMs < currentAgeMs) {
    warnings.push(`A retention of ${exactDurationText(ageMs)} can delete existing ${state} jobs.`);
  }
  return warnings;
}
