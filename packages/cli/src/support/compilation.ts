/** When V8 compiles in a process that is one node's own. A node inside another program leaves that to the program. */
import { setFlagsFromString } from 'node:v8';

/**
 * A request's work is spread flat over hundreds of small functions, which V8 hands to its best compiler one by one, for
 * minutes, and again when leaders move. With a tenth of the calls before it does so, three replicas take some 7 % more
 * processor time for their first 150 MB and 10 to 15 % less for the gigabyte that follows.
 */
export function optimizeSooner(): void {
  setFlagsFromString('--invocation-count-for-turbofan=300');
}
