import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

const isAll = process.env['TIDELOG_CONFORMANCE'] === 'all';

// The tests start dozens of processes, and compilation dominates their startup time.
process.env['NODE_COMPILE_CACHE'] ??= join(tmpdir(), 'tidelog-compiled');

const resolve = { conditions: ['source', 'node', 'default'] };

// Runs third-party clients against broker processes, one file at a time. Long scenarios run only with --all.
export default defineConfig({
  resolve,
  ssr: { resolve },
  // The global setup runs in this environment and needs the same module resolution.
  environments: { __vitest__: { resolve } },
  test: {
    include: [`test/conformance/src/**/*.${isAll ? '{conformance,long}' : 'conformance'}.ts`],
    globalSetup: 'test/conformance/src/support/shared-cluster.ts',
    pool: 'forks',
    isolate: false,
    fileParallelism: false,
    // The timeout only catches hangs. A busy machine can be ten times slower than an idle one.
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
