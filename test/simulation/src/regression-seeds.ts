/** Seeds that exposed a bug in the past. `npm test` replays them. */
import { withoutOptionalFeatures, type ClusterSettings } from './cluster/settings.ts';
import seeds from './seeds.json' with { type: 'json' };

export interface RegressionSeed {
  readonly seed: number;
  /** How long faults are injected, in virtual seconds. */
  readonly faultSeconds: number;
  readonly found: string;
  /**
   * The optional features (keys of `withoutOptionalFeatures`) that the run may enable. All other optional features are
   * disabled.
   */
  readonly with?: readonly string[];
}

export const regressionSeeds: readonly RegressionSeed[] = seeds;

/** Returns overrides that disable every optional feature not named in the regression entry's `with` list. */
export function settingsOf({ with: kept = [] }: RegressionSeed): Partial<ClusterSettings> {
  return Object.fromEntries(Object.entries(withoutOptionalFeatures).filter(([name]) => !kept.includes(name)));
}
