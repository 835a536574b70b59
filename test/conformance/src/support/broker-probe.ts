/**
 * Preloaded into a broker with `node --import`. Logs every event loop iteration that uses a lot of CPU time. On
 * SIGUSR2, it also logs the memory retained after a full garbage collection.
 *
 * Tests use these two measurements because wall time varies with the machine's load, and resident memory varies with
 * the timing of garbage collection.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const everyMs = 10;
/** Event loop iterations that use more CPU time than this are logged. The tests' own limits are much higher. */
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
