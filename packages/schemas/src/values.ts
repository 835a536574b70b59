/** Inspects the values that applications pass. */
import { inspect } from 'node:util';

/** Describes a value briefly, for an error message. */
export function describeValue(value: unknown): string {
  return inspect(value, { depth: 0, maxArrayLength: 5, maxStringLength: 50, breakLength: Infinity });
}
