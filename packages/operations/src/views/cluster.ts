/** Schemas of the cluster-wide views: brokers, log directories, drains, the metadata quorum and throughput. */
import { Type } from 'typebox';
import { Finding } from './health.ts';
import { RemoteStorageView } from './remote-storage.ts';
import { count, oneOf, orNull, time, type Shape } from './shape.ts';

const PartitionList = Type.Object({
  count: count(),
  topics: Type.Array(Type.Object({ name: Type.String(), count: count() }), {
    description: 'The topics that have the most partitions in this state',
  }),
});
export type PartitionList = Shape<typeof PartitionList>;

const BrokerView = Type.Object({
  nodeId: Type.Integer(),
  host: Type.String(),
  port: Type.Integer(),
  rack: orNull(Type.String()),
  state: oneOf(
    ['up', 'down', 'unresponsive', 'unreachable', 'isolated', 'fenced', 'degraded', 'demoted', 'unknown'],
    'unreachable: running, but not at its advertised address. isolated: running, but cut off from other nodes. ' +
      'degraded: serving, but with a fault such as a failed disk. demoted: leads only partitions that no other ' +
      'broker can lead. unknown: there is no evidence that its partitions can commit',
  ),
  demotion: Type.Optional(Type.String({ description: 'Why the controller has demoted the broker, if it has' })),
  since: Type.Optional(time('The time at which the broker last went up or down, if that is within the event history')),
  isVoter: Type.Optional(
    Type.Boolean({ description: 'True if the node is a voter in the controller quorum. Absent if unknown' }),
  ),
  isDrained: Type.Boolean({
    description: 'True if the broker is being drained or has been drained, and gets no new replicas',
  }),
  leaders: Type.Optional(count('The number of partitions that the broker leads. Absent without an active controller')),
  replicas: count('The number of replicas on the broker'),
  bytes: Type.Optional(count("The total size of the broker's logs in bytes. Absent if the broker does not respond")),
  disk: Type.Optional(
    Type.Object(
      {
        totalBytes: count(),
        usableBytes: count(),
        isNearlyFull: Type.Boolean({
          description: 'True if free space is below log.min.free.space, so that produce requests are rejected',
        }),
      },
      { description: "The disk with the least free space among the broker's log directories" },
    ),
  ),
});
export type BrokerView = Shape<typeof BrokerView>;

export const ClusterView = Type.Object({
  isRestricted: Type.Boolean({ description: 'True if the counts may omit topics that the caller may not describe' }),
  clusterId: Type.String(),
  controllerId: Type.Integer({ description: 'The node ID of the active controller, or -1 if none is known' }),
  brokers: Type.Array(BrokerView),
  topics: count(),
  partitions: count(),
  offline: Type.Optional(
    Type.Intersect([PartitionList], {
      description: 'Partitions without a leader. Absent if unknown, because there is no active controller',
    }),
  ),
  underReplicated: Type.Optional(
    Type.Intersect([PartitionList], {
      description: 'Partitions whose ISR is smaller than their replica set. Absent if unknown',
    }),
  ),
  remoteStorage: Type.Optional(RemoteStorageView),
  findings: Type.Array(Finding, { description: 'The problems of the cluster, most severe first' }),
});
export type ClusterView = Shape<typeof ClusterView>;

export const LogDirectory = Type.Object({
  nodeId: Type.Integer(),
  path: Type.String(),
  error: Type.Optional(Type.String({ description: 'The error code, if the directory is offline' })),
  partitions: count(),
  bytes: count('The total size of the logs in the directory, in bytes'),
  totalBytes: Type.Optional(count("The size of the directory's volume in bytes")),
  usableBytes: Type.Optional(count("The free space on the directory's volume in bytes")),
  largest: Type.Array(Type.Object({ topic: Type.String(), partition: count(), bytes: count() }), {
    description: 'The largest logs in the directory',
  }),
});
export type LogDirectory = Shape<typeof LogDirectory>;

const QuorumMember = Type.Object({
  nodeId: Type.Integer(),
  role: oneOf(['leader', 'voter', 'observer']),
  endOffset: Type.Integer({ description: "The node's metadata log end offset, or -1 if it is unknown" }),
  lag: Type.Optional(count('The number of records by which the node lags behind the leader')),
  lastFetch: Type.Optional(time("The time of the node's last fetch from the leader")),
  lastCaughtUp: Type.Optional(time('The last time at which the node was caught up with the leader')),
});
export type QuorumMember = Shape<typeof QuorumMember>;

const RejectedVote = Type.Object({
  time: time('The time of the most recent rejection'),
  candidate: Type.Integer({ description: 'The node that requested the vote' }),
  voter: Type.Integer(),
  epoch: count(),
  reason: Type.String(),
});
export type RejectedVote = Shape<typeof RejectedVote>;

export const QuorumView = Type.Object({
  leaderId: Type.Integer({ description: 'The node ID of the quorum leader, or -1 if there is none' }),
  epoch: count(),
  highWatermark: Type.Integer({
    description: 'The offset up to which a majority of voters has replicated the metadata log',
  }),
  members: Type.Array(QuorumMember),
  rejectedVotes: Type.Array(RejectedVote, { description: 'Rejected vote requests known to the leader, newest first' }),
});
export type QuorumView = Shape<typeof QuorumView>;

const TopicTraffic = Type.Object({
  name: Type.String(),
  recent: Type.Array(Type.Number(), { description: 'Records produced per second in each sample, oldest first' }),
});
type TopicTraffic = Shape<typeof TopicTraffic>;

export const TrafficView = Type.Object({
  intervalMs: count('The interval between samples in milliseconds'),
  times: Type.Array(Type.Number(), { description: 'The time of each sample, in milliseconds since the Unix epoch' }),
  records: Type.Array(Type.Number(), { description: 'Records produced per second to all topics' }),
  bytes: Type.Array(Type.Number(), { description: 'Bytes produced per second, excluding replication' }),
  recordsRead: Type.Array(Type.Number(), {
    description: 'Records consumed per second, derived from the committed offsets of all groups',
  }),
  bytesRead: Type.Array(Type.Number(), {
    description: 'Bytes consumed per second, estimated from the mean record size',
  }),
  topics: Type.Array(TopicTraffic, { description: 'The topics that were produced to recently' }),
});
export type TrafficView = Shape<typeof TrafficView>;
