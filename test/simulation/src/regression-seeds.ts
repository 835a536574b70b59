/** Seeds that once failed, with what they found. They run in the tests and stay for good. */
import { withoutAdditions, type ClusterSettings } from './cluster/settings.ts';
import seeds from './seeds.json' with { type: 'json' };

export interface RegressionSeed {
  readonly seed: number;
  /** How long faults last in the run. */
  readonly faultSeconds: number;
  readonly found: string;
  /** The additions (`withoutAdditions`) that the run had, as the seed chose them; it is replayed without the others. */
  readonly with?: readonly string[];
}

export const regressionSeeds: readonly RegressionSeed[] = seeds;

/** What it must not choose by itself. */
export function settingsOf({ with: kept = [] }: RegressionSeed): Partial<ClusterSettings> {
  return Object.fromEntries(Object.entries(withoutAdditions).filter(([name]) => !kept.includes(name)));
}
