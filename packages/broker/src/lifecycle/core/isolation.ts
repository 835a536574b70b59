/**
 * Decides whether a leader that gets no heartbeat responses has been replaced. The controllers may merely be down, and
 * the leader must then keep serving, so the decision rests on the metadata of its in-sync followers.
 */

/**
 * The result of a DescribeCluster request to one follower.
 *
 * - `listed`, `omitted`: the response does or does not contain this broker. Responses omit fenced brokers.
 * - `fetching`: the request failed, but the follower still fetches from this broker, as it does during a DNS outage.
 * - `closedPort`: the follower's host is reachable, but its process is down or a firewall rejects the connection.
 * - `silent`: any other failure.
 */
export type FollowerView = 'listed' | 'omitted' | 'fetching' | 'closedPort' | 'silent';

export function isIsolated(
  views: readonly FollowerView[],
  { hasSessionExpired }: { hasSessionExpired: boolean },
): boolean {
  const count = (wanted: FollowerView): number => views.filter((view) => view === wanted).length;
  if (count('omitted') > count('listed')) return true;
  return hasSessionExpired && views.length > 0 && count('silent') === views.length;
}
