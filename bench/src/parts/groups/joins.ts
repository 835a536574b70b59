/**
 * Measures rebalances of a group with 100 members and 300 partitions. The members join either all at once or 10 ms
 * apart, and the result is the time from the last join until every partition is assigned. Then one member leaves, and
 * only its partitions may be reassigned.
 */
import type { NodeProcess } from '@tidelog/harness';
import { atMost, figureOf, type Figure } from '../../support/figure.ts';
import type { PartContext } from '../../support/part.ts';
import { Turns } from '../../support/products.ts';
import { TestGroup, type GroupKind } from '../../support/test-group.ts';
import { memberCount, part, topic } from './subject.ts';

interface Protocol {
  readonly kind: GroupKind;
  readonly name: string;
  /** Goal for the time until the group is stable, in milliseconds. */
  readonly inTime: number;
}

const protocols: readonly Protocol[] = [
  { kind: 'range', name: 'classic, range', inTime: 3000 },
  { kind: 'cooperative-sticky', name: 'classic, cooperative-sticky', inTime: 3000 },
  { kind: 'consumer', name: 'KIP-848', inTime: 1500 },
];

interface Sample {
  readonly atOnceMs: number;
  readonly inRowMs: number;
  readonly leftMs: number;
  readonly disturbed: number;
}

let groups = 0;

export async function groupJoins(brokers: readonly NodeProcess[], context: PartContext): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const protocol of protocols) {
    const turns = new Turns<Sample>();
    for (let round = 0; round < context.rounds; round++) {
      for (const broker of brokers) {
        const sample = await measure(broker.port, protocol.kind);
        context.note(`${broker.runtime.name}, ${protocol.name}: ${JSON.stringify(sample)}`);
        turns.add(broker.runtime.name, sample);
      }
    }
    figures.push(...figuresOf(protocol, turns));
  }
  return figures;
}

function figuresOf({ kind, name, inTime }: Protocol, turns: Turns<Sample>): Figure[] {
  const joined = { part, unit: 'ms' };
  const goals = atMost(inTime);
  // Cooperative members that already own partitions rebalance twice, each taking up to one heartbeat interval (3 s).
  const inRowGoals = kind === 'cooperative-sticky' ? [] : goals;
  const figures = [
    figureOf({ ...joined, goals, name: `${name}: 100 members join at once`, ...turns.figures((one) => one.atOnceMs) }),
    figureOf({
      ...joined,
      goals: inRowGoals,
      name: `${name}: 100 members join over 1 s`,
      ...turns.figures((one) => one.inRowMs),
    }),
  ];
  // The eager protocol always revokes all partitions, so there is nothing more to measure.
  if (kind === 'range') return figures;
  const { values } = turns.figures((one) => one.disturbed);
  return [
    ...figures,
    figureOf({
      part,
      name: `${name}: revoked from others when one leaves`,
      unit: 'partitions',
      values,
      goals: atMost(0),
    }),
    figureOf({
      part,
      name: `${name}: rebalance time when one leaves`,
      unit: 'ms',
      ...turns.figures((one) => one.leftMs),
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
  const { tookMs, disturbed } = await atOnce.leave();
  atOnce[Symbol.dispose]();
  using inRow = await prepare();
  const inRowMs = Math.round(await inRow.join(10));
  return { atOnceMs, inRowMs, leftMs: Math.round(tookMs), disturbed };
}
