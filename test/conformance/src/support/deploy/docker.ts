/** Helpers for the tests that build and run the image. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';
import { afterAll, beforeAll, type TestOptions } from 'vitest';
import { requireThat } from '../requirements.ts';

/** Returns the options of a test or suite that needs Docker, with enough time to build the image. */
export function requireDocker(): TestOptions & { readonly timeout: number } {
  const { status } = spawnSync('sh', ['-c', 'docker info && docker compose version'], { stdio: 'ignore' });
  return { ...requireThat(status === 0, 'no Docker engine with Compose v2 is running. Start one'), timeout: 1_800_000 };
}

/** Gives the CA of a TLS-inspecting proxy to the image builds of this test file, if the machine has one. */
export function trustProxyInBuilds(name: string): void {
  const certificate = process.env['NODE_EXTRA_CA_CERTS'];
  if (!certificate) return;
  const copy = join(repositoryRoot, `deploy/ca-${name}.crt`);
  beforeAll(() => copyFileSync(certificate, copy));
  afterAll(() => rmSync(copy, { force: true }));
}
