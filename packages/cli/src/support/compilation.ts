/** V8 compiler tuning for a dedicated server process. It is not applied to a node embedded in another program. */
import { setV8Flag } from './v8-flags.ts';

/**
 * Makes V8 optimize a function after a tenth of the default number of calls.
 *
 * Request handling is spread across hundreds of small functions, so with the default, warm-up takes minutes and starts
 * again when leadership moves. With replication factor 3, this setting costs about 7% more CPU time for the first 150
 * MB produced and saves 10 to 15% on the next gigabyte.
 */
export function optimizeSooner(): void {
  setV8Flag('--invocation-count-for-turbofan=300');
}
