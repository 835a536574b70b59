/**
 * The incidents that a backup exists for, each with the recovery that docs/operate/backup.md prescribes. An incident
 * starts under load, and returns what its recovery guarantees. The operator does nothing in class 1 of
 * docs/operate/fault-model.md, and runs only the documented command in class 2.
 */
import { routeTo, throwIfError, type Kafka } from '@tidelog/client';
import { PartitionMarkers } from '@tidelog/coordinator';
import { must, type Millis } from '@tidelog/base';
import { acceptLoss } from '@tidelog/operations';
import { ErrorCode, RestoreTopic } from '@tidelog/protocol';
import { CheckpointWriter, partitionId, verifyBackup } from '@tidelog/remote';
import type { SimNode } from '../../cluster/sim-node.ts';
import { pick } from '../../faults/fault.ts';
import { wrap } from '../../mutations/mutating.ts';
import { Violation } from '../../violation.ts';
import type { Volume } from '../../world/sim-disk.ts';
import { epochMs } from '../../world/sim-timers.ts';
import { damageDisks, segmentFilesOf } from './lost-commits.ts';
import { partitions, topics, type Guarantee, type SentRecord } from './records.ts';
import { commandTimeouts, shutDown, type RestoreChoice, type Site } from './site.ts';

export const incidents = {
  'all nodes lose power': cutPower,
  'a segment is lost after its backup': (site) => loseSegment(site, { isBackedUp: true }),
  'a segment is lost during a bucket outage': (site) => loseSegment(site, { isBackedUp: false }),
  'some disks are lost or rolled back': loseSomeDisks,
  'only the disk of an absent node survives': outliveOtherDisks,
  'only the coordinators are rolled back': rollBackCoordinators,
  'all disks are lost or rolled back': loseAllDisks,
  'all disks are lost while commits are slow': loseDuringCommit,
  'all disks are lost while one broker is slow in the rounds': loseDuringSlowRounds,
  'the nodes fail one by one': loseNodesInSequence,
  'the cluster is restored to a past time': restorePastTime,
  'a topic is restored': restoreTopic,
  'a running cluster is restored by mistake': restoreByMistake,
  'an object is lost and repaired': repairObject,
  'an object and all disks are lost': restoreAroundGap,
} satisfies Record<string, (site: Site) => Promise<Guarantee>>;

export type IncidentName = keyof typeof incidents;

/** The uplink can return last. A cluster that syncs before it acknowledges loses nothing, and needs no bucket. */
async function cutPower(site: Site): Promise<Guarantee> {
  const { production, random } = site;
  const { nodes, settings } = production;
  const { rejected } = must(production.objectStore).faults;
  const guarantee = damageDisks(site, () => {
    for (const node of nodes) node.losePower(must(pick(random, [0, 0.5, 1, random.next()])));
  });
  if (random.next() < 0.5) site.stopLoad();
  if (random.next() < 0.5) for (const { id } of nodes) rejected.add(id);
  for (const node of nodes) {
    await site.sleep(12_000 * random.next() ** 2);
    node.start();
  }
  await site.sleep(20_000 * random.next());
  site.stopLoad();
  if (settings.flushBeforeAck) await site.settle();
  rejected.clear();
  return settings.flushBeforeAck ? { consistentAt: Infinity, isConsistent: true } : guarantee;
}

/**
 * One replica loses a sealed segment while its node is stopped. Another replica or a complete backup replaces the log.
 * A sole replica with newer records than its backup stops until the operator accepts their loss.
 */
async function loseSegment(site: Site, { isBackedUp }: { readonly isBackedUp: boolean }): Promise<Guarantee> {
  const { production, random } = site;
  const { rejected } = must(production.objectStore).faults;
  // Only a compacted topic needs its uploaded segments on disk.
  const topic = isBackedUp ? 'state' : must(pick(random, topics));
  const partition = must(pick(random, partitions));
  const replicaOn = ({ node }: SimNode) => node?.broker?.broker.replicas.get(topic, partition);
  const holders = production.nodes.filter((one) => replicaOn(one) !== undefined);
  const node = must(pick(random, holders));
  const log = must(replicaOn(node)?.log);
  const rollAndGrow = async (): Promise<number> => {
    await site.until('the log rolls', () => (log.rollIfOld(-1), log.activeSegmentOffset === log.logEndOffset));
    const baseOffset = log.logEndOffset;
    await site.until('the log grows', () => log.highWatermark > baseOffset);
    return baseOffset;
  };
  if (!isBackedUp) {
    for (const { id } of production.nodes) rejected.add(id);
    // Retention cannot delete this segment, so losing the next one leaves a hole instead of moving the log start.
    await rollAndGrow();
  }
  const offset = await rollAndGrow();
  await rollAndGrow();
  site.stopLoad();
  await site.settle();
  if (isBackedUp) await site.awaitBackup();
  const { consistentAt } = site;
  let isStopped = false;
  node.supervised = false;
  node.stop(60_000, () => (isStopped = true));
  await site.until('the node stops', () => isStopped);
  const files = segmentFilesOf(node, `${topic}-${partition}`);
  const { volume, path } = must(files.findLast(({ baseOffset }) => baseOffset <= offset));
  production.note(`node ${node.id} loses ${path}`);
  volume.withoutFaults(() => volume.disk.remove(path));
  rejected.clear();
  node.supervised = true;
  node.start();
  if (isBackedUp || holders.length > 1) return { consistentAt: Infinity, isConsistent: true };

  await site.sleep(20_000);
  if (replicaOn(node)?.role === 'leader') throw new Violation('a log with a hole leads', path);
  production.hasLostRecords = true;
  const { losses } = await site.run('the loss is accepted', ({ cluster }) => acceptLoss(cluster, { topic, partition }));
  const isReported = (record: SentRecord): boolean =>
    record.topic === topic &&
    record.partition === partition &&
    losses.some(({ from, to }) => record.offset >= from && record.offset < to);
  // A transaction whose marker is among the reported offsets may be aborted.
  const covers = (record: SentRecord): boolean => !isReported(record) && record.topic !== 'transfers';
  site.records.check(await site.read(), { consistentAt: Infinity, isConsistent: false, covers });
  return { consistentAt, isConsistent: false, exemptsCommit: () => false };
}

/** Affects any subset of the data disks, and a minority of the metadata disks. */
async function loseSomeDisks(site: Site): Promise<Guarantee> {
  const { production, random } = site;
  const subset = 1 + random.below(2 ** production.nodes.length - 1);
  const nodes = production.nodes.filter((_, index) => (subset >> index) % 2 === 1);
  const volumes = nodes.flatMap(({ dataVolumes }) => dataVolumes);
  const damages = volumes.map((volume) => planDamage(volume, random.next() < 0.5));
  if (production.nodes.length > 1 && random.next() < 0.5)
    damages.push(planDamage(must(nodes[0]).metadataVolume, false));
  await site.sleep(8000 * random.next());
  production.note(`nodes ${nodes.map(({ id }) => id).join(', ')} lose their disks`);
  const guarantee = damageDisks(site, () => {
    for (const node of nodes) node.kill();
    for (const damage of damages) damage();
  });
  for (const node of nodes) {
    await site.sleep(12_000 * random.next() ** 2);
    node.start();
  }
  await crashSometimes(site);
  if (nodes.length > 1) await site.electUncleanly();
  return guarantee;
}

/**
 * One node is stopped or partitioned, and the others then lose their data disks. Its replicas lag or have diverged.
 * They are elected as eligible leader replicas (KIP-966) or uncleanly.
 */
async function outliveOtherDisks(site: Site): Promise<Guarantee> {
  const { production, random } = site;
  const { network, nodes } = production;
  if (nodes.length === 1) return loseSomeDisks(site);
  const absent = must(pick(random, nodes));
  const others = nodes.filter((node) => node !== absent);
  const links = others.flatMap(({ hostName }) => [
    network.link(hostName, absent.hostName),
    network.link(absent.hostName, hostName),
  ]);
  const isStopped = random.next() < 0.5;
  production.note(`node ${absent.id} is ${isStopped ? 'stopped' : 'partitioned'}`);
  if (isStopped) absent.stop(10_000, () => undefined);
  else for (const link of links) link.cut();
  await site.sleep(12_000 + 20_000 * random.next());
  production.note('the other nodes lose their disks');
  const guarantee = damageDisks(site, () => {
    for (const node of others) node.kill();
    for (const volume of others.flatMap(({ dataVolumes }) => dataVolumes)) volume.replace();
  });
  if (isStopped) absent.start();
  else for (const link of links) link.heal();
  for (const node of others) {
    await site.sleep(12_000 * random.next() ** 2);
    node.start();
  }
  await crashSometimes(site);
  await site.electUncleanly();
  return guarantee;
}

/** All replicas of __transaction_state lose their last records, while one partition lacks its latest markers. */
async function rollBackCoordinators(site: Site): Promise<Guarantee> {
  const { production, random, records } = site;
  const volumes = production.nodes.flatMap(({ dataVolumes }) => dataVolumes);
  const late = pick(random, partitions);
  const undo = wrap(PartitionMarkers.prototype, 'write', (original) => {
    return function write(this: PartitionMarkers, marker, targets) {
      const rejected = Promise.resolve(ErrorCode.NOT_ENOUGH_REPLICAS);
      return targets.flatMap((one) => (one.partition === late ? rejected : original.call(this, marker, [one])));
    };
  });
  const damages = volumes.map((volume) => snapshotCoordinators(volume));
  await site.sleep(1000 * random.next()).finally(undo);
  const { now } = site;
  production.note('the coordinators are rolled back');
  site.stopLoad();
  const guarantee = damageDisks(site, () => {
    for (const node of production.nodes) node.kill();
    for (const damage of damages) damage();
  });
  for (const node of production.nodes) node.start();
  await site.settle();
  const image = must(production.nodes[0]?.node?.broker).broker.replicas.image;
  for (const { key, partitions: entries } of site.checkpoints.filter(
    (one) => one.isConsistent && one.time > epochMs + now,
  )) {
    for (const partition of partitions) {
      const entry = entries.get(partitionId({ topicId: must(image.topics.get('transfers')).id, partition }));
      for (const { firstOffset, isCommitting } of must(entry).transactions) {
        const commit = records.commitOf('transfers', partition, firstOffset);
        if (isCommitting || commit === undefined || guarantee.exemptsCommit?.(commit) === true) continue;
        throw new Violation('checkpoint aborts a commit', `offset ${firstOffset} of transfers-${partition} in ${key}`);
      }
    }
  }
  return guarantee;
}

/** A log that ends below its checkpointed offsets is corrupt. For the other logs, earlier offsets are harmless. */
const coordinatorFiles = /\/__transaction_state-|\/(recovery-point|replication)-offset-checkpoint$/;

/** Copies the logs of __transaction_state. Call the result to put the copies back. */
function snapshotCoordinators(volume: Volume): () => void {
  const { disk } = volume;
  const children = (path: string): string[] => disk.list(path).map((name) => `${path}/${name}`);
  const filesIn = (path: string): string[] => (disk.stat(path)?.isDirectory ? children(path).flatMap(filesIn) : [path]);
  const list = () => filesIn(volume.mountPoint).filter((path) => coordinatorFiles.test(path));
  const copies = volume.withoutFaults(() => list().map((path) => [path, Buffer.from(disk.readFile(path))] as const));
  return () =>
    volume.withoutFaults(() => {
      for (const path of list()) disk.remove(path);
      for (const [path, content] of copies) disk.replaceFile(path, content);
    });
}

/** A supervisor restarts the nodes before the operator arrives. They must stop without harming the backup. */
async function loseAllDisks(site: Site): Promise<Guarantee> {
  const { production, random, exits } = site;
  const isRollback = random.next() < 0.5;
  const damages = production.nodes.flatMap(({ volumes }) => volumes).map((volume) => planDamage(volume, isRollback));
  await site.awaitBackup();
  await site.sleep(3000 * random.next());
  site.stopLoad();
  for (const node of production.nodes) node.kill();
  for (const damage of damages) damage();
  exits.length = 0;
  for (const node of production.nodes) {
    node.activeDiskFaults++;
    node.start();
  }
  await site.until('a node stops and names the restore command', () =>
    exits.some((exit) => exit.includes('tidelog backup restore')),
  );
  await site.sleep(5000 * random.next());
  return restoreProduction(site, {});
}

/** A slow disk delays some commit markers, so that a checkpoint often has only the others. */
async function loseDuringCommit(site: Site): Promise<Guarantee> {
  const { production, random } = site;
  for (const { faults } of must(pick(random, production.nodes)).dataVolumes) faults.delayMs = 100;
  await site.sleep(2000 + 2000 * random.next());
  return restoreProduction(site, {});
}

/** One broker reads its high watermarks long after the others, so that the workload often commits in between. */
async function loseDuringSlowRounds(site: Site): Promise<Guarantee> {
  const { production, random } = site;
  const slowId = must(pick(random, production.nodes)).id;
  // Above a third of a second, the short holds expire. A slow link would also delay the commits themselves.
  const delayMs = random.next() < 0.8 ? 300 : 450;
  const delay = (): Promise<void> =>
    new Promise((resolve) => production.scheduler.after(delayMs, undefined, 'packet', resolve));
  const undo = wrap(
    CheckpointWriter.prototype,
    'handleRound',
    (original) =>
      async function (this: CheckpointWriter, request) {
        const response = await original.call(this, request);
        if (request.brokerId === slowId) await delay();
        return response;
      },
  );
  try {
    await site.sleep(2000 + 2000 * random.next());
    await site.awaitBackup();
  } finally {
    undo();
  }
  return restoreProduction(site, {});
}

/** The last checkpoints are partial if the first node has the only replica of a partition. */
async function loseNodesInSequence(site: Site): Promise<Guarantee> {
  const { production, random } = site;
  must(pick(random, production.nodes)).kill();
  await site.sleep(5000 + 15_000 * random.next());
  return restoreProduction(site, { acceptsPartial: random.next() < 0.4 });
}

async function restorePastTime(site: Site): Promise<Guarantee> {
  const { now: at, consistentAt } = site;
  await site.sleep(20_000 * site.random.next());
  return { ...(await restoreProduction(site, { at: epochMs + at }, consistentAt)), at };
}

/** Restores an earlier state next to the topic, deletes both, and undeletes the topic. */
async function restoreTopic(site: Site): Promise<Guarantee> {
  const { now: at, consistentAt, random, records } = site;
  const name = must(pick(random, topics));
  const restore = async (newName: string, time: Millis): Promise<void> => {
    const send = ({ cluster }: Kafka) =>
      cluster.request(routeTo.controller, RestoreTopic, { name, newName, at: time, configs: [] }, commandTimeouts);
    const { errorCode, errorMessage } = await site.run(`${name} is restored as ${newName}`, send);
    const consistentTime = /Choose --at (\S+)/.exec(errorMessage)?.[1];
    if (consistentTime !== undefined) return restore(newName, Date.parse(consistentTime));
    throwIfError('Restoring the topic', errorCode, errorMessage);
    await crashSometimes(site);
  };
  await site.sleep(15_000 * random.next());
  await restore('old', epochMs + at);
  site.stopLoad();
  const old = await site.read(site.production, ['old']);
  const renamed = old.records.map((record) => ({ ...record, topic: name }));
  records.check(
    { ...old, records: renamed },
    { consistentAt, at, isConsistent: true, covers: ({ topic }) => topic === name },
  );
  const beforeDeletion = site.consistentAt;
  await site.run('the topics are deleted', ({ admin }) => admin.deleteTopics([name, 'old']));
  await site.sleep(15_000 * random.next() ** 2);
  await restore(name, -1);
  // Deleting a topic also deletes its group offsets, so only the records are covered.
  return { consistentAt: beforeDeletion, isConsistent: true, covers: () => true };
}

/** The second cluster has a retention that would delete everything. Sometimes the operator even promotes it. */
async function restoreByMistake(site: Site): Promise<Guarantee> {
  const { production, random, records, consistentAt } = site;
  if (random.next() < 0.5) site.stopLoad();
  const outcome = await site.restore(site.addCluster(), {}).then(() => 'the restore succeeded', String);
  if (!outcome.includes('--force')) throw new Violation('live cluster not detected', outcome);
  const drill = site.addCluster({ 'log.retention.ms': '1', 'remote.history.ms': '0' });
  const { beforeWrite } = must(drill.objectStore);
  const forbid = ({ key }: { readonly key: string }): void => drill.fail(new Violation('write before promotion', key));
  beforeWrite.add(forbid);
  await site.restore(drill, { isForced: true });
  records.check(await site.read(drill), { consistentAt, isConsistent: true });
  const isPromoted = random.next() < 0.5;
  if (isPromoted) {
    beforeWrite.delete(forbid);
    await site.promote(drill, { isForced: true });
  }
  await site.sleep(10_000);
  shutDown(drill);
  await site.sleep(1000);
  if (isPromoted) await site.promote(production, { isForced: false });
  await site.awaitBackup();
  return restoreProduction(site, {});
}

async function repairObject(site: Site): Promise<Guarantee> {
  const keepsSegments = site.production.settings.localRetentionBytes > 1;
  loseObject(site, keepsSegments ? objectKinds : objectKinds.slice(1));
  await site.awaitBackup();
  site.stopLoad();
  await site.until(
    'the backup is intact again',
    async () => (await verifyBackup(site.bucket))?.damage.length === 0,
    2000,
  );
  return restoreProduction(site, {});
}

/** The restore must have everything that `verify` does not report as lost, except for logged aborts at the gap. */
async function restoreAroundGap(site: Site): Promise<Guarantee> {
  site.stopLoad();
  shutDown(site.production);
  await site.sleep(1000);
  const { key, putBack } = loseObject(site, objectKinds);
  const { damage, consistentAt } = must(await verifyBackup(site.bucket));
  const verifiedPoint = must(consistentAt ?? undefined) - epochMs;
  if (damage.length === 0) return restoreProduction(site, {}, verifiedPoint);
  if (!/^tails|segment$/.test(key)) throw new Violation('restore lost records', `the backup depends on ${key}`);
  const gaps = damage.map(({ problem }) => must(/offsets (\d+) to (\d+) of (\S+)\)/.exec(problem) ?? undefined));
  const covers = ({ topic, partition, offset }: SentRecord): boolean => {
    const isAborted = site.undecidedAborts.some(
      (one) => one['topic'] === topic && one['partition'] === partition && one['firstOffset'] === offset,
    );
    // The log cleaner may have removed earlier values in favor of those in the gap.
    const reach = topic === 'state' || isAborted ? Infinity : 0;
    return !gaps.some(
      ([, first, last, name]) =>
        name === `${topic}-${partition}` && offset >= Number(first) - reach && offset <= Number(last),
    );
  };
  const drill = site.addCluster();
  await site.restore(drill, { skipsCorrupt: true });
  site.records.check(await site.read(drill), { consistentAt: verifiedPoint, isConsistent: false, covers });
  shutDown(drill);
  putBack();
  return restoreProduction(site, {});
}

async function restoreProduction(site: Site, choice: RestoreChoice, promised = site.consistentAt): Promise<Guarantee> {
  const cluster = site.replaceProduction();
  // The last writes of the lost cluster are still in flight.
  await site.sleep(1000);
  const promotes = site.random.next() < 0.5;
  const { consistentAt, isConsistent } = await site.restore(cluster, { ...choice, promotes });
  await crashSometimes(site);
  if (!promotes) {
    await site.read();
    await site.promote(cluster, { isForced: false });
  }
  return {
    consistentAt: Math.max(promised, (consistentAt ?? 0) - epochMs),
    isConsistent: isConsistent || choice.acceptsPartial !== true,
  };
}

/** Interrupts a recovery, typically during a download. */
async function crashSometimes(site: Site): Promise<void> {
  const { production, random } = site;
  await site.sleep(3000 * random.next());
  if (random.next() < 0.6) return;
  const node = must(pick(random, production.nodes));
  production.note(`node ${node.id} is killed`);
  node.kill();
  node.start();
}

function planDamage(volume: Volume, isRollback: boolean): () => void {
  return isRollback ? volume.snapshot() : () => volume.replace();
}

const objectKinds = [/\.segment$/, /\.manifest$/, /^tails\//, /^metadata\//, /^checkpoints\//, /^generations\//];

/** Prefers recent objects, because the newest checkpoint refers to them. */
function loseObject({ bucket: { objects }, random, production }: Site, kinds: readonly RegExp[]) {
  const byKind = kinds.map((kind) => [...objects].filter(([key]) => kind.test(key)).reverse());
  const candidates = must(
    pick(
      random,
      byKind.filter(({ length }) => length > 0),
    ),
  );
  const [key, content] = must(candidates[Math.floor(Math.min(candidates.length, 10) * random.next() ** 2)]);
  production.note(`the bucket loses ${key}`);
  objects.delete(key);
  return { key, putBack: () => objects.set(key, content) };
}
