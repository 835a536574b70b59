/** Faults of the object store, and crashes and pauses of a node between an upload and its commit. */
import { duration, pick, restartLater, type Fault, type FaultContext } from '../faults/fault.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Write } from './sim-object-store.ts';

const outage: Fault = {
  name: 'bucket outage',
  inject({ cluster: { objectStore, allNodes }, random, later, note }) {
    if (objectStore === undefined) return false;
    const hangs = random.next() < 0.3;
    const affected = hangs ? objectStore.faults.ignored : objectStore.faults.rejected;
    const only = random.next() < 0.5 ? pick(random, allNodes) : undefined;
    const ids = (only === undefined ? allNodes : [only]).map(({ id }) => id);
    note(`the bucket ${hangs ? 'does not respond to' : 'rejects the requests of'} nodes ${ids.join(', ')}`);
    for (const id of ids) affected.add(id);
    later(duration(random, 40_000), () => ids.forEach((id) => affected.delete(id)));
    return true;
  },
};

/** Returns a fault that temporarily raises one of the store's parameters to a random value of up to `max`. */
function raising(name: string, parameter: 'slowness' | 'errorRate' | 'lateRate', max: number): Fault {
  return {
    name,
    inject({ cluster: { objectStore }, random, later, note }) {
      const normal = parameter === 'slowness' ? 1 : 0;
      if (objectStore?.faults[parameter] !== normal) return false;
      const { faults } = objectStore;
      faults[parameter] = normal + max * random.next();
      note(`${name}: ${parameter} is ${faults[parameter].toFixed(2)}`);
      later(duration(random, 20_000), () => (faults[parameter] = normal));
      return true;
    },
  };
}

/** Calls `strike` with the node whose PUT is the next one of a random kind to reach the store. */
function afterNextUpload({ cluster, random, later }: FaultContext, strike: (node: SimNode) => void): boolean {
  const listeners = cluster.objectStore?.beforeWrite;
  const kind = pick(random, [/\.segment$/, /\.manifest$/, /^tails\//, /^metadata\//, /^checkpoints\//]);
  const listener = ({ node: id, key, content }: Write): void => {
    const node = cluster.allNodes.find((each) => each.id === id);
    if (content === undefined || kind?.test(key) !== true || node === undefined) return;
    listeners?.delete(listener);
    later(40 * random.next(), () => node.state === 'up' && !node.isPaused && strike(node));
  };
  listeners?.add(listener);
  return listeners !== undefined;
}

const killAfterUpload: Fault = {
  name: 'kill after an upload',
  inject: (context) =>
    afterNextUpload(context, (node) => {
      if (!context.budget.mayDie(node)) return;
      context.note(`node ${node.id} is killed after an upload`);
      node.kill();
      restartLater(context, node, 8000);
    }),
};

/** The pause can outlast the node's session. The node then tries to commit its upload as a stale leader. */
const pauseAfterUpload: Fault = {
  name: 'pause after an upload',
  inject: (context) =>
    afterNextUpload(context, (node) => {
      context.note(`node ${node.id} is paused after an upload`);
      node.pause();
      context.later(15_000 * context.random.next(), () => node.resume());
    }),
};

export const bucketFaults: readonly Fault[] = [
  outage,
  raising('slow bucket', 'slowness', 200),
  raising('bucket errors', 'errorRate', 0.6),
  raising('late bucket writes', 'lateRate', 0.3),
  killAfterUpload,
  pauseAfterUpload,
];
