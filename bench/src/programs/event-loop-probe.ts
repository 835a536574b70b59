/**
 * Preloaded into a broker with `node --import`. On SIGUSR2, prints the CPU time of the longest event loop iteration
 * since the previous signal. It samples every millisecond, so the value may be up to 1 ms too high.
 */
const everyMs = 1;
let last = processorMs();
let longestIterationMs = 0;

function processorMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

setInterval(() => {
  const now = processorMs();
  longestIterationMs = Math.max(longestIterationMs, now - last);
  last = now;
}, everyMs).unref();

process.on('SIGUSR2', () => {
  console.log(JSON.stringify({ longestIterationMs }));
  longestIterationMs = 0;
});
