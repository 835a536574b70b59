/** Starts a cluster that serves the web console. */
import { resolve } from 'node:path';
import { createCluster, freePorts, type ClusterOptions, type TestCluster } from '@tidelog/testing';
import { vi } from 'vitest';

export const builtPage = resolve(import.meta.dirname, '../../../../packages/console/dist/page');
/** This timeout only catches hangs, so it allows for a heavily loaded machine. */
export const patiently = { timeout: 120_000 };

/** The broker that binds the port first serves the console. */
export async function startConsole(options: ClusterOptions): Promise<{ cluster: TestCluster; address: string }> {
  const [port = 0] = await freePorts(1);
  const address = `http://localhost:${port}`;
  const cluster = await createCluster({ ...options, settings: { ...options.settings, 'admin.listeners': address } });
  await vi.waitFor(() => fetch(address), patiently);
  return { cluster, address };
}
