/**
 * When V8 collects garbage in a process that is one node's own. A broker makes few objects and many buffers, which is
 * not what V8's defaults are for. A node inside another program, as in a test, leaves that program's heap alone.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

type Collect = (options: { readonly type: 'minor' }) => void;

/** Well below V8's 64 MiB, and well above what requests under way hold: that must not survive two collections. */
const collectEveryBytes = 16 * 1024 * 1024;

/**
 * What a broker receives lies outside V8's heap and counts towards its limits. With a heap as small as ours the default
 * growth means a full collection for every 20 MB or so received. With room for four times what survived, CPU per GiB
 * fell by a third. To let what lies outside grow as well (V8's external-memory flags) saves another tenth, and costs
 * 200 MiB while clients do not read their responses: not worth it.
 */
export function collectLessOften(): void {
  setFlagsFromString('--heap-growing-percent=300');
}

/**
 * Gives a function that is to hear of all bytes received. Large requests make so few objects that 64 MiB of dead
 * buffers gather before the young generation is full, and for those V8 collects the whole heap: a fifth of what
 * producing costs. A collection of the young generation frees them too, in about a millisecond.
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
