/** Runs kubernetes-load-main.ts in a pod, so that it uses the cluster's DNS and Services as an application does. */
import { join } from 'node:path';
import { build } from 'esbuild';
import { image, type KubernetesRelease } from './kubernetes-release.ts';

export interface Load {
  takeLongestStallMs(): Promise<number>;
  /** Stops the load. `isIntact` means that no acknowledged record is lost, duplicated or reordered. */
  verify(): Promise<{ acknowledged: number; consumed: number; isIntact: boolean }>;
}

/** The release's directory must have the files `users` and `ca.crt`. */
export async function startLoad(release: KubernetesRelease): Promise<Load> {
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
    command: ['node', '/load/main.mjs', 'tidelog.streaming.svc.cluster.local:9092'],
    resources: { requests: { cpu: '250m' } },
    volumeMounts: [{ name: 'load', mountPath: '/load' }],
    startupProbe: { tcpSocket: { port: 8000 }, periodSeconds: 1, failureThreshold: 120 },
  };
  const volumes = [{ name: 'load', secret: { secretName: 'load' } }];
  const spec = { containers: [container], volumes, restartPolicy: 'Never', terminationGracePeriodSeconds: 1 };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'load' }, spec };
  await release.kubectl('create secret generic load --from-file=main.mjs,users,ca.crt');
  await release.kubectl(`create -f - <<<'${JSON.stringify(pod)}'`);
  const fail = async (cause: unknown): Promise<never> => {
    throw new Error(`the load pod failed:\n${(await release.kubectl('logs load')).slice(-4000)}`, { cause });
  };
  await release.kubectl('wait pod/load --for condition=Ready --timeout 2m').catch(fail);
  const get = async <T>(path: string): Promise<T> => {
    const url = `/api/v1/namespaces/streaming/pods/load:8000/proxy${path}`;
    return JSON.parse(await release.kubectl(`get --raw ${url}`).catch(fail)) as T;
  };
  return { takeLongestStallMs: () => get('/stall'), verify: () => get('/verify') };
}
