#!/usr/bin/env node
// Starts the bundled command. V8's compile cache keeps what it compiled for the next start; where no directory can be
// written the command runs without it. In a checkout that was never built it runs as `npm run tidelog` does.
import { existsSync } from 'node:fs';
import module from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import process, { env, version } from 'node:process';

const bundle = new URL('../dist/bundle/main.js', import.meta.url);
if (existsSync(bundle)) {
  rejectOldNode();
  silenceExperiments();
  const cache = env.NODE_COMPILE_CACHE ?? join(env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'tidelog');
  const { status } = module.enableCompileCache(cache);
  if (status === module.constants.compileCacheStatus.FAILED) module.enableCompileCache();
  // A broker that is killed writes nothing at its end, so what it compiled is kept while it runs.
  setTimeout(module.flushCompileCache, 10_000).unref();
  // Number 1 in a container ignores a signal that nobody handles. Until the command does, there is nothing to end well.
  for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143 })) {
    process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(code));
  }
  if (env.npm_command !== undefined) stopWithNpm();
  await import(bundle.href);
} else {
  process.argv.splice(2, 0, 'tidelog');
  await import(new URL('../../../scripts/run.mjs', import.meta.url).href);
}

function rejectOldNode() {
  const [major, minor] = version.slice(1).split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= 15)) return;
  console.error(`tidelog needs Node 22.15 or newer; this is ${version}`);
  process.exit(1);
}

/** A SIGTERM to npx ends the shell between npx and this process, which passes on nothing: only the parent changes. */
function stopWithNpm() {
  const parent = process.ppid;
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    process.kill(process.pid, 'SIGTERM');
  }, 250);
  watch.unref();
}

/** Older versions of Node call a part of themselves experimental that is none any more. */
function silenceExperiments() {
  const printers = process.listeners('warning');
  process.removeAllListeners('warning');
  process.on('warning', (warning) => {
    if (warning.name !== 'ExperimentalWarning') for (const print of printers) print(warning);
  });
}
