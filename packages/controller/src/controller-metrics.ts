/** The controller's metrics, under Kafka's names. Gauges are computed at scrape time from existing counts. */
import type { Settings } from '@tidelog/config';
import {
  must,
  noMetrics,
  RateLimitedLog,
  registerLimit,
  type Counter,
  type Logger,
  type Metrics,
  type World,
} from '@tidelog/base';
import { LeaderRecoveryState, type MetadataRecord } from '@tidelog/metadata';
import { moveCauses } from '@tidelog/protocol';
import type { Report } from './core/balancer/report.ts';
import type { ControllerState } from './core/controller-state.ts';
import { metadataKinds, type LimitedKind } from './core/metadata-limits.ts';

interface Source {
  readonly state: ControllerState;
  readonly isActive: () => boolean;
  /** Returns undefined on a standby. */
  readonly balancerReport: () => Report | undefined;
}

/** The event counters that `Controller` increments. */
export interface ControllerCounters {
  readonly newActiveControllers: Counter;
  readonly timedOutBrokerHeartbeats: Counter;
  readonly leaderElections: Counter;
  readonly rejectedTokens: Counter;
  readonly uncleanLeaderElections: Counter;
}

export function publishMetrics(metrics: Metrics, { state, isActive, balancerReport }: Source): ControllerCounters {
  publishBalancerMetrics(metrics, balancerReport);
  const gauge = (name: string, help: string, read: () => number): void =>
    metrics.gaugeOf({ name: `kafka_controller_kafkacontroller_${name}`, help }, read);
  const brokers = (fenced: boolean): number => {
    let count = 0;
    for (const broker of state.image.cluster.brokers.values()) if (broker.fenced === fenced) count++;
    return count;
  };
  gauge('activecontrollercount', '1 if this node is the active controller, otherwise 0', () => (isActive() ? 1 : 0));
  gauge('activebrokercount', 'Number of unfenced brokers', () => brokers(false));
  gauge('fencedbrokercount', 'Number of fenced brokers', () => brokers(true));
  gauge('globaltopiccount', 'Number of topics', () => state.image.topics.size);
  gauge('globalpartitioncount', 'Number of partitions', () => state.index.partitionCount);
  gauge('offlinepartitionscount', 'Number of partitions without a leader', () => state.index.leaderless.total);
  gauge('preferredreplicaimbalancecount', 'Number of partitions not led by their preferred leader', () => {
    return state.index.imbalanced.total;
  });
  gauge('lastappliedrecordoffset', 'Offset of the last applied metadata record', () => state.committed.offset);
  const counter = (name: string, help: string): Counter =>
    metrics.counter({ name: `kafka_controller_kafkacontroller_${name}`, help });
  gauge('lastcommittedrecordoffset', 'Offset of the last committed metadata record', () => state.committed.offset);
  const elections = (name: string, help: string): Counter =>
    metrics.counter({ name: `kafka_controller_controllerstats_${name}`, help });
  metrics.gaugeOf(
    { name: 'tidelog_healing_demoted_brokers', help: 'Number of brokers that self-healing has demoted' },
    () => [...state.image.cluster.brokers.keys()].filter((id) => state.image.cluster.isDemoted(id)).length,
  );
  return {
    rejectedTokens: metrics.counter({
      name: 'tidelog_state_delegation_tokens_rejected_total',
      help: 'Number of delegation tokens rejected because of a limit',
    }),
    leaderElections: elections('leaderelectionrateandtimems_count', 'Number of partition leader elections'),
    uncleanLeaderElections: elections('uncleanleaderelections_total', 'Number of unclean leader elections'),
    newActiveControllers: counter('newactivecontrollerscount', 'Number of active controller changes'),
    timedOutBrokerHeartbeats: counter(
      'timedoutbrokerheartbeatcount',
      'Number of brokers fenced after a session timeout',
    ),
  };
}

function publishBalancerMetrics(metrics: Metrics, report: Source['balancerReport']): void {
  const byCause = (name: string, help: string, field: 'partitions' | 'inProgress' | 'bytes'): void =>
    metrics.gaugeOf({ name: `tidelog_balancer_${name}`, help, labels: ['cause'] }, () =>
      moveCauses.map((cause) => [{ cause }, report()?.totals.find((total) => total.cause === cause)?.[field] ?? 0]),
    );
  byCause('remaining_partitions', 'Number of partitions that the balancer has yet to reassign', 'partitions');
  byCause('moving_partitions', 'Number of partitions that the balancer is reassigning', 'inProgress');
  byCause('remaining_bytes', 'Bytes that the balancer has yet to copy', 'bytes');
  const help = 'Number of reasons for which the balancer waits';
  metrics.gaugeOf({ name: 'tidelog_balancer_waits', help, labels: ['cause', 'obstacle'] }, () => {
    const groups = Map.groupBy(report()?.waits ?? [], ({ cause, obstacle }) => `${cause} ${obstacle}`);
    return Array.from(groups.values(), (waits) => {
      const { cause, obstacle } = must(waits[0]);
      return [{ cause, obstacle }, waits.length];
    });
  });
}

/** Counts the leader elections in a batch of appended records. */
export function countElections(records: readonly MetadataRecord[], counters: ControllerCounters): void {
  for (const record of records) {
    if (record.type !== 'partitionChange' || record.leader === undefined || record.leader < 0) continue;
    counters.leaderElections.add();
    if (record.leaderRecoveryState === LeaderRecoveryState.RECOVERING) counters.uncleanLeaderElections.add();
  }
}

interface LimitsSource {
  readonly world: Pick<World, 'clock'>;
  readonly logger: Logger;
  readonly metrics?: Metrics;
  readonly settings: Settings;
  readonly state: ControllerState;
}

/** Registers the metadata limits. Returns a function that counts and logs a rejection. */
export function monitorLimits(source: LimitsSource): (kind: LimitedKind, message: string) => void {
  const { world, logger, metrics = noMetrics, settings, state } = source;
  const rejected = new Map<LimitedKind, Counter>();
  const publish = (kind: LimitedKind, measure: () => number): void => {
    const limit = settings.stateLimit(kind);
    registerLimit(metrics, { ...limit, measure });
    const help = `Rejections caused by ${limit.setting}.`;
    rejected.set(kind, metrics.counter({ name: `tidelog_state_${kind}_rejected_total`, help }));
  };
  for (const kind of metadataKinds) publish(kind, () => state.usage.bytesOf(kind));
  publish('broker_replicas', () => {
    return Math.max(0, ...state.index.holders().map((id) => state.index.replicasOn(id)));
  });
  registerLimit(metrics, {
    kind: 'delegation_tokens',
    unit: 'entries',
    setting: 'max.delegation.tokens',
    max: () => settings.current['max.delegation.tokens'],
    measure: () => state.image.delegationTokens.size,
  });
  const log = new RateLimitedLog(world, logger);
  return (kind, message) => {
    rejected.get(kind)?.add();
    log.write('warn', kind, { kind }, `rejected a metadata change: ${message}`);
  };
}
