/**
 * Garbage collector tuning for a dedicated broker or mirror process. V8's defaults are a poor fit, as both allocate
 * many buffers but few objects. The tuning is not applied to a node embedded in another program, such as a test.
 */
import { getHeapSpaceStatistics } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { setV8Flag } from './v8-flags.ts';

type Collect = (options: { readonly type: 'minor' }) => void;

/**
 * The number of received bytes after which the server triggers a young-generation collection. The value is well below
 * the 64 MiB at which V8 would run a full collection. It is also large enough that in-flight requests do not survive
 * two collections, which would promote them to the old generation.
 */
const collectEveryBytes = 16 * 1024 * 1024;
/**
 * The size of the young generation at which the server triggers a collection. Under sustained load, V8 would fill two
 * semi-spaces of 32 MiB, and `--max-semi-space-size` has no effect once the process is running.
 */
const maxYoungBytes = 8 * 1024 * 1024;
/** Measuring the young generation takes some microseconds, so it is not done for every socket read. */
const readsPerSizeCheck = 32;

/**
 * Lets the heap grow to four times its live size between full collections. In measurements, this reduced the CPU time
 * per GiB by a third.
 *
 * Received buffers live outside V8's heap but count toward its limits. With a small heap, the default growth factor
 * therefore causes a full collection for about every 20 MB received. V8's external-memory flags would save another
 * tenth of the CPU time, but they are not used because they add 200 MiB of memory when clients do not read their
 * responses.
 */
export function collectLessOften(): void {
  setV8Flag('--heap-growing-percent=300');
}

/**
 * Keeps V8 from allocating object literals directly in the old generation. V8 starts doing so for a literal if most of
 * its objects have survived a collection, as the per-record objects of a large request can. Those objects then keep
 * their buffers alive until a full collection. While jobs were added in bulk, that made the heap 50 MB larger and each
 * minor collection ten times as long.
 */
export function disablePretenuring(): void {
  setV8Flag('--no-allocation-site-pretenuring');
}

/**
 * Keeps the young generation at its current size. `receivedBuffersCollector` limits it only under frequent socket
 * reads, so it would grow to 56 MiB in an idle mirror of 1,000 partitions.
 */
export function freezeYoungGeneration(): void {
  setV8Flag('--semi-space-growth-factor=1');
}

/**
 * Returns a callback that the server calls with the number of bytes it has received. The callback triggers a
 * young-generation collection after every `collectEveryBytes`, or earlier if the young generation exceeds
 * `maxYoungBytes`.
 *
 * Without it, large requests allocate so few objects that the young generation rarely fills up. Dead buffers then
 * accumulate until, at 64 MiB, V8 runs a full collection. Those full collections account for a fifth of the CPU time
 * spent on Produce requests. A young-generation collection frees the same buffers in about a millisecond.
 */
export function receivedBuffersCollector(): (bytes: number) => void {
  let received = 0;
  let reads = 0;
  let isScheduled = false;
  let collect: Collect | undefined;
  const run = (): void => {
    received = 0;
    isScheduled = false;
    collect ??= exposeCollect();
    collect({ type: 'minor' });
  };
  return (bytes) => {
    received += bytes;
    reads = (reads + 1) % readsPerSizeCheck;
    if (isScheduled) return;
    isScheduled = received >= collectEveryBytes || (reads === 0 && youngBytes() >= maxYoungBytes);
    if (isScheduled) setImmediate(run);
  };
}

function youngBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_used_size ?? 0;
}

function exposeCollect(): Collect {
  setV8Flag('--expose-gc');
  return runInNewContext('gc') as Collect;
}
