/** Builds the image, starts docker-compose.yml, and checks that no data is lost when brokers are killed. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requireThat } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

const hasDocker = spawnSync('docker', ['info'], { stdio: 'ignore' }).status === 0;

test(
  'a docker compose cluster survives the loss of each of its three brokers',
  { ...requireThat(hasDocker, 'no Docker engine is running. Start one'), timeout: 1_800_000 },
  async () => {
    const script = join(import.meta.dirname, '../../../../scripts/compose-check.sh');
    expect(await runProgram({ program: 'bash', args: [script, '--require'], timeoutMs: 1_800_000 })).toContain(
      'compose passed',
    );
  },
);
