/**
 * Measures rebalances of a group with 100 members and 300 partitions. The members join either all at once or 10 ms
 * apart, and the result is the time from the last join until every partition is assigned. Then one member leaves, and
 * only its partitions may be reassigned.
 */
import type { NodeProcess } from '@tidelog/harness';
import type { BenchmarkContext } from '../../support/benchmark.ts';
import { ProductSamples } from '../../support/products.ts';
import { atMost, resultOf, type BenchmarkResult } from '../../support/result.ts';
import { TestGroup, type GroupKind } from '../../support/test-group.ts';
import { memberCount, part, topic } from './constants.ts';

interface Protocol {
  readonly kind: GroupKind;
  readonly name: string;
  /** Goal for the time until the group is stable, in milliseconds. */
  readonly goalMs: number;
}

const protocols: readonly Protocol[] = [
  { kind: 'range', name: 'classic, range', goalMs: 3000 },
  { kind: 'cooperative-sticky', name: 'classic, cooperative-sticky', goalMs: 3000 },
  { kind: 'consumer', name: 'KIP-848', goalMs: 1500 },
];

interface Sample {
  readonly atOnceMs: number;
  readonly staggeredMs: number;
  readonly leftMs: number;
  readonly revoked: number;
}

let groups = 0;

export async function groupJoins(
  brokers: readonly NodeProcess[],
  context: BenchmarkContext,
): Promise<BenchmarkResult[]> {
  const results: BenchmarkResult[] = [];
  for (const protocol of protocols) {
    const samples = new ProductSamples<Sample>();
    for (let round = 0; round < context.rounds; round++) {
      for (const broker of brokers) {
        const sample = await measure(broker.port, protocol.kind);
        context.note(`${broker.runtime.name}, ${protocol.name}: ${JSON.stringify(sample)}`);
        samples.add(broker.runtime.name, sample);
      }
    }
    results.push(...resultsOf(protocol, samples));
  }
  return results;
}

function resultsOf({ kind, name, goalMs }: Protocol, samples: ProductSamples<Sample>): BenchmarkResult[] {
  const joined = { part, unit: 'ms' };
  const goals = atMost(goalMs);
  // Set no goal for staggered joins with cooperative-sticky. Members that already own partitions must rebalance twice,
  // and each rebalance takes up to one heartbeat interval (3 s).
  const staggeredGoals = kind === 'cooperative-sticky' ? [] : goals;
  const results = [
    resultOf({
      ...joined,
      goals,
      name: `${name}: 100 members join at once`,
      ...samples.results((one) => one.atOnceMs),
    }),
    resultOf({
      ...joined,
      goals: staggeredGoals,
      name: `${name}: 100 members join over 1 s`,
      ...samples.results((one) => one.staggeredMs),
    }),
  ];
  // The eager protocol always revokes all partitions, so there is nothing more to measure.
  if (kind === 'range') return results;
  const { values } = samples.results((one) => one.revoked);
  return [
    ...results,
    resultOf({
      part,
      name: `${name}: revoked from others when one leaves`,
      unit: 'partitions',
      values,
      goals: atMost(0),
    }),
    resultOf({
      part,
      name: `${name}: rebalance time when one leaves`,
      unit: 'ms',
      ...samples.results((one) => one.leftMs),
    }),
  ];
}

async function measure(port: number, kind: GroupKind): Promise<Sample> {
  const prepare = (): Promise<TestGroup> => {
    const groupId = `joins-${groups++}`;
    return TestGroup.prepare({
      kind,
      port,
      groupId,
      topic: topic.name,
      partitions: topic.partitions,
      size: memberCount,
    });
  };
  using atOnce = await prepare();
  const atOnceMs = Math.round(await atOnce.join(0));
  const { tookMs, revoked } = await atOnce.leave();
  atOnce[Symbol.dispose]();
  using staggered = await prepare();
  const staggeredMs = Math.round(await staggered.join(10));
  return { atOnceMs, staggeredMs, leftMs: Math.round(tookMs), revoked };
}
