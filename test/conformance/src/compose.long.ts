/** docker-compose.yml for real: the image is built and started, and loses nothing while its brokers are killed. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runProgram } from './support/shell.ts';

const hasDocker = spawnSync('docker', ['info'], { stdio: 'ignore' }).status === 0;
if (!hasDocker) console.log('the containers are not tried: no Docker engine answers');

test.skipIf(!hasDocker)(
  'containers: three brokers by docker compose survive the death of each',
  async () => {
    const script = join(import.meta.dirname, '../../../scripts/compose-check.sh');
    expect(await runProgram({ program: 'bash', args: [script, '--require'], timeoutMs: 1_800_000 })).toContain(
      'compose passed',
    );
  },
  1_800_000,
);
