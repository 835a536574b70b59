/**
 * Chooses brokers for partitions. The result is optimal for these goals, in this order:
 *
 * 1. Each partition is spread as evenly as possible over the racks.
 * 2. The brokers' loads are as even as possible: the sum of their squares is minimal.
 * 3. As few brokers as possible get a partition that they do not have yet.
 *
 * This is a minimum-cost flow problem, solved with successive shortest paths. Each partition starts with a choice that
 * is optimal for goals 1 and 3. Load then shifts along the cheapest chain of exchanges, one unit at a time. An exchange
 * replaces one broker of a partition without changing the partition's spread over the racks. Among equally cheap
 * exchanges, a heuristic prefers the one that spreads a topic over more brokers.
 */
import { must } from '@tidelog/base';

export interface Broker {
  readonly id: number;
  /** A broker without a rack counts as its own rack. */
  readonly rack: string | null;
}

/** The brokers that one partition needs. All lists contain broker IDs. */
export interface Demand {
  readonly topic: string;
  readonly count: number;
  /** The brokers that can be chosen at no cost. */
  readonly current: readonly number[];
  /** The brokers that must be chosen. */
  readonly required?: readonly number[];
  /** Together with `required`, this must admit at least `count` brokers. */
  readonly allows: (id: number) => boolean;
}

/** Returns the IDs of the chosen brokers for each demand, in no particular order. */
export function place(demands: readonly Demand[], brokers: readonly Broker[]): number[][] {
  const nodes = brokers.map(({ id, rack }): Node => ({
    id,
    rack: rack ?? id,
    choices: [],
    topics: new Map(),
    edges: [],
  }));
  for (const from of nodes) from.edges.push(...nodes.map((to): Edge => ({ from, to, exchanges: [0, 0, 0] })));
  const choices = demands.map((demand): Choice => ({ demand, nodes: [] }));
  // Count the replicas that stay before placing new ones, which saves most of the exchanges.
  for (const choice of choices) {
    for (const node of nodes) if (choice.demand.required?.includes(node.id) === true) add(choice, node);
  }
  for (const choice of choices) {
    while (choice.nodes.length < choice.demand.count) add(choice, bestAddition(choice, nodes));
    countExchanges(choice, 1);
  }
  for (let chain = cheapestChain(nodes); chain.length > 0; chain = cheapestChain(nodes)) {
    // Select all partitions first, because an exchange changes the costs of the other edges.
    const steps = chain.map((edge) => ({ ...edge, choice: bestExchange(edge) }));
    for (const { choice, from, to } of steps) {
      countExchanges(choice, -1);
      remove(choice, from);
      add(choice, to);
      countExchanges(choice, 1);
    }
  }
  return choices.map((choice) => choice.nodes.map(({ id }) => id));
}

interface Node {
  readonly id: number;
  readonly rack: string | number;
  /** The partitions on the broker. Their number is its load. */
  readonly choices: Choice[];
  /** The load by topic. */
  readonly topics: Map<string, number>;
  /** The edge to each broker, in the order of the brokers. */
  readonly edges: Edge[];
}

interface Edge {
  readonly from: Node;
  readonly to: Node;
  /** The number of partitions that can move along this edge at a cost of -1, 0 and 1. */
  readonly exchanges: [number, number, number];
}

interface Choice {
  readonly demand: Demand;
  readonly nodes: Node[];
}

const topicLoad = ({ demand }: Choice, node: Node): number => node.topics.get(demand.topic) ?? 0;
const rackLoad = ({ nodes }: Choice, { rack }: Node): number =>
  nodes.reduce((sum, node) => sum + Number(node.rack === rack), 0);
const costOn = ({ demand }: Choice, { id }: Node): number => Number(!demand.current.includes(id));
const canAdd = ({ demand, nodes }: Choice, node: Node): boolean => !nodes.includes(node) && demand.allows(node.id);

function add(choice: Choice, node: Node): void {
  choice.nodes.push(node);
  node.choices.push(choice);
  node.topics.set(choice.demand.topic, topicLoad(choice, node) + 1);
}

function remove(choice: Choice, node: Node): void {
  choice.nodes.splice(choice.nodes.indexOf(node), 1);
  node.choices[node.choices.indexOf(choice)] = must(node.choices.at(-1));
  node.choices.pop();
  node.topics.set(choice.demand.topic, topicLoad(choice, node) - 1);
}

function bestAddition(choice: Choice, nodes: readonly Node[]): Node {
  const compare = (a: Node, b: Node): number =>
    rackLoad(choice, a) - rackLoad(choice, b) ||
    costOn(choice, a) - costOn(choice, b) ||
    topicLoad(choice, a) - topicLoad(choice, b) ||
    a.choices.length - b.choices.length;
  return nodes.filter((node) => canAdd(choice, node)).reduce((best, node) => (compare(node, best) < 0 ? node : best));
}

/** Returns the change in the number of new replicas if the partition moves along the edge, or Infinity if it cannot. */
function exchangeCost(choice: Choice, { from, to }: Edge): number {
  if (choice.demand.required?.includes(from.id) === true || !canAdd(choice, to)) return Infinity;
  if (from.rack !== to.rack && rackLoad(choice, to) >= rackLoad(choice, from)) return Infinity;
  return costOn(choice, to) - costOn(choice, from);
}

function countExchanges(choice: Choice, change: 1 | -1): void {
  for (const { edges } of choice.nodes) {
    for (const edge of edges) {
      const cost = exchangeCost(choice, edge);
      if (cost !== Infinity) edge.exchanges[cost + 1] = must(edge.exchanges[cost + 1]) + change;
    }
  }
}

function edgeCost({ exchanges }: Edge): number {
  const at = exchanges.findIndex((count) => count > 0);
  return at < 0 ? Infinity : at - 1;
}

/**
 * Returns the chain of exchanges that improves the placement most (Bellman-Ford), or an empty list if it is optimal.
 *
 * The weights rank load before cost, and cost before the length of the chain. A chain without shortcuts stays valid
 * even if several of its exchanges concern the same partition.
 */
function cheapestChain(nodes: readonly Node[]): Edge[] {
  const costWeight = nodes.length;
  const loadWeight = 4 * nodes.length * costWeight;
  const paths = nodes.map((node) => ({ node, weight: -node.choices.length * loadWeight, chain: [] as Edge[] }));
  const pending = new Set(paths.toSorted((a, b) => a.weight - b.weight));
  for (const path of pending) {
    pending.delete(path);
    path.node.edges.forEach((edge, at) => {
      const next = must(paths[at]);
      const weight = path.weight + edgeCost(edge) * costWeight + 1;
      if (weight >= next.weight) return;
      next.weight = weight;
      next.chain = [...path.chain, edge];
      pending.add(next);
    });
  }
  return paths
    .map(({ node, weight, chain }) => ({ chain, weight: weight + (node.choices.length + 1) * loadWeight }))
    .reduce((best, path) => (path.weight < best.weight ? path : best), { chain: [], weight: 0 }).chain;
}

/** Comparing all of a broker's partitions for every exchange would take quadratic time. */
const sampleSize = 128;
/** A prime above any broker's load. Its multiples visit each partition once, scattered over the topics. */
const sampleStride = 15_485_863;

/** Returns one of the edge's cheapest partitions, preferably of a topic that is concentrated on the source. */
function bestExchange(edge: Edge): Choice {
  const { from, to } = edge;
  const cost = edgeCost(edge);
  let best: Choice | undefined;
  let bestSurplus = -Infinity;
  for (let i = 0; i < from.choices.length && (i < sampleSize || best === undefined); i++) {
    const choice = must(from.choices[(i * sampleStride) % from.choices.length]);
    const surplus = topicLoad(choice, from) - topicLoad(choice, to);
    if (surplus > bestSurplus && exchangeCost(choice, edge) === cost) [best, bestSurplus] = [choice, surplus];
  }
  return must(best);
}
