/**
 * Settings for process roles, broker registration, the metadata log and the controller quorum (Kafka: KRaftConfigs,
 * MetadataLogConfig, QuorumConfig). Tidelog has no ZooKeeper mode, so there are no ZooKeeper settings.
 */
import { boolean, int, list, long, longMax, required, string } from '../config-spec.ts';

export const kraftConfigs = {
  'broker.heartbeat.interval.ms': int(2000, { doc: 'Interval at which a broker sends heartbeats to the controller.' }),
  'broker.session.timeout.ms': int(9000, {
    doc: 'Time without a heartbeat after which the controller fences a broker.',
  }),
  'controller.listener.names': list(required, {
    doc: 'Names of the listeners that the controllers use.',
  }),
  'controller.performance.always.log.threshold.ms': long(2000, {
    min: 0,
    internal: true,
    doc: 'Controller events that take longer than this are always logged.',
  }),
  'controller.performance.sample.period.ms': long(60_000, {
    min: 100,
    internal: true,
    doc: 'Interval at which the controller logs its slowest event.',
  }),
  'initial.broker.registration.timeout.ms': int(60_000, {
    doc: 'Time a starting broker keeps trying to register with the controller. Ignored.',
  }),
  'node.id': int(required, { min: 0, doc: 'ID of this node, unique within the cluster.' }),
  'process.roles': list(required, {
    oneOf: ['broker', 'controller'],
    doc: 'Roles of this node: broker, controller or both.',
  }),
  'sasl.mechanism.controller.protocol': string('GSSAPI', {
    doc: 'SASL mechanism for connections to controllers.',
  }),
  'server.max.startup.time.ms': long(longMax, {
    min: 0,
    internal: true,
    doc: 'Time after which startup is considered to have failed.',
  }),
  'internal.metadata.delete.delay.millis': long(60_000, {
    internal: true,
    doc: 'Delay before deleted metadata log files are removed from disk.',
  }),
  'internal.metadata.log.segment.bytes': int(null, {
    internal: true,
    doc: 'Segment size of the metadata log, for tests.',
  }),
  'internal.metadata.max.batch.size.in.bytes': int(8_388_608, {
    internal: true,
    doc: 'Maximum size of a record batch in the metadata log.',
  }),
  'metadata.log.dir': string(null, {
    doc: 'Directory of the metadata log. Defaults to the first log directory.',
  }),
  'metadata.log.max.record.bytes.between.snapshots': long(20_971_520, {
    min: 1,
    doc: 'Number of bytes appended to the metadata log after which a snapshot is written.',
  }),
  'metadata.log.max.snapshot.interval.ms': long(3_600_000, {
    min: 0,
    doc: 'Time after which a metadata snapshot is written; 0 disables time-based snapshots.',
  }),
  'metadata.log.segment.bytes': int(1_073_741_824, {
    min: 8_388_608,
    doc: 'Segment size of the metadata log.',
  }),
  'metadata.log.segment.ms': long(604_800_000, {
    doc: 'Age at which the active segment of the metadata log is rolled.',
  }),
  'metadata.max.idle.interval.ms': int(500, {
    min: 0,
    doc: 'Interval at which an idle controller appends a no-op record; 0 disables it.',
  }),
  'metadata.max.retention.bytes': long(104_857_600, {
    doc: 'Size above which old metadata log segments and snapshots are deleted.',
  }),
  'metadata.max.retention.ms': long(604_800_000, {
    doc: 'Age at which metadata log segments and snapshots are deleted.',
  }),
  'controller.quorum.append.linger.ms': int(25, {
    min: 0,
    doc: 'Time the quorum leader batches records before appending them. Ignored.',
  }),
  'controller.quorum.auto.join.enable': boolean(false, {
    doc: 'Whether a controller adds itself to the voter set at startup.',
  }),
  'controller.quorum.bootstrap.servers': list([], {
    doc: 'Controller addresses used to discover the quorum, as a list of host:port.',
  }),
  'controller.quorum.election.backoff.max.ms': int(1000, {
    min: 0,
    doc: 'Maximum backoff before a new election after a failed one.',
  }),
  'controller.quorum.election.timeout.ms': int(1000, {
    min: 0,
    doc: 'Time a candidate waits for votes before the election fails.',
  }),
  'controller.quorum.fetch.max.bytes': int(1_048_576, {
    min: 1,
    doc: 'Maximum number of bytes in a Fetch response for the metadata log.',
  }),
  'controller.quorum.fetch.snapshot.max.bytes': int(1_048_576, {
    min: 1,
    doc: 'Maximum number of bytes in a FetchSnapshot response.',
  }),
  'controller.quorum.fetch.timeout.ms': int(2000, {
    min: 0,
    doc: 'Time without a successful fetch after which a follower starts an election or the leader resigns.',
  }),
  'controller.quorum.request.timeout.ms': int(2000, { min: 0, doc: 'Timeout for requests between quorum members.' }),
  'controller.quorum.retry.backoff.ms': int(20, {
    min: 0,
    doc: 'Backoff before a failed request between quorum members is retried.',
  }),
  'controller.quorum.voters': list([], {
    doc: 'Voters of a static controller quorum, as a list of id@host:port.',
  }),
};
