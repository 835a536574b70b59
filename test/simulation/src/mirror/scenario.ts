/** The choices that a seed makes for a mirror run, and the clusters that follow from them. */
import { must, type Millis, type SeededRandom } from '@tidelog/base';
import { pickSettings, withoutOptionalFeatures } from '../cluster/settings.ts';
import { SimCluster, type LogLine } from '../cluster/sim-cluster.ts';
import { pick } from '../faults/fault.ts';

export interface Scenario {
  readonly merge: boolean;
  /** The node count of each source. Only a merge can have two sources. */
  readonly sourceNodes: readonly number[];
  readonly targetNodes: number;
  /**
   * True if a request can arrive after its sender has abandoned it or was replaced. The mirror accepts that such a
   * request repeats a batch whose producer has expired or whose records were removed. It can also overwrite the offsets
   * of a group without members. So only the other runs expire producers, remove records and move a group early.
   */
  readonly hasLateRequests: boolean;
  /** How old the records' timestamps are. The target expires the producer of old records almost at once. */
  readonly recordAgeMs: Millis;
  /** True if the migration is reversed after its cutover. */
  readonly returns: boolean;
  readonly intervalMs: Millis;
  /** Whether the source and the target can skip offsets. A cluster that cannot renumbers the records, as Kafka does. */
  readonly sourceHasGaps: boolean;
  readonly targetHasGaps: boolean;
  /** The name of the only fault to inject. By default each mirror gets up to four kinds. */
  readonly fault?: string;
}

const dayMs: Millis = 86_400_000;

export function oneOf<T>(random: SeededRandom, values: readonly T[]): T {
  return must(pick(random, values));
}

export function pickScenario(random: SeededRandom): Scenario {
  const merge = random.next() < 0.4;
  const hasLateRequests = random.next() < 0.5;
  const nodes = (): number => oneOf(random, [1, 1, 3]);
  return {
    merge,
    sourceNodes: merge && random.next() < 0.4 ? [nodes(), 1] : [nodes()],
    targetNodes: nodes(),
    hasLateRequests,
    recordAgeMs: !hasLateRequests && random.next() < 0.6 ? 2 * dayMs : 0,
    returns: !merge && random.next() < 0.3,
    intervalMs: oneOf(random, [1000, 2000]),
    sourceHasGaps: random.next() < 0.5,
    targetHasGaps: random.next() < 0.7,
  };
}

/** Creates the target, whose hosts are `t1` and so on, and the sources `a` and `b` on the same network. */
export function createClusters(scenario: Scenario, random: SeededRandom, onLine: (line: LogLine) => void) {
  const create = (hostPrefix: string, brokers: number, expiry: Record<string, string>, neighbor?: SimCluster) => {
    const overrides = {
      ...expiry,
      'min.insync.replicas': String(Math.min(2, brokers)),
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': String(brokers),
      'log.cleaner.backoff.ms': '500',
    };
    return new SimCluster({
      random: random.fork(),
      settings: { ...pickSettings(random.fork()), ...withoutOptionalFeatures, hostPrefix, brokers, overrides },
      onLine: (line) => onLine(line.node === 0 ? line : { ...line, message: `[${hostPrefix}] ${line.message}` }),
      neighbor,
    });
  };
  const target = create('t', scenario.targetNodes, { 'producer.id.expiration.check.interval.ms': '200' });
  // A source keeps the workload's producers, whose retries would otherwise repeat records.
  const expiry = { 'producer.id.expiration.ms': String(20 * dayMs) };
  const sources = scenario.sourceNodes.map((nodes, index) => create('ab'.charAt(index), nodes, expiry, target));
  return { target, sources };
}
