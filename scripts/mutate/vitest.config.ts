/**
 * The vitest configuration for Stryker, which starts one test run for each mutant. Starting a worker and loading the
 * modules takes much longer than the tests do, so all runs share one worker. That is possible because Stryker compiles
 * all mutants into the code, and selects one with a global variable.
 */
import { join } from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, ThreadsPoolWorker, type Reporter, type TestSpecification } from 'vitest/node';

class ReusedWorker extends ThreadsPoolWorker {
  protected override readonly entrypoint = join(import.meta.dirname, 'reused-worker.ts');
  #started: Promise<void> | undefined;
  #stopped: PromiseWithResolvers<void> | undefined;

  /** Waits for the teardown of the previous run, which vitest does not await. */
  override async start(): Promise<void> {
    await this.#stopped?.promise;
    this.#stopped = Promise.withResolvers();
    await (this.#started ??= super.start());
  }

  /** The thread ends with Stryker's test process. */
  override stop(): Promise<void> {
    this.#stopped?.resolve();
    return Promise.resolve();
  }
}

/** The longest duration of each test file so far. */
const durations = new Map<string, number>();
const durationOf = ({ moduleId }: { moduleId: string }): number => durations.get(moduleId) ?? 0;

const durationRecorder: Reporter = {
  onTestModuleEnd(file) {
    durations.set(file.moduleId, Math.max(durationOf(file), file.diagnostic().duration));
  },
};

/** A run ends at its first failure, so most mutants never reach the slow files. */
class FastestFirst extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return Promise.resolve(files.toSorted((a, b) => durationOf(a) - durationOf(b)));
  }
}

/** Stryker overrides the `pool` option, so a plugin sets it afterward. */
const reuseWorker: Plugin = {
  name: 'reuse worker',
  configureVitest({ project }) {
    let worker: ReusedWorker | undefined;
    project.config.pool = 'reused';
    project.config.poolRunner = {
      name: 'reused',
      createPoolWorker: (options) => (worker ??= new ReusedWorker(options)),
    };
  },
};

export default defineConfig({
  plugins: [reuseWorker],
  test: {
    include: JSON.parse(process.env['TIDELOG_MUTATION_TESTS'] ?? '[]') as string[],
    isolate: false,
    execArgv: ['--conditions=source', '--disable-warning=ExperimentalWarning'],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    reporters: [durationRecorder],
    sequence: { sequencer: FastestFirst },
    cache: false,
    // Stryker detects hangs, and then replaces the worker.
    testTimeout: 0,
    expect: { poll: { timeout: 30_000 } },
  },
});
