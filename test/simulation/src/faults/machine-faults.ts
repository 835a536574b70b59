/**
 * What befalls a machine without its doing: a processor that others use as well, a clock that is days off, a file that
 * changes while the broker is stopped.
 */
import { Chunks } from '@tidelog/core';
import { batchesOf } from '@tidelog/protocol';
import type { SimNode } from '../cluster/sim-node.ts';
import { duration, healthyNode, pick, type Fault, type FaultContext } from './fault.ts';

const graceMs = 20_000;
const dayMs = 86_400_000;
/** What stands before it in a batch is the broker's own, and not in the checksum. */
const noticedFrom = 16;
/** Longer than a slice of work that is given back to the loop. */
const longestLookMs = 40;

/** Each look at the clock finds it later: work that is done in slices is interrupted wherever it can be. */
const busyProcessor: Fault = {
  name: 'busy processor',
  inject(context) {
    const { random, later, note } = context;
    const { wall, id } = healthyNode(context) ?? {};
    if (wall === undefined || wall.lookMs !== 0) return false;
    wall.lookMs = longestLookMs * random.next();
    note(`a look at the clock of node ${id} takes up to ${wall.lookMs.toFixed(1)} ms`);
    later(1000 + duration(random, 20_000), () => (wall.lookMs = 0));
    return true;
  },
};

/**
 * One clock at a time, and no two by as much: two that agree are believed, also when what one of them says comes late,
 * and then what they say has grown old may be deleted.
 */
const wrongDate: Fault = {
  name: 'wrong date',
  inject({ cluster, random, later, note }) {
    const node = pick(random, cluster.nodes);
    if (node === undefined || cluster.nodes.some(({ wall }) => Math.abs(wall.offsetMs) > dayMs / 2)) return false;
    const days = (2 + 60 * random.next()) * (random.next() < 0.8 ? 1 : -1);
    note(`the wall clock of node ${node.id} is off by ${days.toFixed(1)} days`);
    node.wall.offsetMs += days * dayMs;
    later(5000 + duration(random, 40_000), () => (node.wall.offsetMs -= days * dayMs));
    return true;
  },
};

/**
 * After a clean stop nothing is scanned. Whoever finds the damage, a reader or the scrub, has the replica fetched anew
 * from another one, without an operator.
 */
const damageAtRest: Fault = {
  name: 'damage at rest',
  inject(context) {
    const { cluster, random, later, note, budget } = context;
    const node = healthyNode(context);
    const replica = pick(random, [...(node?.node?.broker?.broker.replicas.all() ?? [])]);
    // One that stops for this has not lost anything yet.
    const isUnderWay = cluster.rot !== undefined || cluster.nodes.some(({ supervised }) => !supervised);
    if (node === undefined || replica === undefined || isUnderWay || !budget.mayDamage(node, replica)) return false;
    note(`node ${node.id} stops, and a file of ${replica.topic}-${replica.partition} is going to be damaged`);
    const { life } = node;
    node.supervised = false;
    node.stop(graceMs, () => {
      if (node.stoppedCleanly && node.life === life) damage(context, node, `${replica.topic}-${replica.partition}`);
      later(duration(random, 4000), () => {
        node.supervised = true;
        node.start();
      });
    });
    return true;
  },
};

function damage({ cluster, random, note }: FaultContext, node: SimNode, name: string): void {
  // A bit has flipped elsewhere while the node stopped. The cluster knows of one at a time, and would forget that one.
  if (cluster.rot !== undefined) return;
  const volume = node.dataVolumes.find(({ mountPoint, disk }) => disk.stat(`${mountPoint}/${name}`) !== undefined);
  if (volume === undefined) return;
  const { disk, mountPoint } = volume;
  const directory = `${mountPoint}/${name}`;
  const logs = disk.list(directory).filter((file) => file.endsWith('.log'));
  const path = `${directory}/${pick(random, logs)}`;
  const read = (): Buffer => volume.withoutFaults(() => disk.readFile(path));
  const batch = pick(random, [...batchesOf(Chunks.of(read()))]);
  if (batch === undefined) return;
  const position = batch.position + noticedFrom + random.below(batch.header.sizeInBytes - noticedFrom);
  disk.flipBit(path, { position, bit: random.below(8) });
  note(`a bit at ${position} of ${path} of node ${node.id} flips`);
  // A replica that was fetched anew has files of the same names. Where they are compacted other batches stand in the
  // same place, and one byte of those may well be like the flipped one: only the whole batch tells.
  const batchIn = (content: Buffer): Buffer =>
    content.subarray(batch.position, batch.position + batch.header.sizeInBytes);
  const damaged = batchIn(read());
  const isMended = (): boolean => disk.stat(path) === undefined || !batchIn(read()).equals(damaged);
  cluster.rot = { node, directory, isMended };
}

export const machineFaults: readonly Fault[] = [busyProcessor, wrongDate, damageAtRest];
