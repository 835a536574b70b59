import { expect, test } from 'vitest';
import type { Naming } from './metric-naming.ts';
import { MetricsText } from './metrics-text.ts';
import { NamedMetrics } from './named-metrics.ts';

interface Fact {
  readonly name: string;
  readonly size: number | undefined;
}

const namings: readonly Naming<Fact>[] = [
  {
    set: 'tidelog',
    labels: ({ name }) => ({ name }),
    metrics: { size_bytes: ['How large.', ({ size }) => size] },
  },
];

test('what has changed since the last scrape is told anew, whatever is left out or added', () => {
  const named = new NamedMetrics({ clusterId: 'c', nodeId: 1 }, []).of(namings);
  const linesOf = (facts: readonly Fact[]): readonly string[] => {
    const out = new MetricsText();
    for (const _ of named.write(out, facts));
    const lines = Buffer.concat([...out.end()])
      .toString()
      .trim()
      .split('\n');
    return lines.filter((line) => !line.startsWith('#'));
  };
  const sizes: (number | undefined)[] = Array.from({ length: 250 }, (_, i) => i);
  const facts = (): readonly Fact[] => sizes.map((size, i) => ({ name: `f${i}`, size }));
  const expected = (): readonly string[] =>
    facts().flatMap(({ name, size }) => (size === undefined ? [] : [`size_bytes{name="${name}"} ${size}`]));
  expect(linesOf(facts())).toEqual(expected());
  expect(linesOf(facts())).toEqual(expected());
  sizes[120] = 9999;
  sizes[3] = undefined;
  expect(linesOf(facts())).toEqual(expected());
  sizes.length = 101;
  expect(linesOf(facts())).toEqual(expected());
  sizes.push(7, 8);
  expect(linesOf(facts())).toEqual(expected());
  expect(linesOf([{ name: 'another', size: 0 }])).toEqual(['size_bytes{name="another"} 0']);
});
