#!/usr/bin/env node
// Runs the bundled CLI. If there is no bundle, as in a fresh checkout, it runs the TypeScript sources instead, like
// `npm run tidelog`.
import { existsSync } from 'node:fs';
import process, { env, version, versions } from 'node:process';

const oldestNode = '26.15';

rejectOtherRuntimes();
rejectOldNode();
// A node divides the thread pool among its disks, and the default of four threads leaves too few for each.
env.UV_THREADPOOL_SIZE ??= '16';
const bundle = new URL('../dist/bundle/main.js', import.meta.url);
if (existsSync(bundle)) {
  // Exit immediately on these signals until the command installs its own handlers. Explicit handlers are needed because
  // a process that runs as PID 1 in a container ignores unhandled signals.
  for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143 })) {
    process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(code));
  }
  if (env.npm_command !== undefined) stopWithNpm();
  await import(bundle.href);
} else {
  process.argv.splice(2, 0, 'tidelog');
  await import(new URL('../../../scripts/run.mjs', import.meta.url).href);
}

/** Bun and Deno report a Node.js version too, but the broker's durability has been tested only on Node.js. */
function rejectOtherRuntimes() {
  const runtime = ['Bun', 'Deno'].find((name) => name.toLowerCase() in versions);
  if (runtime === undefined) return;
  console.error(
    `tidelog requires Node.js ${oldestNode} or later, but it was started with ${runtime}. Run "npx tidelog" instead`,
  );
  process.exit(1);
}

function rejectOldNode() {
  const [major, minor] = versions.node.split('.').map(Number);
  const [oldestMajor, oldestMinor] = oldestNode.split('.').map(Number);
  if (major > oldestMajor || (major === oldestMajor && minor >= oldestMinor)) return;
  console.error(`tidelog requires Node.js ${oldestNode} or later, but the current version is ${version}`);
  process.exit(1);
}

/**
 * Stops this process when its parent exits. This is needed because npx runs the command through a shell, and a SIGTERM
 * sent to npx kills only that shell.
 */
function stopWithNpm() {
  const parent = process.ppid;
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    process.kill(process.pid, 'SIGTERM');
  }, 250);
  watch.unref();
}
