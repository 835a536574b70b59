/**
 * The final check, which runs after all faults have healed: all replicas of a partition have the same records at the
 * same offsets, and those records match what the clients observed.
 */
import { must } from '@tidelog/base';
import { batchesOf, recordsOf, verifyCrc, type BatchSlice } from '@tidelog/protocol';
import type { Replica } from '@tidelog/broker';
import { isCompactedTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { remoteBatchesAt } from '../tiering/oracle/remote-log.ts';
import { Violation } from '../violation.ts';
import { nameOf } from '../workload/record-name.ts';
import type { PartitionHistory } from './partition-history.ts';

const readBytes = 1_048_576;

interface ReplicaContent {
  readonly node: number;
  readonly startOffset: number;
  readonly records: ReadonlyMap<number, string>;
}

/** Compares the replicas of each partition with each other and with the partition's client history. */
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
        contents.push({ node: node.id, startOffset, records: await contentOf(cluster, replica, node.id) });
      }
    }
    const [first, ...others] = contents;
    if (first === undefined) throw new Violation('replica missing', `no node has a replica of ${name}`);
    for (const other of others) compare(name, first, other);
    history.check(first.records);
  }
}

/** Reads a replica and returns the names of its records by offset. */
export async function contentOf(cluster: SimCluster, replica: Replica, node: number): Promise<Map<number, string>> {
  const records = new Map<number, string>();
  for await (const { bytes } of batchesIn(cluster, replica, node)) {
    for (const record of recordsOf(bytes)) records.set(record.offset, nameOf(record.value));
  }
  return records;
}

/**
 * Yields a replica's batches in order, from both tiers. Checks their CRCs and leader epochs. Unless the log is
 * compacted, it also checks that there are no offset gaps.
 */
export async function* batchesIn(cluster: SimCluster, replica: Replica, node: number): AsyncGenerator<BatchSlice> {
  const where = `${replica.topic}-${replica.partition} on node ${node}`;
  const deletedEnd = cluster.deletedRecords.endOf(`${replica.topic}-${replica.partition}`);
  let offset = replica.logStartOffset;
  while (offset < replica.logEndOffset) {
    const from = offset;
    for (const batch of await readFrom(cluster, replica, { offset, where })) {
      const { header, bytes } = batch;
      if (header.baseOffset > offset && !isCompactedTopic(replica.topic)) {
        throw new Violation('offset gap', `${where}: ${offset} is followed by ${header.baseOffset}`);
      }
      if (!verifyCrc(bytes, 0, header)) throw new Violation('replica corrupt', `${where} at ${header.baseOffset}`);
      const epoch = replica.log?.epochAt(header.lastOffset);
      // Allow deleted records to have no leader epoch entry. As in Kafka, a segment that was deleted just before a
      // power loss may reappear without its entries.
      const isForgotten = epoch === -1 && header.lastOffset < deletedEnd;
      if (isForgotten) cluster.exempt('epoch of a deleted record');
      else if (epoch === -1 && mayLackEpoch(cluster, replica, header.lastOffset)) {
        cluster.exempt('epoch of a remote record');
      } else if (epoch !== header.partitionLeaderEpoch) {
        const detail =
          `${where}: offset ${header.lastOffset} has epoch ${header.partitionLeaderEpoch} in its batch and ` +
          `${epoch} in the checkpoint`;
        throw new Violation('epoch checkpoint differs from batches', detail);
      }
      yield batch;
      offset = header.lastOffset + 1;
    }
    if (offset === from)
      throw new Violation('replica unreadable', `${where} at ${offset}: the read returned no complete batch`);
  }
}

/** Returns the batches on the disk of a replica, which may delete or compact its segments meanwhile. */
export async function readLocalBatches(cluster: SimCluster, replica: Replica): Promise<BatchSlice[]> {
  const log = must(replica.log);
  const batches: BatchSlice[] = [];
  const unreadFrom = (): number => Math.max(batches.at(-1)?.header.nextOffset ?? 0, log.localLogStartOffset);
  for (let offset = unreadFrom(); offset < log.logEndOffset; offset = unreadFrom()) {
    const read = replica.read({ offset, maxBytes: readBytes, minOneBatch: true, upTo: 'logEnd' });
    const outcome = await settled(cluster, Promise.resolve(read));
    if (outcome.kind === 'data') batches.push(...batchesOf(outcome.records));
    if (unreadFrom() === offset) throw new Violation('replica unreadable', `${log.path} at ${offset}: ${outcome.kind}`);
  }
  return batches;
}

function mayLackEpoch({ settings }: SimCluster, { log }: Replica, offset: number): boolean {
  return settings.tiering && settings.derivedFileFaults && offset < (log?.localLogStartOffset ?? 0);
}

async function readFrom(
  cluster: SimCluster,
  replica: Replica,
  { offset, where }: { readonly offset: number; readonly where: string },
): Promise<Iterable<BatchSlice>> {
  const { log } = replica;
  const bucket = cluster.objectStore?.bucket;
  if (bucket !== undefined && log !== undefined && offset < log.localLogStartOffset) {
    const localStart = log.localLogStartOffset;
    return (await remoteBatchesAt(bucket, log, offset)).filter(({ header }) => header.baseOffset < localStart);
  }
  const outcome = await settled(
    cluster,
    Promise.resolve(replica.read({ offset, maxBytes: readBytes, minOneBatch: true, upTo: 'logEnd' })),
  );
  if (outcome.kind !== 'data') throw new Violation('replica unreadable', `${where} at ${offset}: ${outcome.kind}`);
  return batchesOf(outcome.records);
}

/** Advances virtual time until the promise settles. Simulated disk reads complete only while virtual time advances. */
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
  // Start at the higher of the two log start offsets, because replicas may have deleted different amounts.
  for (let offset = Math.max(one.startOffset, other.startOffset); offset < end; offset++) {
    const a = one.records.get(offset);
    const b = other.records.get(offset);
    if (a === b) continue;
    const found = `${a ?? 'missing'} on node ${one.node} and ${b ?? 'missing'} on node ${other.node}`;
    const detail = `offset ${offset} is ${found}`;
    throw new Violation('replicas differ', `${name}: ${detail}`);
  }
}
