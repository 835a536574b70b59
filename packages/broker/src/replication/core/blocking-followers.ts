/**
 * Finds the ISR members that block commits and should leave the ISR before replica.lag.time.max.ms has passed.
 *
 * A follower's lag alone does not show that the follower is at fault: the leader may be unreachable, or all brokers may
 * be overloaded. The leader therefore needs a witness, which is another ISR member that has kept up and has records
 * that the lagging follower lacks. The witness also ensures that the ISR keeps at least two members.
 *
 * The only follower in an ISR has no witness. It leaves early only if it has reported a stalled disk itself.
 */
import type { Millis } from '@tidelog/core';
import type { FollowerProgress } from './follower-progress.ts';
import type { ProgressCheck } from './partition-events.ts';

/** `members` are the followers in the committed ISR. */
export function blockingFollowers(members: readonly FollowerProgress[], check: ProgressCheck): FollowerProgress[] {
  if (members.length === 1) {
    return members.filter(({ brokerId, backlog }) => {
      return backlog.ageMs >= check.timeoutMs && check.standingOf(brokerId) === 'diskStalled';
    });
  }
  const lagging = members.filter((one) => one.backlog.ageMs > 0 && one.backlog.ageMs >= allowedLagMs(one, check));
  return lagging.filter(({ backlog }) =>
    members.some((one) => !lagging.includes(one) && !one.backlog.wasSlow(check) && one.logEndOffset >= backlog.mark),
  );
}

function allowedLagMs({ brokerId, logEndOffset }: FollowerProgress, { timeoutMs, standingOf }: ProgressCheck): Millis {
  if (standingOf(brokerId) !== 'trusted') return timeoutMs / 4;
  // The first fetch of a leader epoch takes longer, because the follower may have thousands of elections to apply.
  return logEndOffset === -1 ? 2 * timeoutMs : timeoutMs;
}
