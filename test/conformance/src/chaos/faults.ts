/** The faults of a chaos run. Each function injects one fault into the three-node cluster and then repairs it. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SeededRandom } from '@tidelog/base';
import type { ProcessCluster } from '@tidelog/harness';
import { nodeIds, type Links } from './links.ts';

interface FaultContext {
  readonly cluster: ProcessCluster;
  readonly links: Links;
  readonly random: SeededRandom;
  /** Logs a description of the fault. */
  readonly log: (what: string) => void;
}

export type Fault = (context: FaultContext) => Promise<void>;

const between = (random: SeededRandom, from: number, to: number): number => from + random.below(to - from);
const anyNode = (random: SeededRandom): number => nodeIds[random.below(nodeIds.length)] ?? 1;
const othersOf = (node: number): number[] => nodeIds.filter((id) => id !== node);

/** Kills one node and restarts it after a random delay. */
const kill: Fault = async ({ cluster, random, log }) => {
  const node = anyNode(random);
  const downMs = between(random, 200, 4000);
  log(`killing node ${node} for ${downMs} ms`);
  await cluster.node(node).signal('SIGKILL');
  await sleep(downMs);
  cluster.node(node).spawn();
  await cluster.node(node).ready();
};

/** Kills two of the three nodes at once, which loses both the controller quorum and the minimum ISR. */
const killMajority: Fault = async ({ cluster, random, log }) => {
  const two = othersOf(anyNode(random));
  const downMs = between(random, 100, 2000);
  log(`killing nodes ${two.join(' and ')} for ${downMs} ms`);
  await Promise.all(two.map((node) => cluster.node(node).signal('SIGKILL')));
  await sleep(downMs);
  for (const node of two) cluster.node(node).spawn();
  await Promise.all(two.map((node) => cluster.node(node).ready()));
};

/**
 * Pauses a node with SIGSTOP. Some pauses are brief. Others outlast the broker's session, so the controller fences the
 * broker and it resumes as a zombie.
 */
const pause: Fault = async ({ cluster, random, log }) => {
  const node = anyNode(random);
  const forMs = random.below(3) === 0 ? between(random, 9500, 12_000) : between(random, 200, 5000);
  log(`pausing node ${node} for ${forMs} ms`);
  await cluster.node(node).signal('SIGSTOP');
  await sleep(forMs);
  await cluster.node(node).signal('SIGCONT');
};

/** Performs a rolling restart with controlled shutdowns. */
const rollingRestart: Fault = async ({ cluster, log }) => {
  log('rolling restart');
  for (const node of nodeIds) {
    const code = await cluster.node(node).signal('SIGTERM');
    if (code !== 0)
      throw new Error(`node ${node} exited with code ${code} on SIGTERM:\n${cluster.node(node).output().slice(-3000)}`);
    cluster.node(node).spawn();
    await cluster.node(node).ready();
    // Let the client reconnect before the next node stops.
    await sleep(500);
  }
};

/** Partitions one node from the other two, in one or both directions. */
const isolate: Fault = async ({ links, random, log }) => {
  const node = anyNode(random);
  const forMs = between(random, 500, 6000);
  const direction = ['in', 'out', 'both'][random.below(3)] ?? 'both';
  log(`isolating node ${node} (${direction}) for ${forMs} ms`);
  for (const other of othersOf(node)) {
    if (direction !== 'out') links.block(other, node);
    if (direction !== 'in') links.block(node, other);
  }
  await sleep(forMs);
  links.heal();
};

/** Partitions two nodes from each other. The third node can still reach both. */
const partitionPair: Fault = async ({ links, random, log }) => {
  const [one = 1, other = 2] = othersOf(anyNode(random));
  const forMs = between(random, 500, 6000);
  log(`partitioning node ${one} from node ${other} for ${forMs} ms`);
  links.block(one, other);
  links.block(other, one);
  await sleep(forMs);
  links.heal();
};

/** Kills one node while the other two are briefly partitioned from each other. */
const killDuringPartition: Fault = async ({ cluster, links, random, log }) => {
  const node = anyNode(random);
  const [one = 1, other = 2] = othersOf(node);
  log(`killing node ${node} while nodes ${one} and ${other} are partitioned`);
  links.block(one, other);
  links.block(other, one);
  await sleep(between(random, 200, 1500));
  await cluster.node(node).signal('SIGKILL');
  await sleep(between(random, 200, 1500));
  links.heal();
  cluster.node(node).spawn();
  await cluster.node(node).ready();
};

export const faults: Readonly<Record<string, Fault>> = {
  kill,
  pause,
  rollingRestart,
  isolate,
  partitionPair,
  killDuringPartition,
  killMajority,
};
