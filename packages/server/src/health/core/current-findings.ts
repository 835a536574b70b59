/** Keeps a node whose health reports fail or hang from presenting its last findings as current. */
import type { Millis } from '@tidelog/base';
import { finding, type Finding } from '@tidelog/operations';

/** A node builds a report at least every five seconds. */
const maxAgeMs: Millis = 30_000;

export function currentFindings(latest: readonly Finding[], ageMs: Millis): readonly Finding[] {
  if (ageMs < maxAgeMs) return latest;
  const problem = `This node has not completed a health report for ${Math.floor(ageMs / 1000)} seconds.`;
  return [...latest, finding('unknown', problem)];
}
