import { defineConfig } from 'vitest/config';

export default defineConfig({
  resolve: { conditions: ['source', 'node', 'default'] },
  ssr: { resolve: { conditions: ['source', 'node', 'default'] } },
  test: {
    include: ['{packages,test}/*/src/**/*.test.ts', 'bench/src/**/*.test.ts', 'scripts/**/*.test.ts'],
    pool: 'threads',
    maxWorkers: 2,
    isolate: false,
    // For what hangs. A seed of the simulator takes twenty seconds, and ten times that on a busy machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // The default is a second, which says how busy the machine is.
    expect: { poll: { timeout: 60_000 } },
  },
});
