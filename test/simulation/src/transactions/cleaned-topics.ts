/**
 * Transactions on topics that the broker cleans during the run. One is compacted and expires its tombstones and
 * markers, and the other has a small retention.bytes. The writers add records for both to their transactions, so the
 * ledger topic reveals the outcome of each. A scanner keeps reading both topics from random replicas.
 */
import type { Millis, SeededRandom } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { pick } from '../faults/fault.ts';
import type { SimClient } from '../workload/sim-client.ts';
import { CleanedLog } from './oracle/cleaned-log.ts';
import type { Transaction } from './oracle/transaction.ts';
import { scanReplica } from './replica-scan.ts';
import { deleteRetentionMs, tableTopic, windowTopic } from './transaction-settings.ts';
import type { Writing } from './writing.ts';

const scanIntervalMs: Millis = 1000;
/** Writers use a sliding range of keys. Older keys are never written again, so a wrong value stays detectable. */
const activeKeys = 8;
const keyIntervalMs: Millis = 1500;

export class CleanedTopics {
  readonly #cluster: SimCluster;
  readonly #client: SimClient;
  readonly #logs: readonly CleanedLog[];
  #isFinishing = false;
  #isDone = false;

  constructor(cluster: SimCluster, client: SimClient) {
    this.#cluster = cluster;
    this.#client = client;
    this.#logs = [tableTopic, windowTopic].map((topic) => {
      return new CleanedLog({
        topic,
        isCompacted: topic === tableTopic,
        exempt: cluster.exempt,
        isTooEarly: (interval) => cluster.clocks.isTooEarly(interval, deleteRetentionMs),
      });
    });
  }

  start(): void {
    this.#client.spawn(() => this.#run());
  }

  /** Adds up to two records per topic to a transaction. Returns the promises of the sends. */
  write(writing: Writing, transaction: Transaction, random: SeededRandom): Promise<unknown>[] {
    const sentAt = this.#cluster.scheduler.now;
    return this.#logs.flatMap((log) =>
      Array.from({ length: random.below(3) }, (_, i) => {
        const key = `k${Math.floor(sentAt / keyIntervalMs) + random.below(activeKeys)}`;
        const value = log.topic === tableTopic && random.next() < 0.35 ? null : `${transaction.name}/${i}`;
        const onAcknowledged = (offset: number): void =>
          log.onAcknowledged({ offset, key, value, sentAt, transaction: transaction.name });
        return writing.send(log.topic, { partition: 0, key, value, onAcknowledged });
      }),
    );
  }

  /** Starts the final scans of all replicas. The returned function reports whether they are complete. */
  finish(): () => boolean {
    this.#isFinishing = true;
    return () => this.#isDone;
  }

  check(isCommitted: (transaction: string) => boolean): void {
    for (const log of this.#logs) log.check(isCommitted);
  }

  async #run(): Promise<void> {
    const client = this.#client;
    while (!this.#isFinishing) {
      await client.sleep(scanIntervalMs * 2 * client.random.next());
      const log = pick(client.random, this.#logs);
      if (log !== undefined) await this.#scan(log, 1 + client.random.below(client.brokers));
    }
    // Scan each topic twice, because a deleted key is reported as reappeared only if two consecutive scans return it.
    for (const log of [...this.#logs, ...this.#logs]) {
      for (const node of this.#cluster.nodes) {
        const hasReplica = (): boolean => node.node?.broker?.broker.replicas.get(log.topic, 0) !== undefined;
        while (hasReplica() && (await this.#scan(log, node.id)) < log.endOffset) await client.sleep(scanIntervalMs);
      }
    }
    this.#isDone = true;
  }

  /** Returns the offset that the scan reached, or -1 if it failed. */
  async #scan(log: CleanedLog, node: number): Promise<number> {
    const scan = await scanReplica(this.#client, log.topic, node);
    if (scan !== undefined) log.onScan(scan);
    return scan?.to ?? -1;
  }
}
