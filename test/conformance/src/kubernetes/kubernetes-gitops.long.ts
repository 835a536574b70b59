/** Applies the rendered Helm chart to a real Kubernetes cluster, as GitOps tools do. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startLoad } from '../support/deploy/kubernetes-load.ts';
import { KubernetesRelease, requireKubernetes } from '../support/deploy/kubernetes-release.ts';

const template = 'helm template tidelog deploy/helm/tidelog -n streaming -f values.yaml';

/** Argo CD runs the pre-upgrade hooks to completion before every sync, and then applies the other resources. */
async function sync(release: KubernetesRelease): Promise<void> {
  const manifests = (await release.shell(template)).split('\n---\n');
  const hooks = manifests.filter((manifest) => manifest.includes('helm.sh/hook: pre-upgrade'));
  writeFileSync(join(release.directory, 'hooks.yaml'), hooks.join('\n---\n'));
  await release.kubectl('create -f hooks.yaml');
  await release.kubectl('wait -f hooks.yaml --for condition=Complete --timeout 2m');
  await release.kubectl('delete -f hooks.yaml');
  await release.follow('GitOps');
}

test("a release with its own secret is installed and upgraded in Argo CD's order", requireKubernetes, async () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'variables' }, stringData: { A: 'b' } };
  await using release = new KubernetesRelease({ extraEnvVarsSecret: 'variables', extraDeploy: [secret] });
  await release.shell('kubectl create namespace streaming');
  await sync(release);
  const load = await startLoad(release);

  release.set({ config: { 'num.partitions': 7 } });
  await load.during('the second sync', () => sync(release));
  expect(await release.tidelog('configs describe --broker 0')).toMatch(/num\.partitions\W+7/);
  await load.verify();
});

test('the manifests can be applied again with their hooks and other values', requireKubernetes, async () => {
  await using release = new KubernetesRelease({ replicas: 1 });
  await release.shell('kubectl create namespace streaming');
  await release.shell(`${template} | kubectl apply -f -`);
  release.set({ config: { 'num.partitions': 7 } });
  expect(await release.shell(`${template} | kubectl apply -f -`)).toContain('statefulset.apps/tidelog configured');
});
