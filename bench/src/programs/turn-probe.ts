/**
 * Loaded into a broker (node --import): at SIGUSR2 it prints the most processor time that its loop took between two
 * looks since the signal before. It looks every millisecond, so that is the longest turn and at most that much more.
 */
const everyMs = 1;
let last = processorMs();
let longestTurnMs = 0;

function processorMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

setInterval(() => {
  const now = processorMs();
  longestTurnMs = Math.max(longestTurnMs, now - last);
  last = now;
}, everyMs).unref();

process.on('SIGUSR2', () => {
  console.log(JSON.stringify({ longestTurnMs }));
  longestTurnMs = 0;
});
