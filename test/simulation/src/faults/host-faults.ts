/** Faults that hit all nodes of a host at the same moment. They spare a broker that the loss budget protects. */
import { must } from '@tidelog/base';
import type { SimNode } from '../cluster/sim-node.ts';
import { onHost, partialNetworkFaults } from '../liveness/partial-faults.ts';
import { duration, healthyNode, pick, restartLater, type Fault, type FaultContext } from './fault.ts';
import { endProcess, type Ending } from './interruptions.ts';

/** Picks a host, and returns those of its nodes that are up and not paused. */
function someHost(context: FaultContext): SimNode[] {
  const node = healthyNode(context);
  if (node === undefined) return [];
  return context.cluster.hostOf(node).filter(({ state, isPaused }) => state === 'up' && !isPaused);
}

function hostOutage(name: string, ending: Ending): Fault {
  return {
    name,
    inject(context) {
      const { cluster, random, budget, note, later } = context;
      const mayEnd = (node: SimNode): boolean =>
        ending === 'power loss' ? budget.mayLoseUnsynced(node) : budget.mayDie(node);
      const outageMs = duration(random, 20_000);
      let isInjected = false;
      for (const node of someHost(context)) {
        if (cluster.nodes.includes(node) && !mayEnd(node)) continue;
        note(`${ending} of node ${node.id} on host ${node.hostId}`);
        endProcess(node, ending, random, () => later(outageMs, () => restartLater(context, node, 1000)));
        isInjected = true;
      }
      return isInjected;
    },
  };
}

const hostPause: Fault = {
  name: 'host pause',
  inject(context) {
    const nodes = someHost(context);
    const ms = duration(context.random, 25_000);
    for (const node of nodes) {
      context.note(`node ${node.id} on host ${node.hostId} is paused for ${Math.round(ms)} ms`);
      node.pause();
      context.later(ms, () => node.resume());
    }
    return nodes.length > 0;
  },
};

/** Lasts long enough for self-healing to act, so that demotions coincide with the other faults. */
const hostNetworkFault: Fault = {
  name: 'host network fault',
  inject({ cluster, random, note, later }) {
    const node = must(pick(random, cluster.nodes));
    const [name, fault] = must(pick(random, Object.entries(partialNetworkFaults)));
    const ms = 5000 + duration(random, 20_000);
    note(`${name} on host ${node.hostId} for ${Math.round(ms)} ms`);
    later(ms, onHost(fault)(cluster, node));
    return true;
  },
};

export const hostFaults: readonly Fault[] = [
  hostOutage('host power loss', 'power loss'),
  hostOutage('host kill', 'SIGKILL'),
  hostOutage('host reboot', 'SIGTERM'),
  hostPause,
  hostNetworkFault,
];
