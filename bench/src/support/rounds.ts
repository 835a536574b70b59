/** Runs the systems that a benchmark compares alternately, so that all of them meet the same conditions. */
import type { Series } from './measurement.ts';

export interface Rounds<Sample> {
  readonly rounds: number;
  /** The number of additional rounds that run first and are discarded. Defaults to 0. */
  readonly warmUpRounds?: number;
  /** A round with such a sample is discarded and repeated. After `rounds` repetitions, all further rounds count. */
  readonly isCold?: (sample: Sample) => boolean;
}

/**
 * Measures each system once per round, and returns their samples in the order of `systems`. The order of execution is
 * reversed in every other round, because a run can leave background work that affects the next one.
 */
export async function alternate<System extends { readonly name: string }, Sample>(
  systems: readonly System[],
  { rounds, warmUpRounds = 0, isCold = () => false }: Rounds<Sample>,
  measure: (system: System, round: number) => Promise<Sample>,
): Promise<Series<Sample>[]> {
  const all = systems.map((system) => ({ system, samples: [] as Sample[] }));
  let repetitions = 0;
  for (let round = 0; round < warmUpRounds + rounds + repetitions; round++) {
    let mustRepeat = false;
    for (const { system, samples } of round % 2 === 0 ? all : all.toReversed()) {
      const sample = await measure(system, round);
      samples.push(sample);
      mustRepeat ||= isCold(sample);
    }
    if (!mustRepeat || repetitions === rounds) continue;
    repetitions++;
    for (const { samples } of all) samples.pop();
  }
  return all.map(({ system, samples }) => ({ name: system.name, samples: samples.slice(warmUpRounds) }));
}

/** Transforms the samples of each series. */
export function mapSamples<Sample, Mapped>(
  all: readonly Series<Sample>[],
  transform: (samples: readonly Sample[]) => readonly Mapped[],
): Series<Mapped>[] {
  return all.map(({ name, samples }) => ({ name, samples: transform(samples) }));
}
