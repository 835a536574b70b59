/** The public form of the parser that the serdes share with the client. */
import { parseExactJson as parse } from '@tidelog/client/serde';

/**
 * Like `JSON.parse`, but returns a `bigint` for an integer of up to 1,000 digits that a `number` cannot safely hold.
 *
 * @example
 * ```ts
 * parseExactJson('[1, 9223372036854775807]'); // [1, 9223372036854775807n]
 * ```
 */
export function parseExactJson(text: string): unknown {
  return parse(text);
}
