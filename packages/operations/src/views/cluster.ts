/** The cluster as a whole: brokers, their disks, the quorum, and what is written. */
import { Type } from 'typebox';
import { count, oneOf, orNull, time, type Shape } from './shape.ts';

const PartitionList = Type.Object({
  count: count(),
  topics: Type.Array(Type.Object({ name: Type.String(), count: count() }), { description: 'Where most of them are' }),
});
export type PartitionList = Shape<typeof PartitionList>;

const BrokerView = Type.Object({
  nodeId: Type.Integer(),
  host: Type.String(),
  port: Type.Integer(),
  rack: orNull(Type.String()),
  state: oneOf(['up', 'down']),
  since: Type.Optional(time('When it came or went, as far as this broker remembers')),
  isDrained: Type.Boolean({ description: 'It is being emptied, or was: it gets no new partitions' }),
  leaders: count('Partitions that it leads'),
  replicas: count('Partitions that it has a copy of'),
  bytes: Type.Optional(count('Of its logs; not there while it does not answer')),
  disk: Type.Optional(
    Type.Object(
      {
        totalBytes: count(),
        usableBytes: count(),
        isNearlyFull: Type.Boolean({ description: 'It takes no more records of producers (log.min.free.space)' }),
      },
      { description: 'The fullest disk of its log directories' },
    ),
  ),
});
export type BrokerView = Shape<typeof BrokerView>;

export const DrainView = Type.Object({
  nodeId: Type.Integer(),
  left: count('Partitions that it still has'),
  moved: count('Partitions that have left it since somebody looks'),
  underWay: count('Of those that are left: moves that go on'),
  bytes: count('To be copied'),
  reasons: Type.Array(Type.String(), { description: 'Why nothing moves; empty while all goes well' }),
});
export type DrainView = Shape<typeof DrainView>;

const Finding = Type.Object({ problem: Type.String(), remedy: Type.String({ description: 'What to do' }) });
export type Finding = Shape<typeof Finding>;

export const ClusterView = Type.Object({
  clusterId: Type.String(),
  controllerId: Type.Integer({ description: 'The active controller; -1 while there is none' }),
  brokers: Type.Array(BrokerView),
  topics: count(),
  partitions: count(),
  offline: Type.Intersect([PartitionList], { description: 'Without a leader: neither read nor written' }),
  underReplicated: Type.Intersect([PartitionList], { description: 'With fewer replicas in sync than they have' }),
  findings: Type.Array(Finding, { description: 'What to look at though the cluster serves' }),
});
export type ClusterView = Shape<typeof ClusterView>;

export const LogDirectory = Type.Object({
  nodeId: Type.Integer(),
  path: Type.String(),
  error: Type.Optional(Type.String({ description: 'Why it is offline' })),
  partitions: count(),
  bytes: count('Of the logs in it'),
  totalBytes: Type.Optional(count('Of its disk')),
  usableBytes: Type.Optional(count('Of its disk')),
  largest: Type.Array(Type.Object({ topic: Type.String(), partition: count(), bytes: count() }), {
    description: 'The largest logs in it',
  }),
});
export type LogDirectory = Shape<typeof LogDirectory>;

const QuorumMember = Type.Object({
  nodeId: Type.Integer(),
  role: oneOf(['leader', 'voter', 'observer']),
  endOffset: Type.Integer({ description: 'Where its copy of the metadata log ends; -1 while nobody knows' }),
  behind: Type.Optional(count('Records between its end and that of the leader')),
  lastFetch: Type.Optional(time('When it last asked the leader for more')),
  lastCaughtUp: Type.Optional(time('When it last had everything')),
});
export type QuorumMember = Shape<typeof QuorumMember>;

const RejectedVote = Type.Object({
  time: time('When it was rejected for the last time'),
  candidate: Type.Integer({ description: 'The node that asked to be elected' }),
  voter: Type.Integer(),
  epoch: count(),
  reason: Type.String(),
});
export type RejectedVote = Shape<typeof RejectedVote>;

export const QuorumView = Type.Object({
  leaderId: Type.Integer({ description: '-1 while nobody leads' }),
  epoch: count(),
  highWatermark: Type.Integer({ description: 'What a majority has' }),
  members: Type.Array(QuorumMember),
  rejectedVotes: Type.Array(RejectedVote, { description: 'As the leader knows them, the newest first' }),
});
export type QuorumView = Shape<typeof QuorumView>;

const TopicTraffic = Type.Object({
  name: Type.String(),
  recent: Type.Array(Type.Number(), { description: 'Records a second, one value an interval, the newest last' }),
});
export type TopicTraffic = Shape<typeof TopicTraffic>;

export const TrafficView = Type.Object({
  intervalMs: count('Between two looks'),
  times: Type.Array(Type.Number(), { description: 'When it was looked, in milliseconds since 1970' }),
  records: Type.Array(Type.Number(), { description: 'Written a second, over all topics' }),
  bytes: Type.Array(Type.Number(), { description: 'Written a second, of one copy' }),
  recordsRead: Type.Array(Type.Number(), { description: 'Read a second by groups, as they commit it' }),
  bytesRead: Type.Array(Type.Number(), { description: 'The same in bytes, by the mean size of the records' }),
  topics: Type.Array(TopicTraffic, { description: 'Those that are written to' }),
});
export type TrafficView = Shape<typeof TrafficView>;
