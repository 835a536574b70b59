import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { place, type Broker, type Demand } from './placement.ts';

const sumOfSquares = (keys: readonly unknown[]): number =>
  [...Map.groupBy(keys, (key) => key).values()].reduce((sum, { length }) => sum + length ** 2, 0);

/** The weights rank the racks before the loads, and the loads before the moves. */
const loadCost = (ids: readonly number[]): number => 1000 * sumOfSquares(ids);
const ownCost = (ids: readonly number[], { current }: Demand, brokers: readonly Broker[]): number =>
  1e9 * sumOfSquares(ids.map((id) => brokers[id]?.rack ?? id)) + ids.filter((id) => !current.includes(id)).length;

function validChoices({ count, required = [], allows }: Demand, brokers: readonly Broker[]): number[][] {
  return brokers
    .reduce<number[][]>((subsets, { id }) => subsets.flatMap((ids) => [ids, [...ids, id]]), [[]])
    .filter((ids) => ids.length === count && ids.every(allows) && required.every((id) => ids.includes(id)));
}

/** Tries every placement, keeping only the cheapest one for each combination of loads. */
function optimum(demands: readonly Demand[], brokers: readonly Broker[]): number {
  let states = new Map([[0, { ids: [] as number[], cost: 0 }]]);
  for (const demand of demands) {
    const next: typeof states = new Map();
    for (const choice of validChoices(demand, brokers)) {
      const added = ownCost(choice, demand, brokers);
      for (const [loads, { ids, cost }] of states) {
        const key = choice.reduce((sum, id) => sum + 10 ** id, loads);
        if (cost + added < (next.get(key)?.cost ?? Infinity))
          next.set(key, { ids: [...ids, ...choice], cost: cost + added });
      }
    }
    states = next;
  }
  return Math.min(...Array.from(states.values(), ({ ids, cost }) => cost + loadCost(ids)));
}

test('the placement is as good as the result of an exhaustive search', () => {
  for (let seed = 1; seed <= 1000; seed++) {
    const random = new SeededRandom(seed);
    const racks = random.below(4);
    const brokers = Array.from({ length: 2 + random.below(5) }, (_, id) => ({
      id,
      rack: racks === 0 || random.below(8) === 0 ? null : `rack-${random.below(racks + 1)}`,
    }));
    const ids = brokers.map(({ id }) => id);
    const used = ids.slice(0, 1 + random.below(ids.length));
    const demands = Array.from({ length: 1 + random.below(7) }, (): Demand => {
      const allowed = ids.filter((id) => id === 0 || random.below(5) > 0);
      const count = 1 + random.below(Math.min(4, allowed.length));
      const required = allowed.filter(() => random.below(12) === 0).slice(0, count);
      return {
        topic: `topic-${random.below(2)}`,
        count,
        required,
        current: used.filter(() => random.below(3) > 0),
        allows: (id) => allowed.includes(id),
      };
    });
    const placed = place(demands, brokers);
    let cost = loadCost(placed.flat());
    for (const [at, demand] of demands.entries()) {
      const chosen = placed[at]?.toSorted((a, b) => a - b) ?? [];
      expect(validChoices(demand, brokers), `seed ${seed}`).toContainEqual(chosen);
      cost += ownCost(chosen, demand, brokers);
    }
    expect(cost, `seed ${seed}`).toBe(optimum(demands, brokers));
  }
});
