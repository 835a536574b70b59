/**
 * The final check of transactions. Derives the committed records from the markers in the logs and compares them with
 * what the clients observed: each transaction is atomic, no committed transaction is lost, and the copies match their
 * sources.
 */
import { must } from '@tidelog/base';
import { readControlRecord, recordsOf } from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { batchesIn } from '../../oracle/final-check.ts';
import { Violation } from '../../violation.ts';
import { nameOf } from '../../workload/record-name.ts';
import { copiesTopic, ledgerPartitions, ledgerTopic } from '../transaction-settings.ts';
import { sourceOf, transactionOf } from './transaction.ts';
import type { TransactionHistory } from './transaction-history.ts';

interface Decided {
  readonly offset: number;
  readonly value: string;
}

/** Returns the names of the committed transactions. */
export async function checkTransactions(cluster: SimCluster, history: TransactionHistory): Promise<Set<string>> {
  const committed = new Map<string, Set<string>>();
  for (const topic of [ledgerTopic, copiesTopic]) {
    for (let partition = 0; partition < ledgerPartitions; partition++) {
      const decided = await decidedIn(cluster, topic, partition);
      checkConsumed(history, { topic, partition, decided });
      for (const { value } of decided) {
        const transaction = transactionOf(value);
        const values = committed.get(transaction);
        if (values === undefined) committed.set(transaction, new Set([value]));
        else if (values.has(value)) throw new Violation('duplicate', `${value} is in ${topic}-${partition} twice`);
        else values.add(value);
      }
    }
  }
  checkAtomicity(history, committed);
  checkCopies(history);
  checkCounts(history);
  return new Set(committed.keys());
}

/** Returns the partition's committed records in offset order. Throws a violation if a transaction is still open. */
async function decidedIn(cluster: SimCluster, topic: string, partition: number): Promise<Decided[]> {
  const node = cluster.nodes.find((each) => {
    return each.node?.broker?.broker.replicas.get(topic, partition)?.role === 'leader';
  });
  const replica = node?.node?.broker?.broker.replicas.get(topic, partition);
  if (node === undefined || replica === undefined) throw new Violation('replica missing', `${topic}-${partition}`);
  const open = new Map<number, Decided[]>();
  const decided: Decided[] = [];
  for await (const { header, bytes } of batchesIn(cluster, replica, node.id)) {
    const records = [...recordsOf(bytes)];
    const { producerId } = header;
    if (header.isControl) {
      const isCommit = readControlRecord(must(records[0]).key)?.name === 'COMMIT';
      if (isCommit) decided.push(...(open.get(producerId) ?? []));
      open.delete(producerId);
      continue;
    }
    const before = open.get(producerId) ?? [];
    open.set(producerId, [...before, ...records.map(({ offset, value }) => ({ offset, value: nameOf(value) }))]);
  }
  const [[producerId] = []] = open;
  if (producerId !== undefined) {
    throw new Violation(
      'hanging transaction',
      `producer ${producerId} has an open transaction in ${topic}-${partition}`,
    );
  }
  return decided.toSorted((a, b) => a.offset - b.offset);
}

function checkConsumed(
  history: TransactionHistory,
  { topic, partition, decided }: { topic: string; partition: number; decided: readonly Decided[] },
): void {
  const consumed = history.consumedFrom(topic, partition);
  for (let i = 0; i < Math.max(consumed.length, decided.length); i++) {
    const read = consumed[i];
    const there = decided[i];
    if (read?.offset === there?.offset && read?.value === there?.value) continue;
    const detail = `consumed ${read?.value} at ${read?.offset}, but the log has ${there?.value} at ${there?.offset}`;
    throw new Violation('consumed records differ from the log', `${topic}-${partition}: ${detail}`);
  }
}

function checkAtomicity(history: TransactionHistory, committed: ReadonlyMap<string, ReadonlySet<string>>): void {
  for (const [name, { records, outcome }] of history.transactions) {
    const values = committed.get(name);
    if (values === undefined && (outcome !== 'committed' || records.size === 0)) continue;
    if (values === undefined) throw new Violation('committed transaction lost', name);
    // A consumer may have read the records before the producer reported the failure.
    if (outcome === 'failed') throw new Violation('failed commit is visible', `${name} is committed in the log`);
    const missing = [...records].find(([value]) => !values.has(value));
    if (missing === undefined) continue;
    const [value, partition] = missing;
    throw new Violation('partially committed transaction', `${name} is committed without ${value} in ${partition}`);
  }
}

function checkCopies(history: TransactionHistory): void {
  for (let partition = 0; partition < ledgerPartitions; partition++) {
    const copies = history.consumedFrom(copiesTopic, partition).flatMap(({ value }) => sourceOf(value) ?? []);
    const sources = history.consumedFrom(ledgerTopic, partition);
    for (let i = 0; i < Math.max(copies.length, sources.length); i++) {
      const source = sources[i]?.value;
      if (copies[i] === source) continue;
      const detail = `record ${i} is ${source ?? 'missing'}, but its copy is ${copies[i] ?? 'missing'}`;
      throw new Violation('copy differs from source', `${ledgerTopic}-${partition}: ${detail}`);
    }
  }
}

/** Checks that the state of each committed batch equals that of a sequential count. */
function checkCounts(history: TransactionHistory): void {
  for (let partition = 0; partition < ledgerPartitions; partition++) {
    const copies = history.consumedFrom(copiesTopic, partition).filter(({ value }) => sourceOf(value) !== undefined);
    for (const [index, { value }] of copies.entries()) {
      const count = history.transactions.get(transactionOf(value))?.counts.get(must(sourceOf(value))) ?? index;
      if (count !== index)
        throw new Violation('wrong state', `${value} is record ${index}, but was counted as ${count}`);
    }
  }
}
