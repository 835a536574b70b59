import type { Random } from '@tidelog/base';

/** Returns a random element of a list that is not empty. */
export function oneOf<const T>(random: Random, values: readonly T[]): T {
  return values[random.below(values.length)] as T;
}
