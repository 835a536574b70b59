/**
 * Garbage collector tuning for a dedicated server process. A broker allocates few objects and many buffers, which V8's
 * defaults do not suit. It is not applied to a node embedded in another program, such as a test.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

type Collect = (options: { readonly type: 'minor' }) => void;

/**
 * The number of received bytes after which a young-generation collection is triggered. It is well below the 64 MiB at
 * which V8 runs a full collection, and large enough that in-flight requests do not survive two collections.
 */
const collectEveryBytes = 16 * 1024 * 1024;

/**
 * Lets the heap grow to four times its live size between full collections. In measurements, this reduced the CPU time
 * per GiB by a third.
 *
 * Received buffers are outside V8's heap but count toward its limits. With a small heap, the default growth factor
 * causes a full collection about every 20 MB received. V8's external-memory flags would save another tenth, but they
 * cost 200 MiB when clients do not read their responses, so they are not used.
 */
export function collectLessOften(): void {
  setFlagsFromString('--heap-growing-percent=300');
}

/**
 * Returns a callback that the server calls with the number of bytes it has received. The callback triggers a
 * young-generation collection after every `collectEveryBytes`.
 *
 * Large requests allocate so few objects that 64 MiB of dead buffers accumulate before the young generation fills up.
 * V8 then runs a full collection, which accounts for a fifth of the CPU time of producing. A young-generation
 * collection frees the same buffers in about a millisecond.
 */
export function receivedBuffersCollector(): (bytes: number) => void {
  let received = 0;
  let collect: Collect | undefined;
  return (bytes) => {
    received += bytes;
    if (received < collectEveryBytes) return;
    received = 0;
    collect ??= exposeCollect();
    setImmediate(collect, { type: 'minor' });
  };
}

function exposeCollect(): Collect {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as Collect;
}
