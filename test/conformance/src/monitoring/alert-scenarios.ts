/** The scenarios of alerts.conformance.ts. */
export interface ExpectedAlert {
  readonly alert: string;
  /** Labels that the alert must have. It may have others. */
  readonly labels?: Readonly<Record<string, string>>;
  /** The first minute in which the alert fires. */
  readonly from: number;
  /** The minute in which the alert resolves. By default, it keeps firing. */
  readonly until?: number;
}

/** An hour in a cluster with the nodes `a` and `b`, which are up and healthy unless `series` overrides that. */
export interface Scenario {
  readonly name: string;
  /** The duration, if an hour is too short. */
  readonly minutes?: number;
  /** Samples by minute, as in promtool: `1x9` is ten samples, `_x9` omits nine, and `stale` ends a series. */
  readonly series: Readonly<Record<string, string>>;
  readonly alerts: readonly ExpectedAlert[];
}

export function finding(cause: string, instance = 'a'): string {
  return `tidelog_health_findings{instance="${instance}",cause="${cause}"}`;
}

const nodeA = { instance: 'a' };
const nodeB = { instance: 'b' };
const nodeC = { instance: 'c' };
const collectErrors = 'tidelog_remote_backup_errors_total{instance="a",operation="collect"}';
const rejections = 'kafka_network_requestmetrics_errors_total{instance="a",request="EndTxn",error="PRODUCER_FENCED"}';
const group = { group: 'g', topic: 't' };
const lagSeconds = (instance: string): string =>
  `tidelog_group_lag_seconds{instance="${instance}",group="g",topic="t"}`;
const endOffset = (instance: string, topic: string): string =>
  `kafka_log_log_logendoffset{instance="${instance}",topic="${topic}",partition="0"}`;

/** Returns the scenarios of an alert that fires for `minutes` after a counter has grown. */
function eventScenarios(counter: string, minutes: number, alert: Omit<ExpectedAlert, 'from'>): Scenario[] {
  const scenario = (name: string, values: string, ...events: number[]): Scenario => ({
    name: `${alert.alert}: ${name}`,
    series: { [counter]: values },
    alerts: events.map((from) => ({ ...alert, from, until: from + minutes })),
  });
  return [
    scenario('two events', '0x4 1x29 2x25', 5, 35),
    scenario('a new series without an event', '_x5 0x55'),
    scenario('an event before the first scrape', '_x5 1x55', 5),
    scenario('an event just before the series vanishes', '0x4 1 stale', 5),
    scenario('an event during a gap', '0x4 stale _x29 1x25', 35),
    scenario('a gap after an old event', '0x4 1x19 stale _x9 1x25', 5),
    scenario('a reset after an old event', '0x4 1x29 0x25', 5),
    scenario('an event just after a reset', '0x4 7x29 1x25', 5, 35),
  ];
}

/** The alerts that each cause of the health model raises on its own, with their delays in minutes. */
const alertsByCause: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'identity-provider': { TidelogClientsRejected: 1 },
  'network-partition': { TidelogNodeDegraded: 1 },
  'node-down': { TidelogNodeDegraded: 1 },
  'node-unresponsive': { TidelogNodeDegraded: 1 },
  'advertised-listener': { TidelogClientsRejected: 1 },
  'disk-failed': { TidelogDiskFault: 0 },
  'disk-full': { TidelogDiskFull: 1, TidelogDiskFault: 0 },
  'disk-hung': { TidelogDiskFault: 0 },
  'disk-slow': { TidelogDiskFault: 2 },
  'descriptors-exhausted': { TidelogClientsRejected: 1, TidelogMaintenanceNeeded: 1 },
  'metadata-stale': { TidelogNodeDegraded: 1 },
  'replication-stalled': { TidelogNodeDegraded: 1 },
  'broker-fenced': { TidelogReplicasNotInSync: 5 },
  'broker-demoted': { TidelogNodeDegraded: 1 },
  'certificate-expired': { TidelogClientsRejected: 1, TidelogMaintenanceNeeded: 1 },
  'offline-partitions': { TidelogPartitionsUnavailable: 1 },
  'queue-offline': { TidelogClientsBlocked: 5 },
  'under-min-isr': { TidelogPartitionsUnavailable: 1 },
  'commit-stalled': { TidelogPartitionsUnavailable: 1 },
  'internal-topic': { TidelogClientsBlocked: 5 },
  'hanging-transaction': { TidelogClientsBlocked: 5 },
  'limit-reached': { TidelogClientsRejected: 1, TidelogMaintenanceNeeded: 1 },
  'bucket-not-owned': { TidelogBackupStopped: 1 },
  'bucket-denied': { TidelogBackupStopped: 1 },
  'bucket-unavailable': { TidelogBackupStopped: 5 },
  unknown: { TidelogHealthUnknown: 2 },
  'corrupt-log': { TidelogRecordsUnreadable: 5 },
  'clock-skew': { TidelogMaintenanceNeeded: 5 },
  'stuck-reassignment': { TidelogReplicasNotInSync: 15 },
  'under-replicated': { TidelogReplicasNotInSync: 5 },
  'bucket-lost-objects': { TidelogRecordsUnreadable: 15 },
  'bucket-read-only': { TidelogBackupLag: 15 },
  'backup-lag': { TidelogBackupLag: 5 },
  'open-transaction': { TidelogConsumersStalled: 15 },
  'group-blocked': { TidelogConsumersStalled: 15 },
  'group-rebalancing': { TidelogConsumersStalled: 10 },
  'frequent-rebalances': { TidelogConsumersStalled: 10 },
  'group-offset-unchanged': { TidelogConsumersStalled: 10 },
  'dead-letters-failing': { TidelogQueueStalled: 5 },
  'share-partition-paused': { TidelogQueueStalled: 5 },
  'queue-without-workers': { TidelogQueueStalled: 10 },
  'queue-overdue': { TidelogQueueStalled: 5 },
  'broker-busy': { TidelogCapacityLow: 5 },
  'limit-nearly-reached': { TidelogCapacityLow: 5 },
  'client-throttled': { TidelogCapacityLow: 30 },
  'certificate-expiring': { TidelogMaintenanceNeeded: 1 },
  'voter-lagging': { TidelogMaintenanceNeeded: 15 },
  'retention-blocked': { TidelogMaintenanceNeeded: 15 },
  'low-redundancy': { TidelogMaintenanceNeeded: 15 },
  'broker-crashing': { TidelogMaintenanceNeeded: 15 },
  misconfiguration: { TidelogMaintenanceNeeded: 15 },
  'logged-error': { TidelogMaintenanceNeeded: 10 },
};

const causeScenarios = Object.entries(alertsByCause).map(([cause, delays]): Scenario => {
  const isKeptLonger = /^(certificate|descriptors|limit-reached)/.test(cause);
  return {
    name: `${cause} is found and repaired`,
    series: { [finding(cause)]: '0x4 1x34 0x20' },
    alerts: Object.entries(delays).map(([alert, delay]) => {
      return { alert, from: 5 + delay, until: isKeptLonger && alert === 'TidelogMaintenanceNeeded' ? 42 : 40 };
    }),
  };
});

const lasting = '0x4 1x55';
const isActive = (instance: string): string =>
  `kafka_controller_kafkacontroller_activecontrollercount{instance="${instance}"}`;

function findings(instance: string, causes: readonly string[], values = lasting): Scenario['series'] {
  return Object.fromEntries(causes.map((cause) => [finding(cause, instance), values]));
}

/** Incidents with several findings. Each pages once if it harms clients, and otherwise not at all. */
const incidents: readonly Scenario[] = [
  {
    name: "the balancer's copies do not catch up",
    series: { 'tidelog_balancer_waits{instance="a",cause="drain",obstacle="stalled"}': '_x5 1x34 stale' },
    alerts: [{ alert: 'TidelogReplicasNotInSync', from: 20, until: 40 }],
  },
  {
    name: 'an isolated node makes no statement about the cluster',
    series: {
      ...findings('c', [
        'no-quorum',
        'node-unresponsive',
        'commit-stalled',
        'backup-lag',
        'group-offset-unchanged',
        'unknown',
      ]),
      [lagSeconds('c')]: '0x4 900x55',
      'kafka_server_replicamanager_partitionswithlatetransactionscount{instance="c"}': lasting,
      ...findings('a', ['node-unresponsive', 'network-partition', 'under-replicated']),
    },
    alerts: [{ alert: 'TidelogNodeIsolated', labels: nodeC, from: 6 }],
  },
  {
    name: 'most brokers are isolated from a working quorum',
    series: {
      [isActive('a')]: '1x60',
      ...findings('a', ['node-down', 'offline-partitions']),
      ...findings('b', ['no-quorum']),
      ...findings('c', ['no-quorum']),
    },
    alerts: [
      { alert: 'TidelogPartitionsUnavailable', from: 6 },
      { alert: 'TidelogNodeIsolated', labels: nodeB, from: 6 },
      { alert: 'TidelogNodeIsolated', labels: nodeC, from: 6 },
    ],
  },
  {
    name: 'the active controller loses its majority, and the replicas catch up after the nodes return',
    series: {
      [isActive('a')]: '1x60',
      'up{instance="b"}': '1x4 0x24 1x30',
      'up{instance="c"}': '1x4 0x24 1x30',
      [finding('no-quorum', 'b')]: '0x4 stale _x24 0x30',
      ...findings('a', ['no-quorum', 'node-down', 'commit-stalled', 'backup-lag', 'queue-offline'], '0x4 1x24 0x30'),
      [finding('under-min-isr')]: '0x29 1x1 0x28',
      [finding('no-quorum', 'c')]: '0x4 stale _x24 0x30',
    },
    alerts: [
      { alert: 'TidelogNoActiveController', from: 6, until: 30 },
      { alert: 'TidelogNodeDown', labels: nodeB, from: 6, until: 30 },
      { alert: 'TidelogNodeDown', labels: nodeC, from: 6, until: 30 },
    ],
  },
  {
    name: 'a stopped broker has the only replica of a queue',
    series: {
      'up{instance="b"}': '1x4 0x55',
      ...findings('a', ['node-down', 'offline-partitions', 'under-min-isr', 'under-replicated', 'queue-offline']),
    },
    alerts: [
      { alert: 'TidelogPartitionsUnavailable', from: 6 },
      { alert: 'TidelogNodeDown', labels: nodeB, from: 6 },
    ],
  },
  {
    name: 'a failed disk takes its node out of the quorum',
    series: { ...findings('c', ['disk-failed', 'no-quorum']), ...findings('a', ['broker-fenced', 'under-replicated']) },
    alerts: [{ alert: 'TidelogDiskFault', labels: { ...nodeC, cause: 'disk-failed' }, from: 5 }],
  },
  {
    name: 'a hung disk has the only replica of a partition',
    series: { [finding('disk-hung')]: lasting, 'kafka_server_replicamanager_leadercount{instance="a"}': '1x60' },
    alerts: [
      { alert: 'TidelogDiskFault', labels: nodeA, from: 5 },
      { alert: 'TidelogPartitionsUnavailable', from: 6 },
    ],
  },
  {
    name: 'all disks fill, and the followers leave the ISR',
    series: { ...findings('a', ['disk-full', 'under-min-isr']), ...findings('b', ['disk-full', 'commit-stalled']) },
    alerts: [
      { alert: 'TidelogPartitionsUnavailable', from: 6 },
      { alert: 'TidelogDiskFault', labels: nodeA, from: 5 },
      { alert: 'TidelogDiskFault', labels: nodeB, from: 5 },
    ],
  },
  {
    name: 'a certificate expires on all nodes',
    series: { ...findings('a', ['certificate-expired']), ...findings('b', ['certificate-expired']) },
    alerts: [
      { alert: 'TidelogClientsRejected', from: 6 },
      { alert: 'TidelogMaintenanceNeeded', labels: nodeA, from: 6 },
      { alert: 'TidelogMaintenanceNeeded', labels: nodeB, from: 6 },
    ],
  },
  {
    name: 'a stopped node does not hide a network partition between the others',
    series: { 'up{instance="c"}': '0x60', [finding('network-partition')]: lasting },
    alerts: [
      { alert: 'TidelogNodeDown', labels: nodeC, from: 1 },
      { alert: 'TidelogNodeDegraded', from: 6 },
    ],
  },
  {
    name: 'a node briefly runs out of file descriptors',
    series: { [finding('descriptors-exhausted')]: '0x4 1 0x54' },
    alerts: [{ alert: 'TidelogMaintenanceNeeded', labels: nodeA, from: 6, until: 8 }],
  },
];

/** A second problem pages once the first is repaired, and has a warning until then. */
export const twoIncidents: Scenario = {
  name: 'a disk fills while partitions are offline',
  series: { [finding('offline-partitions')]: '0x4 1x24 0x30', [finding('disk-full')]: '0x19 1x40' },
  alerts: [
    { alert: 'TidelogPartitionsUnavailable', from: 6, until: 30 },
    { alert: 'TidelogDiskFault', labels: nodeA, from: 20 },
    { alert: 'TidelogDiskFull', from: 33 },
  ],
};

export const alertScenarios: readonly Scenario[] = [
  ...causeScenarios,
  ...incidents,
  { name: 'a healthy cluster', series: { [lagSeconds('a')]: '3x60', [endOffset('a', 't')]: '0+100x60' }, alerts: [] },
  {
    name: 'a stopped broker raises no alerts for its consequences',
    series: {
      'up{instance="b"}': '1x4 0x55',
      [finding('node-down')]: '0x4 1x55',
      [finding('node-unresponsive')]: '0x4 1x55',
      [finding('under-replicated')]: '0x4 1x55',
    },
    alerts: [{ alert: 'TidelogNodeDown', labels: nodeB, from: 6 }],
  },
  {
    name: 'all nodes stop, and one returns',
    series: { 'up{instance="a"}': '1x4 0x24 1x30', 'up{instance="b"}': '1x4 0x55' },
    alerts: [
      { alert: 'TidelogClusterDown', from: 6, until: 30 },
      { alert: 'TidelogNodeDown', labels: nodeB, from: 31 },
    ],
  },
  {
    name: 'service discovery drops all nodes',
    series: { 'up{instance="a"}': '1x4 stale', 'up{instance="b"}': '1x4 stale' },
    alerts: [{ alert: 'TidelogClusterDown', from: 6 }],
  },
  {
    name: 'service discovery drops a running broker',
    series: {
      'up{instance="b"}': '1x4 stale',
      'kafka_controller_kafkacontroller_activebrokercount{instance="a"}': '2x60',
      'kafka_server_replicamanager_leadercount{instance="a"}': '5x60',
      'kafka_server_replicamanager_leadercount{instance="b"}': '5x4 stale',
    },
    alerts: [{ alert: 'TidelogMonitoringIncomplete', labels: { cause: 'broker-not-scraped' }, from: 10 }],
  },
  {
    name: 'only dedicated controllers are running, and the standby has old metadata',
    series: {
      'kafka_controller_kafkacontroller_activecontrollercount{instance="a"}': '1x60',
      'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}': '0x60',
      'kafka_controller_kafkacontroller_offlinepartitionscount{instance="a"}': '0x4 9x24 0x30',
      'kafka_controller_kafkacontroller_offlinepartitionscount{instance="b"}': '0x4 9x55',
    },
    alerts: [{ alert: 'TidelogPartitionsUnavailable', from: 6, until: 30 }],
  },
  {
    name: 'a node keeps restarting between scrapes',
    series: {
      'process_start_time_seconds{instance="a"}': '0+60x60',
      'process_start_time_seconds{instance="b"}': '0x4 300x55',
    },
    alerts: [{ alert: 'TidelogNodeDown', labels: nodeA, from: 5 }],
  },
  {
    name: 'the health findings vanish from one node, and never appear on the other',
    series: { [finding('no-quorum', 'a')]: '0x4 stale', [finding('no-quorum', 'b')]: '_x60' },
    alerts: [
      { alert: 'TidelogMonitoringIncomplete', labels: nodeA, from: 10 },
      { alert: 'TidelogMonitoringIncomplete', labels: nodeB, from: 5 },
      { alert: 'TidelogClusterNotStarting', from: 15 },
    ],
  },
  {
    name: 'all nodes keep crashing while they load their logs',
    series: {
      'up{instance="a"}': '1 1 0 '.repeat(20),
      'up{instance="b"}': '0 1 1 '.repeat(20),
      [finding('no-quorum', 'a')]: '_x60',
      [finding('no-quorum', 'b')]: '_x60',
    },
    alerts: [{ alert: 'TidelogClusterNotStarting', from: 5 }],
  },
  {
    name: 'all nodes keep crashing after their startup',
    series: {
      'process_start_time_seconds{instance="a"}': '0+1x60',
      'process_start_time_seconds{instance="b"}': '0+1x60',
    },
    alerts: [
      { alert: 'TidelogNodeDown', labels: nodeA, from: 5 },
      { alert: 'TidelogNodeDown', labels: nodeB, from: 5 },
      { alert: 'TidelogClusterNotStarting', from: 9 },
    ],
  },
  {
    name: 'a disk fills',
    series: {
      'tidelog_log_directory_size_bytes{instance="a",path="/data"}': '100x60',
      'tidelog_log_directory_free_bytes{instance="a",path="/data"}': '50x4 5x24 0x30',
      'tidelog_log_directory_nearly_full{instance="a",path="/data"}': '0x29 1x30',
      [finding('disk-full')]: '0x29 1x30',
      [finding('under-replicated')]: '0x29 1x30',
    },
    alerts: [
      { alert: 'TidelogDiskSpaceLow', labels: { ...nodeA, path: '/data' }, from: 10, until: 30 },
      { alert: 'TidelogDiskFault', labels: nodeA, from: 30 },
      { alert: 'TidelogDiskFull', from: 31 },
    ],
  },
  {
    name: 'a slow disk stalls commits until its broker is demoted',
    series: {
      [finding('disk-slow')]: '0x4 1x55',
      [finding('commit-stalled')]: '0x4 1x2 0x52',
      [finding('broker-demoted', 'a')]: '0x7 1x52',
      [finding('broker-demoted', 'b')]: '0x7 1x52',
    },
    alerts: [
      { alert: 'TidelogPartitionsUnavailable', from: 6, until: 8 },
      { alert: 'TidelogDiskFault', labels: nodeA, from: 7 },
    ],
  },
  {
    name: 'the schema registry returns 503, briefly on one broker and for a long time on another',
    series: {
      'tidelog_schema_registry_requests_total{instance="a",status="503"}': '0x4 1+1x19 20x35',
      'tidelog_schema_registry_requests_total{instance="b",status="503"}': '0x4 5x55',
      'tidelog_schema_registry_requests_total{instance="b",status="404"}': '0+1x60',
    },
    alerts: [{ alert: 'TidelogSchemaRegistryFailing', labels: nodeA, from: 10, until: 26 }],
  },
  {
    name: 'a broker without requests cannot load the schema registry, and another returns a single status 500',
    series: {
      'tidelog_schema_registry_in_sync{instance="a"}': '1x4 0x19 1x35',
      'tidelog_schema_registry_in_sync{instance="b"}': '1x4 0x1 1x53',
      'tidelog_schema_registry_requests_total{instance="b",status="500"}': '0x4 1x55',
    },
    alerts: [
      { alert: 'TidelogSchemaRegistryFailing', labels: nodeA, from: 10, until: 25 },
      { alert: 'TidelogSchemaRegistryFailing', labels: nodeB, from: 10, until: 20 },
    ],
  },
  {
    name: 'a node is low on file descriptors',
    series: {
      'process_open_fds{instance="a"}': '10x4 90x24 10x30',
      'process_max_fds{instance="a"}': '100x60',
    },
    alerts: [{ alert: 'TidelogCapacityLow', labels: { ...nodeA, cause: 'descriptors-low' }, from: 10, until: 30 }],
  },
  {
    name: 'a transaction exceeds the maximum timeout',
    series: { 'kafka_server_replicamanager_partitionswithlatetransactionscount{instance="a"}': '0x4 1x24 0x30' },
    alerts: [{ alert: 'TidelogClientsBlocked', from: 10, until: 30 }],
  },
  {
    name: 'a lagging group moves to another coordinator and catches up',
    series: { [lagSeconds('a')]: '_x5 900x14 stale', [lagSeconds('b')]: '_x22 900x7 0x30' },
    alerts: [{ alert: 'TidelogConsumerLagHigh', labels: group, from: 10, until: 30 }],
  },
  {
    name: 'both nodes withhold the series of topics and groups until Prometheus has the token',
    series: {
      'tidelog_named_series_withheld{instance="a"}': '1x29 stale',
      'tidelog_named_series_withheld{instance="b"}': '1x29 stale',
    },
    alerts: [{ alert: 'TidelogMonitoringIncomplete', labels: { cause: 'series-withheld' }, from: 5, until: 30 }],
  },
  {
    name: 'the lag in seconds vanishes',
    series: { 'tidelog_group_lag{instance="a",group="g",topic="t"}': '7x60', [lagSeconds('a')]: '3x4 stale _x24 3x30' },
    alerts: [{ alert: 'TidelogMonitoringIncomplete', labels: group, from: 10, until: 30 }],
  },
  {
    name: 'the queue alerts ignore conditions that last only a few minutes',
    series: {
      [finding('queue-without-workers')]: '1x3 0 1x55',
      [finding('queue-offline')]: '1x3 0 1x55',
      [finding('queue-overdue')]: '1x3 0 1x55',
      [finding('dead-letters-failing')]: '1x3 0 1x55',
      'tidelog_share_partition_read_ahead_stopped{group="g",topic="t",partition="0"}': '1x3 0 1x55',
    },
    alerts: [
      { alert: 'TidelogQueueStalled', labels: { cause: 'queue-without-workers' }, from: 15 },
      { alert: 'TidelogClientsBlocked', from: 10 },
      { alert: 'TidelogQueueStalled', labels: { cause: 'queue-overdue' }, from: 10 },
      { alert: 'TidelogQueueStalled', labels: { cause: 'dead-letters-failing' }, from: 10 },
      { alert: 'TidelogQueueStalled', labels: group, from: 10 },
    ],
  },
  {
    name: 'a job is dead until it is redriven',
    series: { 'tidelog_queue_jobs{queue="q",state="dead"}': '0x4 1x14 0x40' },
    alerts: [{ alert: 'TidelogDeadLetters', labels: { queue: 'q' }, from: 5, until: 20 }],
  },
  {
    name: 'a new replica catches up with old dead letters',
    series: { [endOffset('a', 'dlq.t')]: '0x4 7x55', [endOffset('b', 'dlq.t')]: '_x25 0+1x7 7x27' },
    alerts: [{ alert: 'TidelogDeadLetters', labels: { topic: 'dlq.t' }, from: 5, until: 20 }],
  },
  {
    name: 'a bucket outage raises no alerts for its consequences',
    series: {
      [finding('bucket-unavailable')]: '1x60',
      'kafka_server_brokertopicmetrics_remotecopylagbytes{instance="a",topic="t"}': '2e9+1e8x60',
      'kafka_server_brokertopicmetrics_remotefetcherrors_total{instance="a",topic="t"}': '0+1x60',
    },
    alerts: [{ alert: 'TidelogBackupStopped', from: 1 }],
  },
  {
    name: 'producers keep fencing each other',
    series: { [rejections]: '_x5 1+1x55' },
    alerts: [{ alert: 'TidelogRequestsRejected', labels: { error: 'PRODUCER_FENCED' }, from: 21 }],
  },
  {
    name: 'a write is rejected every 50 minutes',
    minutes: 199,
    series: {
      [rejections.replace('PRODUCER_FENCED', 'INVALID_RECORD').replace(/request="\w+"/, 'request="Produce"')]:
        '1x49 2x49 3x49 4x49',
    },
    alerts: [{ alert: 'TidelogRequestsRejected', labels: { error: 'INVALID_RECORD' }, from: 195 }],
  },
  { name: 'a deploy fences the previous producers', series: { [rejections]: '_x5 1+1x8 9x46' }, alerts: [] },
  {
    name: 'the bucket denies only deletions',
    minutes: 180,
    series: { [collectErrors]: '_x5 1+1x175' },
    alerts: [{ alert: 'TidelogBucketCleanupErrors', from: 126 }],
  },
  {
    name: 'each hourly pass of the garbage collector fails to delete a few objects',
    minutes: 180,
    series: { [collectErrors]: '3x4 6x61 9x61 12x51' },
    alerts: [{ alert: 'TidelogBucketCleanupErrors', from: 125 }],
  },
  {
    name: 'one pass of the garbage collector fails',
    minutes: 180,
    series: { [collectErrors]: '3x4 6x175' },
    alerts: [],
  },
  {
    name: 'the garbage collector fails during a long outage of the bucket',
    minutes: 180,
    series: { [collectErrors]: '0+1x149 150x30', [finding('bucket-unavailable')]: '1x149 0x30' },
    alerts: [{ alert: 'TidelogBackupStopped', from: 1, until: 150 }],
  },
  {
    name: 'uploads are slow and an object is missing, although the bucket is available',
    series: {
      'kafka_server_brokertopicmetrics_remotecopylagbytes{instance="a",topic="t"}': '_x5 2147483648x24 0x30',
      'kafka_server_brokertopicmetrics_remotecopylagbytes{instance="b",topic="t"}': '0x4 4e9x14 0x40',
      'kafka_server_brokertopicmetrics_remotefetcherrors_total{instance="a",topic="t"}': '_x5 1+1x55',
    },
    alerts: [
      { alert: 'TidelogBackupLag', from: 10, until: 30 },
      { alert: 'TidelogRecordsUnreadable', labels: { topic: 't' }, from: 16 },
    ],
  },
  ...eventScenarios(endOffset('a', 'dlq.t'), 15, { alert: 'TidelogDeadLetters', labels: { topic: 'dlq.t' } }),
  ...eventScenarios('tidelog_retention_unread_bytes_total{instance="a"}', 15, {
    alert: 'TidelogUnreadRecordsDeleted',
  }),
  ...eventScenarios('tidelog_group_skipped_records_total{instance="a",group="g",topic="t"}', 15, {
    alert: 'TidelogGroupMissedRecords',
    labels: group,
  }),
  ...eventScenarios('kafka_controller_controllerstats_uncleanleaderelections_total{instance="a"}', 10, {
    alert: 'TidelogUncleanElection',
  }),
];
