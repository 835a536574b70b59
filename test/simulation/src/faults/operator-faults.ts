/**
 * An operator who changes the configuration of topics while they are written to, and deletes old records. What the
 * oracle relies on stays: min.insync.replicas is not less than a topic was created with, and flush.before.ack is
 * switched only where losses of what is not synced are counted anyway.
 */
import { bulkSegmentBytes } from '../cluster/settings.ts';
import { pick, type Fault, type FaultContext } from './fault.ts';

function configure({ admin, random, note }: FaultContext, name: string, values: readonly string[]): boolean {
  const topic = pick(random, admin.topics);
  const value = pick(random, values);
  if (topic === undefined || value === undefined) return false;
  note(`${name} of ${topic} is ${value} from now on`);
  admin.configure(topic, { name, value });
  return true;
}

const flushSwitch: Fault = {
  name: 'flush switch',
  inject: (context) =>
    !context.cluster.settings.flushBeforeAck && configure(context, 'flush.before.ack', ['true', 'false']),
};

const minInsyncChange: Fault = {
  name: 'changed min.insync.replicas',
  inject(context) {
    const { minInsyncReplicas: least } = context.cluster.settings;
    return configure(context, 'min.insync.replicas', [String(least), String(least + 1)]);
  },
};

const segmentChange: Fault = {
  name: 'changed segments',
  inject(context) {
    if (context.random.next() < 0.5) return configure(context, 'segment.ms', ['604800000', '10000', '1000']);
    const least = context.cluster.settings.bulk ? bulkSegmentBytes : 5000;
    return configure(context, 'internal.segment.bytes', ['1073741824', '200000', String(least)]);
  },
};

const recordChange: Fault = {
  name: 'changed record format',
  inject: (context) =>
    context.random.next() < 0.5
      ? configure(context, 'compression.type', ['producer', 'uncompressed', 'gzip', 'lz4', 'zstd'])
      : configure(context, 'message.timestamp.type', ['CreateTime', 'LogAppendTime']),
};

const recordDeletion: Fault = {
  name: 'deleted records',
  inject({ cluster, admin, random, note }) {
    const led = cluster.upNodes.flatMap(({ id, node }) => {
      const replicas = [...(node?.broker?.broker.replicas.all() ?? [])];
      return replicas
        .filter(({ role, topic }) => role === 'leader' && admin.topics.includes(topic))
        .map((one) => ({ id, one }));
    });
    const found = pick(random, led);
    if (found === undefined) return false;
    const { topic, partition, highWatermark } = found.one;
    const offset = Math.floor(highWatermark * random.next());
    note(`the records of ${topic}-${partition} below ${offset} are deleted`);
    cluster.deletedRecords.onAsked(`${topic}-${partition}`, offset);
    admin.deleteRecords(found.id, { topic, partition, offset });
    return true;
  },
};

export const operatorFaults: readonly Fault[] = [
  flushSwitch,
  minInsyncChange,
  segmentChange,
  recordChange,
  recordDeletion,
];
