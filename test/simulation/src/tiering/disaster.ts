/**
 * Simulates the loss of all disks. At a random moment of the run, it copies the bucket. The original cluster continues,
 * so that its final logs show what was committed. A second cluster is then restored from the copy, as of its
 * newest or an earlier checkpoint, and its logs are compared with the original ones.
 */
import type { Replica } from '@tidelog/broker';
import { must as defined, offsetsTopic, silentLogger, type Millis, type SeededRandom } from '@tidelog/base';
import { ErrorCode, OffsetFetch } from '@tidelog/protocol';
import { parseCheckpointKey, type Checkpoint, type CheckpointChoice } from '@tidelog/remote';
import { restoreCluster, type RestoredCluster } from '@tidelog/server';
import { loadTopic } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { pick } from '../faults/fault.ts';
import { inSyncEverywhere } from '../faults/loss-budget.ts';
import { PartitionHistory } from '../oracle/partition-history.ts';
import { partitionKey } from '../oracle/partition-key.ts';
import { must, repeat, startWatches } from '../run-steps.ts';
import { stateTopic } from '../transactions/state-topic.ts';
import { Violation } from '../violation.ts';
import { Application } from '../workload/application.ts';
import { LoadProducer } from '../workload/load-producer.ts';
import { onlyNetworkErrors, SimClient } from '../workload/sim-client.ts';
import { BackupProgress, type Sample } from './oracle/backup-progress.ts';
import {
  checkAtomicity,
  checkCut,
  checkRestoredLog,
  committedContentOf,
  type CommittedContent,
} from './oracle/restored-log.ts';
import { throttled, TieringChecks } from './tiering-checks.ts';
import { historyMs, tailIntervalMs } from './tiering-settings.ts';

interface Loss {
  readonly time: Millis;
  readonly objects: ReadonlyMap<string, Buffer>;
  readonly promised: Sample;
}

const sampleIntervalMs: Millis = 400;
const withinMs: Millis = 120_000;

export class Disaster {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #backupProgress: BackupProgress;
  /** In a quarter of the runs, this time is after the faults have healed. */
  #lossTime: Millis;
  #loss: Loss | undefined;
  #report: RestoredCluster | undefined;

  constructor(cluster: SimCluster, random: SeededRandom, faultMs: Millis) {
    this.#cluster = cluster;
    this.#random = random;
    this.#backupProgress = new BackupProgress(cluster);
    this.#lossTime = random.next() < 0.25 ? Infinity : faultMs * (0.3 + 0.7 * random.next());
    repeat(cluster, () => this.#poll(), sampleIntervalMs);
  }

  /** Waits for a recent backup checkpoint under load, and then copies the bucket if that has not happened yet. */
  async awaitBackup(): Promise<void> {
    const { scheduler } = this.#cluster;
    const isRecent = (): boolean =>
      scheduler.now - (this.#backupProgress.reported?.time ?? 0) < 2 * tailIntervalMs + sampleIntervalMs;
    await must(
      this.#cluster,
      'the backup checkpoint is less than two intervals old',
      throttled(this.#cluster, isRecent),
      withinMs,
    );
    this.#lossTime = 0;
    this.#poll();
  }

  async restore(checkpoints: readonly Checkpoint[]): Promise<void> {
    const original = this.#cluster;
    if (original.violation !== undefined) return;
    const expected = await contentsOf(original);
    for (const checkpoint of checkpoints) if (checkpoint.isConsistent) checkCut([...expected.values()], checkpoint);
    const { choice, promised } = this.#choose(defined(this.#loss));
    const restored = this.#createCluster(defined(this.#loss), choice);
    // The run reports an unhandled rejection to the original cluster, which then ends the restore too.
    repeat(restored, () => original.violation && restored.fail(original.violation));
    await this.#verify(restored, expected, promised).catch((error: unknown) => restored.fail(error));
    for (const char of restored.scheduler.traceHash) original.scheduler.mix(char.charCodeAt(0));
    if (restored.violation === undefined) return;
    restored.violation.message = `after a restore: ${restored.violation.message}`;
    original.fail(restored.violation);
    original.violationState = restored.violationState;
  }

  #poll(): void {
    const { scheduler, objectStore } = this.#cluster;
    this.#backupProgress.poll();
    const promised = this.#loss === undefined && scheduler.now >= this.#lossTime && this.#backupProgress.reported;
    if (!promised) return;
    this.#cluster.note('the bucket is copied for a later restore');
    this.#loss = { time: scheduler.now, promised, objects: new Map(objectStore?.bucket.objects) };
  }

  /** Chooses the newest consistent checkpoint, the newest of all, or a consistent one from the history. */
  #choose({ time, objects, promised }: Loss): { readonly choice: CheckpointChoice; readonly promised: Sample } {
    const history = [...objects.keys()].flatMap((key) => {
      const name = parseCheckpointKey(key);
      if (name?.isConsistent !== true) return [];
      const sample = this.#backupProgress.sampleBefore(name.time);
      return sample !== undefined && sample.time > time - historyMs
        ? { choice: { at: name.time }, promised: sample }
        : [];
    });
    const newest = {
      choice: this.#random.next() < 0.3 ? { acceptsPartial: true } : { at: Number.MAX_SAFE_INTEGER },
      promised,
    };
    return this.#random.next() < 0.4 ? (pick(this.#random, history) ?? newest) : newest;
  }

  #createCluster({ time, objects }: Loss, choice: CheckpointChoice): SimCluster {
    const random = this.#random;
    const { onLine } = this.#cluster;
    const brokers = defined(pick(random, [1, 3, 3, 4]));
    const settings = { ...this.#cluster.settings, brokers, quorum: 'static', dedicatedControllers: false } as const;
    const cluster = new SimCluster({ random: random.fork(), settings, onLine });
    cluster.scheduler.now = time;
    cluster.note(`a cluster of ${brokers} brokers is restored from the copy of the bucket`, { ...choice });
    for (const [key, content] of objects) cluster.objectStore?.bucket.objects.set(key, content);
    const ids = cluster.nodes.map(({ id }) => id);
    for (const node of cluster.nodes) {
      node.beforeStart = async (world, config) => {
        const report = await restoreCluster({
          ...choice,
          world,
          config,
          logger: silentLogger,
          brokers: ids,
          promotes: true,
        }).catch((error: unknown) => cluster.fail(new Violation('restore failed', String(error))));
        if (report?.kind === 'restored') this.#report = report;
      };
    }
    return cluster;
  }

  async #verify(cluster: SimCluster, expected: ReadonlyMap<string, CommittedContent>, promised: Sample): Promise<void> {
    for (const { topic, partition } of expected.values()) {
      const name = `${topic}-${partition}`;
      cluster.deletedRecords.allowBelow(name, this.#cluster.deletedRecords.endOf(name));
    }
    const tiering = new TieringChecks(cluster, () => undefined);
    startWatches(cluster, tiering);
    for (const node of cluster.nodes) node.start();
    const isServing = (): boolean =>
      inSyncEverywhere(cluster) && leadersOf(cluster).length === Math.max(1, [...cluster.views.all()].length);
    await must(cluster, 'every restored replica is in sync', throttled(cluster, isServing), withinMs);
    if (cluster.violation !== undefined) return;
    const restored = await contentsOf(cluster);
    const { consistentAt, isConsistent } = defined(this.#report);
    for (const { partitions } of [promised, this.#backupProgress.sampleBefore(consistentAt ?? 0) ?? promised]) {
      for (const [key, original] of expected) checkRestoredLog(original, restored.get(key), partitions.get(key));
    }
    if (isConsistent) checkAtomicity(expected.values(), restored.values());
    const { scheduler, network, settings } = cluster;
    const random = this.#random.fork();
    const client = new SimClient({ scheduler, network, random, id: 1, brokers: settings.brokers, topics: [loadTopic] });
    await must(cluster, 'the group offsets are fetched', checkGroupOffsets(client, [...restored.values()]), withinMs);
    await produce(cluster, client);
    await must(cluster, 'the restored cluster uploads its records', tiering.progress(), withinMs);
    await tiering.checkCollected(tiering.garbage());
    await tiering.check();
  }
}

export function leadersOf({ nodes }: SimCluster): Replica[] {
  const replicas = nodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
  return replicas.filter(({ role }) => role === 'leader');
}

/** Omits __transaction_state, which a restore replaces. */
async function contentsOf(cluster: SimCluster): Promise<Map<string, CommittedContent>> {
  const contents = new Map<string, CommittedContent>();
  for (const leader of leadersOf(cluster)) {
    if (leader.topic !== stateTopic) contents.set(partitionKey(leader), await committedContentOf(cluster, leader));
  }
  return contents;
}

/** Checks that no committed offset is beyond the end of its log. The returned function reports whether it is done. */
function checkGroupOffsets(client: SimClient, logs: readonly CommittedContent[]): () => boolean {
  // The key of an offset commit has a version, followed by the length and the bytes of the group ID.
  const keys = logs.flatMap(({ topic, records }) => (topic === offsetsTopic ? [...records.values()] : []));
  const commits = keys.map(({ key = '' }) => Buffer.from(key, 'hex')).filter((key) => key.readInt16BE(0) <= 1);
  const unchecked = new Set(commits.map((key) => key.toString('utf8', 4, 4 + key.readInt16BE(2))));
  client.spawn(async () => {
    for (const groupId of unchecked) {
      for (const { name, partitions } of await fetchOffsets(client, groupId)) {
        for (const { partitionIndex, committedOffset } of partitions) {
          const end = logs.find(({ topic, partition }) => topic === name && partition === partitionIndex)?.endOffset;
          if (committedOffset <= (end ?? Infinity)) continue;
          const detail = `group ${groupId} is at ${committedOffset}, but ${name}-${partitionIndex} ends at ${end}`;
          throw new Violation('restored offset beyond the log', detail);
        }
      }
      unchecked.delete(groupId);
    }
  });
  return () => unchecked.size === 0;
}

async function fetchOffsets(client: SimClient, groupId: string) {
  for (;;) {
    const to = { nodeId: 1 + client.random.below(client.brokers), channel: 'offsets', maxVersion: 9 };
    const response = await client
      .send(to, OffsetFetch, { groups: [{ groupId, topics: null }] })
      .catch(onlyNetworkErrors);
    const [group] = response?.groups ?? [];
    if (group?.errorCode === ErrorCode.NONE) return group.topics;
    await client.sleep(50);
  }
}

async function produce(cluster: SimCluster, client: SimClient): Promise<void> {
  const application = new Application({ cluster, random: client.random.fork(), name: 'restored', number: 2 });
  const producer = new LoadProducer({ application, intervalMs: 100, idempotent: !cluster.settings.expiry });
  producer.start(new PartitionHistory(cluster, loadTopic, 0));
  await must(cluster, 'the restored cluster acknowledges records', producer.progress(), withinMs);
  producer.stop();
  await must(cluster, 'the producer is idle', () => producer.isIdle, withinMs);
}
