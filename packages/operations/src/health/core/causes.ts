/**
 * The causes that the health model distinguishes, with root causes before their consequences. Each has a summary and
 * advice that name no node, topic or group. They replace the details that a reader is not authorized to see.
 *
 * A finding states what was observed. Its advice must be safe in every situation that can produce that observation, so
 * the general advice here never discards data.
 */
import type { Finding } from '../../views/health.ts';

export interface CauseDescription {
  readonly severity: Finding['severity'];
  readonly summary: string;
  readonly advice: string;
  /** True if the details of a finding can name topics, groups, transactional IDs or principals. */
  readonly isSensitive?: true;
}

export const causes = {
  'cannot-connect': {
    severity: 'error',
    summary: 'A client cannot connect to a broker',
    advice: 'Check the broker log, and any firewall or proxy between the broker and this machine.',
  },
  'identity-provider': {
    severity: 'error',
    summary: 'OAuth tokens cannot be obtained or verified',
    advice: 'Check the identity provider and the sasl.oauthbearer settings. Authentication resumes when it responds.',
  },
  'no-quorum': {
    severity: 'error',
    summary: 'No active controller is reachable',
    advice: 'Start the controllers that are down, or repair the network between them.',
  },
  'network-partition': {
    severity: 'error',
    summary: 'Running nodes cannot reach each other',
    advice: 'Check the network, firewalls and inter-node TLS and SASL settings between these nodes.',
  },
  'node-down': {
    severity: 'error',
    summary: 'A node is down',
    advice: 'Check the end of its log and start it. Its replicas catch up automatically.',
  },
  'node-unresponsive': {
    severity: 'error',
    summary: 'A node does not respond',
    advice: 'Check whether its process is paused or blocked, and whether the network to its host works.',
  },
  'advertised-listener': {
    severity: 'error',
    summary: 'A running broker cannot be reached at its advertised address',
    advice: 'Check advertised.listeners of the broker, and the network path to that address.',
  },
  'disk-failed': {
    severity: 'error',
    summary: 'A log directory is offline',
    advice:
      'Check the mount and the kernel log, and keep the files (docs/operate/troubleshooting-storage.md#disk-failure).',
  },
  'disk-full': {
    severity: 'error',
    summary: 'A disk is nearly full, and the broker rejects writes to it',
    advice: 'Add disk space, or free some. Writes resume automatically.',
    isSensitive: true,
  },
  'disk-hung': {
    severity: 'error',
    summary: 'A disk does not complete writes',
    advice: 'Check the device or network volume. The node recovers when the disk responds.',
  },
  'disk-slow': {
    severity: 'error',
    summary: 'A disk takes seconds to complete a write',
    advice: 'Check the device, its I/O limits and the other processes that use it.',
  },
  'descriptors-exhausted': {
    severity: 'error',
    summary: 'A node has run out of file descriptors',
    advice: 'Raise the open file limit (ulimit -n) and restart the node.',
  },
  'metadata-stale': {
    severity: 'error',
    summary: 'A running node does not receive or apply the cluster metadata',
    advice: 'Check its log and its connection to the active controller.',
  },
  'replication-stalled': {
    severity: 'error',
    summary: 'A follower gets no responses to its replica fetches',
    advice: 'Check the logs of these brokers and the network between them.',
  },
  'broker-fenced': {
    severity: 'error',
    summary: 'A running broker is fenced and serves no clients',
    advice: 'Its /readyz endpoint returns the reason. A starting broker is unfenced once it has caught up.',
  },
  'broker-demoted': {
    severity: 'error',
    summary: 'The controller has demoted a broker that makes no progress',
    advice:
      'Repair the cause, or raise self.healing.timeout.ms if such delays are normal, as for bursts on a slow link. ' +
      'The controller lifts the demotion once the broker has stayed healthy.',
  },
  'certificate-expired': {
    severity: 'error',
    summary: 'A TLS certificate has expired',
    advice: 'Replace the key store or trust store file. The node reloads it without a restart.',
  },
  'offline-partitions': {
    severity: 'error',
    summary: 'Partitions are offline and cannot be read or written',
    advice:
      'Restore the brokers with their files, which may be the only copy ' +
      '(docs/operate/troubleshooting-storage.md#disk-failure).',
    isSensitive: true,
  },
  'queue-offline': {
    severity: 'error',
    summary: 'The leader of a job queue has not loaded it, so the queue neither accepts nor runs jobs',
    advice: 'Check the log of its leader.',
    isSensitive: true,
  },
  'under-min-isr': {
    severity: 'error',
    summary: 'Partitions are below min.insync.replicas and reject writes with acks=all',
    advice: 'Restore the missing replicas. Writes resume once they have caught up.',
    isSensitive: true,
  },
  'commit-stalled': {
    severity: 'error',
    summary: 'Partitions do not commit their records, so writes with acks=all time out',
    advice: 'Check the disks, CPU load and network of the brokers that the partitions wait for.',
    isSensitive: true,
  },
  'internal-topic': {
    severity: 'error',
    summary: 'An internal topic cannot be created, because its replication factor exceeds the number of brokers',
    advice: 'Start the remaining brokers, or lower the replication factor.',
  },
  'hanging-transaction': {
    severity: 'error',
    summary: 'A transaction that no coordinator knows blocks read_committed consumers',
    advice: 'Run "tidelog transactions find-hanging --max-transaction-timeout 0" to confirm it.',
    isSensitive: true,
  },
  'limit-reached': {
    severity: 'error',
    summary: 'A broker rejects clients because a limit is reached',
    advice: 'Stop the client that uses up the limit, or raise the limit.',
    isSensitive: true,
  },
  'bucket-not-owned': {
    severity: 'error',
    summary: 'The cluster does not own its prefix in the bucket, so it is not backed up',
    advice: 'See docs/operate/troubleshooting-storage.md#prefix-not-owned.',
    isSensitive: true,
  },
  'bucket-denied': {
    severity: 'error',
    summary: 'The bucket rejects the credentials or does not exist',
    advice: 'Check remote.storage.url, the credentials and the bucket policy. Uploads resume automatically.',
    isSensitive: true,
  },
  'bucket-unavailable': {
    severity: 'error',
    summary: 'The bucket is unavailable, so uploads and remote reads wait',
    advice: 'Check the object store and the network to it. Watch the free disk space until uploads resume.',
    isSensitive: true,
  },
  unknown: {
    severity: 'unknown',
    summary: 'The state of the cluster is not fully known',
    advice: 'Check the /readyz endpoint and the log of each broker.',
  },
  'broker-busy': {
    severity: 'warning',
    summary: 'A node uses nearly all the CPU time that it can get',
    advice:
      'Raise its CPU limit, add a broker, or reduce the load (docs/operate/troubleshooting.md#overloaded-broker).',
  },
  'broker-crashing': {
    severity: 'warning',
    summary: 'A broker keeps crashing',
    advice: 'Check the end of the log of its previous run, its memory limit and its liveness probe.',
  },
  'corrupt-log': {
    severity: 'warning',
    summary: 'A replica has a corrupt or unreadable log',
    advice: 'The broker replicates it again if another replica is in sync.',
    isSensitive: true,
  },
  'records-skipped': {
    severity: 'warning',
    summary: 'Records were deleted before a consumer group had read them',
    advice:
      'If the group needs every record, raise the retention ' +
      '(docs/operate/troubleshooting-clients.md#unread-records-deleted).',
    isSensitive: true,
  },
  'clock-skew': {
    severity: 'warning',
    summary: 'The clocks of the brokers differ',
    advice: 'Synchronize the clocks with NTP. Retention, transaction timeouts and tokens depend on them.',
  },
  'stuck-reassignment': {
    severity: 'warning',
    summary: 'A partition reassignment makes no progress',
    advice: 'Remove that cause, or run "tidelog reassign cancel" to keep the previous replicas.',
    isSensitive: true,
  },
  'balancer-blocked': {
    severity: 'warning',
    summary: 'The balancer cannot move replicas without an operator',
    advice: 'Remove the obstacle (docs/operate/balancer.md#waits). The balancer then continues.',
    isSensitive: true,
  },
  'under-replicated': {
    severity: 'warning',
    summary: 'Partitions are under-replicated',
    advice:
      'The replicas catch up automatically once their broker works. Stop no other broker until then. ' +
      'If bursts of writes on a slow link cause this, raise self.healing.timeout.ms.',
    isSensitive: true,
  },
  'bucket-lost-objects': {
    severity: 'warning',
    summary: 'The bucket has missing or corrupt objects',
    advice: 'Run "tidelog backup verify" to list them (docs/operate/backup.md#an-object-is-missing-or-corrupt).',
    isSensitive: true,
  },
  'bucket-read-only': {
    severity: 'warning',
    summary: 'The restored cluster is not backed up until it is promoted',
    advice: 'Unless this cluster is a drill, run "tidelog backup promote".',
  },
  'backup-lag': {
    severity: 'warning',
    summary: 'The backup checkpoint is older than remote.tail.interval.ms allows',
    advice: 'Run "tidelog backup status" for the upload lag, and check the log of the active controller.',
  },
  'open-transaction': {
    severity: 'warning',
    summary: 'A long transaction blocks read_committed consumers',
    advice: 'Check its producer, which must commit or abort. The coordinator aborts it after transaction.timeout.ms.',
    isSensitive: true,
  },
  'group-blocked': {
    severity: 'warning',
    summary: 'A consumer group is blocked by an open transaction',
    advice: 'Its read_committed consumers resume when the transaction is committed or aborted.',
    isSensitive: true,
  },
  'group-rebalancing': {
    severity: 'warning',
    summary: 'A consumer group does not finish rebalancing',
    advice: 'The log of its coordinator names the member and the reason of each rebalance.',
    isSensitive: true,
  },
  // Until its next commit, a working consumer looks like a stuck one, so this cause states only the observation.
  'group-offset-unchanged': {
    severity: 'warning',
    summary: 'A consumer group has lag and has not committed progress recently',
    advice:
      'That consumer is still a member. Either it is stuck, or it commits less often than health.stall.ms. ' +
      'Check its log, and raise that setting if the consumer is working.',
    isSensitive: true,
  },
  'group-slow': {
    severity: 'warning',
    summary: 'A consumer group commits progress, but lags',
    advice: 'If the lag keeps growing, speed up the consumers, or add more up to the number of partitions.',
    isSensitive: true,
  },
  'dead-letters-failing': {
    severity: 'warning',
    summary: 'A share group cannot write its dead letters',
    advice: 'Correct that error. The broker keeps the records and retries.',
    isSensitive: true,
  },
  'share-partition-paused': {
    severity: 'warning',
    summary: 'Too many failing records have paused a share-partition',
    advice:
      'Fix the consumers. To skip the failing records, give the group a dead-letter topic, or discard them with ' +
      '"tidelog configs alter --group <group> --add-config share.delivery.count.limit=2".',
    isSensitive: true,
  },
  'queue-without-workers': {
    severity: 'warning',
    summary: 'A job queue has pending jobs but no workers',
    advice: 'Start its workers, or check their logs. "tidelog queues list" shows the job counts.',
    isSensitive: true,
  },
  'queue-overdue': {
    severity: 'warning',
    summary: 'A job queue does not start its due jobs in time',
    advice: 'Check its workers and limits with "tidelog queues describe".',
    isSensitive: true,
  },
  'limit-nearly-reached': {
    severity: 'warning',
    summary: 'A node uses at least 80% of a limit',
    advice: 'Raise the limit or reduce the usage (docs/operate/troubleshooting-clients.md#limits-and-quotas).',
  },
  'client-throttled': {
    severity: 'warning',
    summary: 'A client exceeds its quota and is throttled',
    advice: 'Reduce its traffic, or raise the quota with "tidelog security quotas".',
    isSensitive: true,
  },
  'certificate-expiring': {
    severity: 'warning',
    summary: 'A TLS certificate expires soon',
    advice: 'Replace the key store or trust store file. The node reloads it without a restart.',
  },
  'voter-lagging': {
    severity: 'warning',
    summary: 'A running controller does not count toward the quorum',
    advice: 'Check its log and its connection to the active controller. Do not stop another controller meanwhile.',
  },
  'retention-blocked': {
    severity: 'warning',
    summary: 'A future timestamp keeps records from expiring',
    advice: 'Correct the timestamps of the producer (docs/operate/troubleshooting-storage.md#records-do-not-expire).',
    isSensitive: true,
  },
  'low-redundancy': {
    severity: 'warning',
    summary: 'The loss of one broker, host or rack would stop writes',
    advice: 'Add replicas, or spread them over three racks or hosts (docs/operate/troubleshooting.md#low-redundancy).',
    isSensitive: true,
  },
  misconfiguration: {
    severity: 'warning',
    summary: 'A setting is likely to cause problems',
    advice: 'Run "tidelog doctor" for the setting and its fix.',
  },
  'requests-rejected': {
    severity: 'warning',
    summary: 'A client receives errors that a retry cannot fix',
    advice:
      'Correct the client, or the setting that rejects it (docs/operate/troubleshooting-clients.md#rejected-requests).',
    isSensitive: true,
  },
  'logged-error': {
    severity: 'warning',
    summary: 'A node recently logged an error',
    advice: 'See the log of the node for the full entry.',
    isSensitive: true,
  },
  'disk-space-low': {
    severity: 'info',
    summary: 'A disk has less than 10% free space',
    advice: 'Add disk space, or free some, before the broker rejects writes.',
    isSensitive: true,
  },
  'stray-logs': {
    severity: 'info',
    summary: 'A broker keeps records in stray directories',
    advice: 'List them with "tidelog storage strays", and remove those that you do not need.',
    isSensitive: true,
  },
  'group-without-members': {
    severity: 'info',
    summary: 'A group has lag but no members',
    advice: 'Start its consumers if the group is still in use.',
    isSensitive: true,
  },
  'group-without-commits': {
    severity: 'info',
    summary: 'A group has not committed an assigned partition, so its progress is unknown',
    advice: 'Its consumer may be stuck: check its log. This is normal if it never commits or waits for new records.',
    isSensitive: true,
  },
  'frequent-rebalances': {
    severity: 'info',
    summary: 'A consumer group rebalances often, but keeps up',
    advice: 'This is normal during a deploy. The log of its coordinator names the member and the reason.',
    isSensitive: true,
  },
  'authentication-failed': {
    severity: 'info',
    summary: 'Clients recently failed to authenticate',
    advice: 'Check security.protocol, sasl.mechanism, the credentials and the certificates of the client.',
    isSensitive: true,
  },
  'access-denied': {
    severity: 'info',
    summary: 'The authorizer recently denied requests',
    advice: 'If the client needs the permission, grant it with "tidelog security acls create".',
    isSensitive: true,
  },
  'setting-overridden': {
    severity: 'info',
    summary: 'A dynamic default overrides a setting in a configuration file',
    advice: 'Run "tidelog doctor" for the setting and the command that removes the default.',
    isSensitive: true,
  },
  'balancer-paused': {
    severity: 'info',
    summary: 'The balancer is paused',
    advice: 'To resume it, run "tidelog balancer resume".',
  },
  'balancer-active': {
    severity: 'info',
    summary: 'The balancer is moving replicas, or is about to',
    advice: 'Run "tidelog balancer status" to follow the progress.',
    isSensitive: true,
  },
  'drained-broker': {
    severity: 'info',
    summary: 'A broker is drained',
    advice: 'Unregister it, or uncordon it (docs/operate/operations.md#decommissioning-a-broker).',
  },
  'empty-broker': {
    severity: 'info',
    summary: 'A broker has no replicas',
    advice: 'To move replicas to it, run "tidelog balancer rebalance".',
  },
  'logged-warning': {
    severity: 'info',
    summary: 'A node recently logged a warning',
    advice: 'See the log of the node for the full entry.',
    isSensitive: true,
  },
} as const satisfies Record<string, CauseDescription>;

export type Cause = keyof typeof causes;

/** Creates a finding with the severity of its cause. The remedy defaults to the advice of the cause. */
export function finding(
  cause: Cause,
  problem: string,
  more: Partial<Pick<Finding, 'remedy' | 'nodeId' | 'group' | 'withoutLag'>> = {},
): Finding {
  return { cause, severity: causes[cause].severity, problem, remedy: causes[cause].advice, ...more };
}

/** Replaces the texts of a finding with the general ones if they can name topics, groups or principals. */
export function redacted({ group, withoutLag, ...found }: Finding): Finding {
  const ofOtherVersion = { ...causes.unknown, summary: `A node reports ${found.cause}`, isSensitive: true };
  const { summary, advice, isSensitive }: CauseDescription = causes[found.cause as Cause] ?? ofOtherVersion;
  return isSensitive ? { ...found, problem: `${summary}.`, remedy: advice } : { ...found, group, withoutLag };
}
