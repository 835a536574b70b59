/**
 * Preloaded into a broker with `node --import`. Logs every event loop iteration that uses a lot of CPU time and, on
 * SIGUSR2, the memory retained after a full garbage collection. Unlike wall time and resident memory, these values do
 * not depend on the machine's load or on V8's lazy collection.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const everyMs = 10;
/** Reporting threshold, well below the limits that the tests enforce. */
const longMs = 50;
let last = process.threadCpuUsage();

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

setInterval(() => {
  const { user, system } = process.threadCpuUsage(last);
  last = process.threadCpuUsage();
  const longIterationMs = Math.round((user + system) / 1000) - everyMs;
  if (longIterationMs > longMs) console.log(JSON.stringify({ level: 30, time: Date.now(), longIterationMs }));
}, everyMs).unref();

process.on('SIGUSR2', () => {
  collect();
  const { heapUsed, external } = process.memoryUsage();
  console.log(JSON.stringify({ level: 30, time: Date.now(), retainedBytes: heapUsed + external }));
  last = process.threadCpuUsage();
});
