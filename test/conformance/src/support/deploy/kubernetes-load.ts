/** Runs kubernetes-load-main.ts in a pod, so that it uses the cluster's DNS and Services as an application does. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'esbuild';
import { expect } from 'vitest';
import { image, type KubernetesRelease } from './kubernetes-release.ts';
import { numbersBy } from '../steady-writer.ts';

const bootstrapServers = [0, 1, 2].map((id) => `tidelog-${id}.streaming.svc.cluster.local:9092`).join();
const partitions = 15;
/** The target is 3 seconds. This limit tolerates a busy machine, but not a connection timeout or a stale DNS record. */
const plannedStallMs = 9000;

export interface Load {
  /** Runs an operation, prints its longest write stall, and expects that stall to be shorter than `maxStallMs`. */
  during(name: string, operation: () => Promise<unknown>, maxStallMs?: number): Promise<void>;
  stop(): Promise<void>;
  /** Stops the load, and expects that no acknowledged record is lost, duplicated or reordered. */
  verify(): Promise<void>;
}

/**
 * Starts a pod that writes to a new topic. Both have the given name. The pod uses TLS and SASL if the release's
 * directory has the file `users`.
 */
export async function startLoad(release: KubernetesRelease, name = 'load'): Promise<Load> {
  await startPod(release, name);
  const get = async (path: string): Promise<number> => {
    const url = `/api/v1/namespaces/streaming/pods/${name}:8000/proxy${path}`;
    return Number(await release.kubectl(`get --raw ${url}`).catch(failWithLog(release, name)));
  };
  let acknowledged: number | undefined;
  const stop = async (): Promise<number> => (acknowledged ??= await get('/stop'));
  return {
    async during(description, operation, maxStallMs = plannedStallMs) {
      await get('/stall');
      await operation();
      const stallMs = await get('/stall');
      process.stdout.write(`Longest write stall during ${description}: ${stallMs} ms\n`);
      expect.soft(stallMs, `the longest write stall during ${description}`).toBeLessThan(maxStallMs);
    },
    stop: async () => void (await stop()),
    verify: async () => await expectNumbers(release, name, await stop()),
  };
}

async function expectNumbers(release: KubernetesRelease, topic: string, count: number): Promise<void> {
  const numbers = (await release.tidelog(`consume ${topic} --from earliest --exit`)).trim().split('\n').map(Number);
  const found = Array.from({ length: partitions }, (_, id) => numbers.filter((number) => number % partitions === id));
  process.stdout.write(`${count} records were acknowledged, and ${numbers.length} were consumed\n`);
  expect(numbers.length).toBe(count);
  // A diff of these arrays would be too long to read.
  expect(isDeepStrictEqual(found, numbersBy(partitions, count)), 'each record appears once, in order').toBe(true);
}

function failWithLog(release: KubernetesRelease, name: string): (cause: unknown) => Promise<never> {
  return async (cause) => {
    throw new Error(`the load pod failed:\n${(await release.kubectl(`logs ${name}`)).slice(-4000)}`, { cause });
  };
}

async function startPod(release: KubernetesRelease, name: string): Promise<void> {
  await build({
    entryPoints: [join(import.meta.dirname, 'kubernetes-load-main.ts')],
    outfile: join(release.directory, 'main.mjs'),
    bundle: true,
    // A secret holds at most 1 MiB.
    minify: true,
    platform: 'node',
    format: 'esm',
    conditions: ['source'],
  });
  const container = {
    name: 'load',
    image,
    command: ['node', '/load/main.mjs', bootstrapServers, name, `${partitions}`],
    resources: { requests: { cpu: '250m' } },
    volumeMounts: [{ name: 'load', mountPath: '/load' }],
    startupProbe: { tcpSocket: { port: 8000 }, periodSeconds: 1, failureThreshold: 120 },
  };
  const volumes = [{ name: 'load', secret: { secretName: name } }];
  const spec = { containers: [container], volumes, restartPolicy: 'Never', terminationGracePeriodSeconds: 1 };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
  const files = existsSync(join(release.directory, 'users')) ? 'main.mjs,users,ca.crt' : 'main.mjs';
  await release.kubectl(`create secret generic ${name} --from-file=${files}`);
  await release.kubectl(`create -f - <<<'${JSON.stringify(pod)}'`);
  await release.kubectl(`wait pod/${name} --for condition=Ready --timeout 2m`).catch(failWithLog(release, name));
}
