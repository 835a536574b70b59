/** Drains and kills the Kubernetes nodes under a release of the Helm chart. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { startLoad } from '../support/deploy/kubernetes-load.ts';
import { KubernetesRelease, poll, requireKubernetes } from '../support/deploy/kubernetes-release.ts';
import { requireThat } from '../support/requirements.ts';

/** Commands that take the name of a Kubernetes node as their last argument. */
const { TIDELOG_KUBERNETES_KILL_NODE: killNode, TIDELOG_KUBERNETES_START_NODE: startNode } = process.env;
const requireDisposableNodes = {
  ...requireThat(
    killNode !== undefined && startNode !== undefined,
    'set TIDELOG_KUBERNETES_KILL_NODE and TIDELOG_KUBERNETES_START_NODE; see "Kubernetes tests" in TESTING.md',
  ),
  ...requireKubernetes,
};
/** The controller fences a silent broker after its session timeout, and may have to be elected first. */
const failoverStallMs = 45_000;

/** Returns a pod of the release whose node runs neither the load nor Kubernetes' control plane. */
async function chooseVictim(release: KubernetesRelease): Promise<{ pod: string; node: string }> {
  const nodeOf = (pod: string) => release.kubectl(`get pod ${pod} -o jsonpath={.spec.nodeName}`);
  const workers = await release.kubectl(`get nodes -l '!node-role.kubernetes.io/control-plane' -o name`);
  const loadNode = await nodeOf('load');
  const pods = await Promise.all(
    ['tidelog-0', 'tidelog-1', 'tidelog-2'].map(async (pod) => ({ pod, node: await nodeOf(pod) })),
  );
  expect(new Set(pods.map(({ node }) => node)).size, 'the number of nodes that run the three pods').toBe(3);
  return must(pods.findLast(({ node }) => node !== loadNode && workers.includes(`node/${node}\n`)));
}

test('a node drain does not interrupt writes, and blocks a second eviction', requireDisposableNodes, async () => {
  // The evicted pod then waits for its node, whether or not its volume is local.
  await using release = new KubernetesRelease({ podAntiAffinityPreset: 'hard' });
  await release.install();
  const load = await startLoad(release);
  const { pod, node } = await chooseVictim(release);
  const placeholders = { 'my-node': node };

  await load.during('the node drain', async () => {
    try {
      await release.follow('Draining a node', { block: 0, placeholders });
      await expect(release.evict(pod === 'tidelog-0' ? 'tidelog-1' : 'tidelog-0')).rejects.toThrow('disruption budget');
    } finally {
      await release.follow('Draining a node', { block: 1, placeholders });
    }
    await release.waitUntilReady();
  });
  await load.verify();
});

test('the pod of a dead node is replaced, and no record is lost', requireDisposableNodes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  const load = await startLoad(release);
  const { pod, node } = await chooseVictim(release);
  const readyNode = () =>
    release.kubectl(`get pod ${pod} -o 'jsonpath={.spec.nodeName} {..containerStatuses[0].ready}'`);

  const failAndReplace = async (): Promise<void> => {
    await release.shell(`${killNode} ${node}`);
    await release.kubectl(`wait pod/${pod} --for condition=Ready=false --timeout 3m`);
    const before = await release.podIds();
    await release.follow('Dead node', { placeholders: { 'my-node': node } });
    await poll(async () => (await release.podIds()).filter((id) => !before.includes(id))).toHaveLength(1);
    await release.follow('Lost volume', { placeholders: { 'tidelog-2': pod } });
    await release.waitUntilReady();
    expect(await readyNode()).toMatch(new RegExp(`^(?!${node} ).* true$`));
  };
  try {
    await load.during('the loss of a node', failAndReplace, failoverStallMs);
    await poll(() => release.tidelog('topics describe --under-replicated-partitions')).not.toContain('REPLICAS');
    await load.verify();
  } finally {
    await release.shell(`${startNode} ${node}
      kubectl taint node ${node} node.kubernetes.io/out-of-service- || true
      kubectl wait node/${node} --for condition=Ready --timeout 3m`);
  }
});
