import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

const isAll = process.env['TIDELOG_CONFORMANCE'] === 'all';

// For the brokers and commands that the scenarios start by the dozen: compiling is most of what a start costs.
process.env['NODE_COMPILE_CACHE'] ??= join(tmpdir(), 'tidelog-compiled');

const resolve = { conditions: ['source', 'node', 'default'] };

// Real clients against real broker processes, one scenario after the other. The long ones only when all are asked for.
export default defineConfig({
  resolve,
  ssr: { resolve },
  // Where vitest runs the global setup.
  environments: { __vitest__: { resolve } },
  test: {
    include: [`test/conformance/src/**/*.${isAll ? '{conformance,long}' : 'conformance'}.ts`],
    globalSetup: 'test/conformance/src/support/shared-cluster.ts',
    pool: 'forks',
    isolate: false,
    fileParallelism: false,
    // For what hangs. A busy machine takes ten times as long as a quiet one, and is no defect.
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
