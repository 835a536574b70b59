/**
 * When everything has healed and come to rest: all replicas of a partition hold the same records at the same offsets,
 * and they are what the clients were promised.
 */
import { batchesOf, recordsOf, verifyCrc, type BatchSlice } from '@tidelog/protocol';
import type { Replica } from '@tidelog/broker';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { nameOf } from '../workload/sim-consumer.ts';
import type { PartitionHistory } from './partition-history.ts';

const readBytes = 1_048_576;

interface ReplicaContent {
  readonly node: number;
  readonly startOffset: number;
  readonly records: ReadonlyMap<number, string>;
}

/** A history is told what all replicas have. */
export async function checkLogs(
  cluster: SimCluster,
  histories: ReadonlyMap<string, Pick<PartitionHistory, 'check'>>,
): Promise<void> {
  for (const [name, history] of histories) {
    const contents: ReplicaContent[] = [];
    for (const node of cluster.nodes) {
      for (const replica of node.node?.broker?.broker.replicas.all() ?? []) {
        if (`${replica.topic}-${replica.partition}` !== name) continue;
        const { logStartOffset: startOffset } = replica;
        const deletedEnd = cluster.deletedRecords.endOf(name);
        if (startOffset > deletedEnd) {
          const detail = `${name} begins at ${startOffset} on node ${node.id}; up to ${deletedEnd} it was asked for`;
          throw new Violation('more deleted than asked for', detail);
        }
        contents.push({ node: node.id, startOffset, records: await contentOf(cluster, replica, node.id) });
      }
    }
    const [first, ...others] = contents;
    if (first === undefined) throw new Violation('replica missing', `${name} is nowhere`);
    for (const other of others) compare(name, first, other);
    history.check(first.records);
  }
}

/** What a replica holds, by offset. */
export async function contentOf(cluster: SimCluster, replica: Replica, node: number): Promise<Map<number, string>> {
  const records = new Map<number, string>();
  for await (const { bytes } of batchesIn(cluster, replica, node)) {
    for (const record of recordsOf(bytes)) records.set(record.offset, nameOf(record.value));
  }
  return records;
}

/** The topics of the coordinators are, and no others. */
export function isCompacted({ topic }: Replica): boolean {
  return topic.startsWith('__');
}

/** Every batch that a replica has, in order, with no holes but compaction's, of the epoch that its log has noted. */
export async function* batchesIn(cluster: SimCluster, replica: Replica, node: number): AsyncGenerator<BatchSlice> {
  const where = `${replica.topic}-${replica.partition} on node ${node}`;
  const deletedEnd = cluster.deletedRecords.endOf(`${replica.topic}-${replica.partition}`);
  let offset = replica.logStartOffset;
  while (offset < replica.logEndOffset) {
    const outcome = await settled(
      cluster,
      Promise.resolve(replica.read({ offset, maxBytes: readBytes, minOneBatch: true, upTo: 'logEnd' })),
    );
    if (outcome.kind !== 'data') throw new Violation('replica unreadable', `${where} at ${offset}: ${outcome.kind}`);
    const from = offset;
    for (const batch of batchesOf(outcome.records)) {
      const { header, bytes } = batch;
      if (header.baseOffset > offset && !isCompacted(replica)) {
        throw new Violation('hole in a log', `${where}: ${offset} is followed by ${header.baseOffset}`);
      }
      if (!verifyCrc(bytes, 0, header)) throw new Violation('replica corrupt', `${where} at ${header.baseOffset}`);
      const epoch = replica.log?.epochAt(header.lastOffset);
      // What was deleted just before a power failure may be there again, as in Kafka, and its epochs forgotten.
      const isForgotten = epoch === -1 && header.lastOffset < deletedEnd;
      if (epoch !== header.partitionLeaderEpoch && !isForgotten) {
        const detail = `${where}: ${header.lastOffset} is of epoch ${header.partitionLeaderEpoch}, noted as ${epoch}`;
        throw new Violation('epochs differ from batches', detail);
      }
      yield batch;
      offset = header.lastOffset + 1;
    }
    if (offset === from) throw new Violation('replica unreadable', `${where} at ${offset}: no whole batch`);
  }
}

/** Reads from the simulated disk complete in virtual time. */
async function settled<T>(cluster: SimCluster, promise: Promise<T>): Promise<T> {
  let done = false;
  const mark = (): void => {
    done = true;
  };
  promise.then(mark, mark);
  await cluster.scheduler.run({ until: () => done, deadline: cluster.scheduler.now + 60_000 });
  return await promise;
}

function compare(name: string, one: ReplicaContent, other: ReplicaContent): void {
  const end = Math.max(...one.records.keys(), ...other.records.keys()) + 1;
  // Of what was deleted a replica may have more than another.
  for (let offset = Math.max(one.startOffset, other.startOffset); offset < end; offset++) {
    const a = one.records.get(offset);
    const b = other.records.get(offset);
    if (a === b) continue;
    const found = `${a ?? 'missing'} on node ${one.node} and ${b ?? 'missing'} on node ${other.node}`;
    const detail = `offset ${offset} is ${found}`;
    throw new Violation('replicas differ', `${name}: ${detail}`);
  }
}
