/**
 * The final check for partitions with transactions. It verifies that a read_committed consumer or a loading coordinator
 * would read the same records from every replica.
 *
 * Coordinators keep writing during the check, so it samples the last stable offset once and compares only the records
 * below that offset. Replicas compact independently, so in a compacted partition only the last value of each key must
 * be on all replicas.
 */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/base';
import { readControlRecord, recordsOf } from '@tidelog/protocol';
import { isCompactedTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { abortedIn } from '../tiering/oracle/remote-log.ts';
import { Violation } from '../violation.ts';
import { batchesIn } from './final-check.ts';

/**
 * The time within which every follower learns the high watermark, even if it has to retry after a lost fetch response.
 */
const catchUpMs = 60_000;

interface Held {
  readonly node: number;
  readonly replica: Replica;
}

interface Served {
  readonly offset: number;
  readonly key: string;
  /** The value in hex, or undefined for a tombstone. */
  readonly value: string | undefined;
  /** A description of everything about the record that must be equal on all replicas. */
  readonly text: string;
  /** True if the record is neither a transaction marker nor aborted. */
  readonly counts: boolean;
}

export async function checkTransactionalReplicas(cluster: SimCluster, topics: readonly string[]): Promise<void> {
  const all = cluster.nodes.flatMap(({ id, node }) => {
    const replicas = [...(node?.broker?.broker.replicas.all() ?? [])];
    return replicas.filter(({ topic }) => topics.includes(topic)).map((replica) => ({ node: id, replica }));
  });
  for (const [name, held] of Map.groupBy(all, ({ replica }) => `${replica.topic}-${replica.partition}`)) {
    const end = await commonStableOffset(cluster, name, held);
    const contents = new Map<number, Served[]>();
    const localStart = Math.max(...held.map(({ replica }) => must(replica.log).localLogStartOffset));
    for (const one of held) contents.set(one.node, await servedBy(cluster, one, localStart));
    const views = isCompactedTopic(must(held[0]).replica.topic)
      ? compactedViews(contents, end)
      : wholeViews(contents, end);
    for (const view of views) compare(name, view);
  }
}

/** Waits until all replicas have reached the currently highest last stable offset, and returns that offset. */
async function commonStableOffset(cluster: SimCluster, name: string, held: readonly Held[]): Promise<number> {
  const end = Math.max(...held.map(({ replica }) => replica.lastStableOffset));
  const behind = (): Held | undefined => held.find(({ replica }) => replica.lastStableOffset < end);
  if (behind() !== undefined) await cluster.runUntil(() => behind() === undefined, catchUpMs);
  const late = behind();
  if (late === undefined) return end;
  const detail = `${name}: expected ${end}, but found ${late.replica.lastStableOffset} on node ${late.node}`;
  throw new Violation('last stable offsets differ', detail);
}

/**
 * Reads all records of a replica, and checks its aborted transaction index against the markers in its log. All replicas
 * have the records from `localStart` on disk.
 */
async function servedBy(cluster: SimCluster, { node, replica }: Held, localStart: number): Promise<Served[]> {
  const where = `${replica.topic}-${replica.partition} on node ${node}`;
  const { lastStableOffset } = replica;
  const served: Served[] = [];
  const open = new Map<number, { readonly offset: number; readonly isAborted: boolean }[]>();
  for await (const { header, bytes } of batchesIn(cluster, replica, node)) {
    if (header.recordCount === 0) continue;
    const { producerId, producerEpoch, baseOffset: from, isControl } = header;
    const records = [...recordsOf(bytes)];
    const aborted = await abortedIn(cluster.objectStore?.bucket, must(replica.log), header);
    const isAborted = aborted.some((one) => one.producerId === producerId);
    if (isControl) {
      const marker = readControlRecord(must(records[0]).key)?.name;
      const wrong = open.get(producerId)?.find((batch) => batch.isAborted !== (marker === 'ABORT'));
      if (wrong !== undefined) {
        const detail =
          `${where}: the transaction index entry for offset ${wrong.offset} contradicts the ${marker} marker at ` +
          `${from}`;
        throw new Violation('aborted transactions differ from markers', detail);
      }
      open.delete(producerId);
    } else if (header.isTransactional && from < lastStableOffset) {
      open.set(producerId, [...(open.get(producerId) ?? []), { offset: from, isAborted }]);
    }
    // Do not compare the aborted transactions of a compacted log, because compaction removes a transaction from the
    // index when it removes the transaction's last record.
    // A replica that has lost a producer snapshot does not know the transactions that began before its local log.
    const known = aborted.filter(({ firstOffset }) => firstOffset >= localStart);
    if (known.length < aborted.length) cluster.exempt('transaction from before the local log');
    const ranges = isCompactedTopic(replica.topic) ? '' : `, aborted ${JSON.stringify(known)}`;
    for (const record of records) {
      const [key = '', value] = [record.key, record.value].map((part) => part?.toString('hex'));
      const text = `${key}=${value} of producer ${producerId} epoch ${producerEpoch}${ranges}`;
      served.push({ offset: record.offset, key, value, text, counts: !isControl && !isAborted });
    }
  }
  const [unended] = [...open.values()].flat();
  if (unended === undefined) return served;
  throw new Violation(
    'hanging transaction',
    `${where}: offset ${unended.offset} has no marker, but the last stable offset is ${lastStableOffset}`,
  );
}

/** For each node, a map of labeled values that must be equal on all nodes. */
type View = readonly (readonly [node: number, reported: ReadonlyMap<string, string | undefined>])[];
type Contents = ReadonlyMap<number, readonly Served[]>;

function byOffset(contents: Contents, isWanted: (offset: number) => boolean): View {
  return [...contents].map(([node, served]) => {
    const wanted = served.filter(({ offset }) => isWanted(offset));
    return [node, new Map(wanted.map(({ offset, text }) => [`offset ${offset}`, text]))];
  });
}

function wholeViews(contents: Contents, end: number): View[] {
  return [byOffset(contents, (offset) => offset < end)];
}

/**
 * Returns two views to compare across the replicas of a compacted partition. The first holds the records below `end`
 * that every replica still has. The second holds each key's last value, omitting keys that were written again at or
 * after `end`.
 */
function compactedViews(contents: Contents, end: number): View[] {
  const logs = [...contents.values()];
  const offsets = logs.map((served) => new Set(served.map(({ offset }) => offset)));
  const writtenAgain = new Set(logs.flat().flatMap(({ offset, key }) => (offset < end ? [] : [key])));
  const lastValues: View = [...contents].map(([node, served]) => {
    const settled = served.filter(({ counts, key }) => counts && !writtenAgain.has(key));
    return [node, new Map(settled.map(({ key, value, offset }) => [`key ${key}`, value && `${value} at ${offset}`]))];
  });
  return [byOffset(contents, (offset) => offset < end && offsets.every((has) => has.has(offset))), lastValues];
}

function compare(name: string, [first, ...others]: View): void {
  const [firstNode, expected] = must(first);
  for (const [node, reported] of others) {
    for (const thing of new Set([...expected.keys(), ...reported.keys()])) {
      const a = expected.get(thing) ?? 'missing';
      const b = reported.get(thing) ?? 'missing';
      if (a === b) continue;
      throw new Violation('replicas differ', `${name}: ${thing} is ${a} on node ${firstNode} and ${b} on node ${node}`);
    }
  }
}
