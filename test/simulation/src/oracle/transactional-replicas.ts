/**
 * When everything has come to rest: whichever replica of a partition with transactions would lead, a reader of
 * committed data would be given the same, and so would a coordinator that loads it.
 *
 * Coordinators go on writing, and each replica compacts when it likes. So all is judged below the leader's last stable
 * offset of one moment, and of a compacted partition only the last value of each key has to be everywhere.
 */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/core';
import { readControlRecord, recordsOf } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { batchesIn, isCompacted } from './final-check.ts';

/** A follower whose answer was lost asks again by then. */
const toldWithinMs = 60_000;

interface Held {
  readonly node: number;
  readonly replica: Replica;
}

interface Served {
  readonly offset: number;
  readonly key: string;
  /** Undefined for a tombstone. */
  readonly value: string | undefined;
  /** All about it that has to be the same on every replica. */
  readonly text: string;
  /** Neither a marker nor aborted. */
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
    for (const one of held) contents.set(one.node, await servedBy(cluster, one));
    const views = isCompacted(must(held[0]).replica) ? compactedViews(contents, end) : wholeViews(contents, end);
    for (const view of views) compare(name, view);
  }
}

/** The highest last stable offset that a replica has now, once all have it. */
async function commonStableOffset(cluster: SimCluster, name: string, held: readonly Held[]): Promise<number> {
  const end = Math.max(...held.map(({ replica }) => replica.lastStableOffset));
  const behind = (): Held | undefined => held.find(({ replica }) => replica.lastStableOffset < end);
  if (behind() !== undefined) await cluster.runUntil(() => behind() === undefined, toldWithinMs);
  const late = behind();
  if (late === undefined) return end;
  const detail = `${name} is stable up to ${end}, on node ${late.node} up to ${late.replica.lastStableOffset}`;
  throw new Violation('stable offsets differ', detail);
}

/** Every record of a replica. What it would tell a reader about a batch is held against the marker that follows. */
async function servedBy(cluster: SimCluster, { node, replica }: Held): Promise<Served[]> {
  const where = `${replica.topic}-${replica.partition} on node ${node}`;
  const { lastStableOffset } = replica;
  const served: Served[] = [];
  const open = new Map<number, { readonly offset: number; readonly isAborted: boolean }[]>();
  for await (const { header, bytes } of batchesIn(cluster, replica, node)) {
    if (header.recordCount === 0) continue;
    const { producerId, producerEpoch, baseOffset: from, isControl } = header;
    const records = [...recordsOf(bytes)];
    const aborted = must(replica.log).abortedTransactions({ from, to: header.nextOffset });
    const isAborted = aborted.some((one) => one.producerId === producerId);
    if (isControl) {
      const marker = readControlRecord(must(records[0]).key)?.name;
      const wrong = open.get(producerId)?.find((batch) => batch.isAborted !== (marker === 'ABORT'));
      if (wrong !== undefined) {
        const detail = `${where}: ${wrong.offset} is not served as its marker says, ${marker} at ${from}`;
        throw new Violation('aborted transactions differ from markers', detail);
      }
      open.delete(producerId);
    } else if (header.isTransactional && from < lastStableOffset) {
      open.set(producerId, [...(open.get(producerId) ?? []), { offset: from, isAborted }]);
    }
    // Compaction forgets an aborted transaction with the last of its records.
    const ranges = isCompacted(replica) ? '' : `, aborted ${JSON.stringify(aborted)}`;
    for (const record of records) {
      const [key = '', value] = [record.key, record.value].map((part) => part?.toString('hex'));
      const text = `${key}=${value} of producer ${producerId} epoch ${producerEpoch}${ranges}`;
      served.push({ offset: record.offset, key, value, text, counts: !isControl && !isAborted });
    }
  }
  const [unended] = [...open.values()].flat();
  if (unended === undefined) return served;
  throw new Violation('a transaction never ended', `${where}: at ${unended.offset}, stable to ${lastStableOffset}`);
}

/** By node: what it has to say about a thing, which has to be the same for all. */
type View = readonly (readonly [node: number, said: ReadonlyMap<string, string | undefined>])[];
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

/** The records that all still have, and the last values. A key that is written again may have lost its old one. */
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
  for (const [node, said] of others) {
    for (const thing of new Set([...expected.keys(), ...said.keys()])) {
      const [a = 'missing', b = 'missing'] = [expected.get(thing), said.get(thing)];
      if (a === b) continue;
      throw new Violation('replicas differ', `${name}: ${thing} is ${a} on node ${firstNode} and ${b} on node ${node}`);
    }
  }
}
