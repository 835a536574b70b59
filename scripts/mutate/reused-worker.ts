/** A vitest worker thread that waits for the next test run instead of exiting. See vitest.config.ts in this folder. */
import { parentPort, type MessagePort } from 'node:worker_threads';
import { init, runBaseTests, setupEnvironment } from 'vitest/worker';

type SetupContext = Parameters<typeof setupEnvironment>[0];

const port = parentPort as MessagePort;
let sharedContext: SetupContext | undefined;

/** Sets up the environment once. Its module hooks keep the first context, which needs each run's RPC channel. */
async function setup(context: SetupContext): Promise<() => Promise<void>> {
  if (sharedContext === undefined) await setupEnvironment(context);
  sharedContext ??= context;
  sharedContext.rpc = context.rpc;
  return () => Promise.resolve();
}

function serveRun(): void {
  port.removeAllListeners('message');
  // The previous mutant must not affect the top-level code of the next run's test files.
  const stryker = Reflect.get(globalThis, '__stryker__') as { activeMutant?: string } | undefined;
  delete stryker?.activeMutant;
  init({
    post: (response) => port.postMessage(response),
    on: (listener) => port.on('message', listener),
    off: (listener) => port.off('message', listener),
    setup,
    runTests: (state, traces) => runBaseTests('run', state, traces),
    collectTests: (state, traces) => runBaseTests('collect', state, traces),
    teardown: serveRun,
  });
}

serveRun();
