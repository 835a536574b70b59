/** Follows the scaling procedures of the Helm chart's guide on a real Kubernetes cluster. */
import { expect, test } from 'vitest';
import { startLoad } from '../support/deploy/kubernetes-load.ts';
import { KubernetesRelease, poll, requireKubernetes } from '../support/deploy/kubernetes-release.ts';

const greetings = 'consume greetings --from earliest --exit';

/** Returns the number of replicas of the load's topic on each broker. */
async function replicaCounts(release: KubernetesRelease): Promise<Record<string, number>> {
  const [{ partitions }] = JSON.parse(await release.tidelog('topics describe load --json')) as [
    { partitions: { replicas: number[] }[] },
  ];
  const byBroker = Map.groupBy(
    partitions.flatMap(({ replicas }) => replicas),
    String,
  );
  return Object.fromEntries([...byBroker].map(([id, replicas]) => [id, replicas.length]));
}

test('a cluster grows to five brokers in one step, and shrinks to three in two', requireKubernetes, async () => {
  // The result must not depend on how full this machine's disk is.
  await using release = new KubernetesRelease({ config: { 'balancer.max.disk.usage.percent': -1 } });
  await release.install();
  const load = await startLoad(release);
  const before = await release.podIds();

  await load.during('the growth to five brokers', async () => {
    await release.follow('Adding brokers');
    const share = expect.toSatisfy((count) => Math.abs(Number(count) - 9) <= 1);
    await poll(() => replicaCounts(release)).toEqual({ 0: share, 1: share, 2: share, 3: share, 4: share });
    await poll(() => release.tidelog('balancer status')).toContain('No replicas need to move');
  });
  await expect(release.upgrade('replicas=3')).rejects.toThrow(/broker 3 holds.*broker 4 holds/s);
  await expect(release.shell('helm rollback tidelog 1 -n streaming')).rejects.toThrow('broker 3 holds');
  // Helm leaves a rejected rollback pending.
  await release.shell('helm rollback tidelog 2 -n streaming');
  await expect(release.follow('Removing brokers', { block: 3 })).rejects.toThrow('broker 3 holds');

  await load.during('the removal of two brokers', () => release.follow('Removing brokers'));
  await poll(() => release.podIds()).toEqual(before);
  expect(await replicaCounts(release)).toEqual({ 0: 15, 1: 15, 2: 15 });
  expect(await release.kubectl('get pvc -o name')).toMatch(/data-tidelog-3.*data-tidelog-4/s);
  // The command fails while a registered broker is down.
  await poll(() => release.tidelog('doctor || true')).toMatch(/unregister --id 3.*cancel --drain 3/s);

  await release.follow('Cleaning up removed brokers');
  await poll(() => release.tidelog('doctor')).not.toContain('unregister');
  expect(JSON.parse(await release.tidelog('brokers list --json')).brokers).toHaveLength(3);
  await load.verify();
});

test('a stopped cluster can be started after a failed scale-up was reverted', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  await release.kubectl('create quota pods --hard pods=5');
  await expect(release.upgrade('replicas=6', '--wait --timeout 30s')).rejects.toThrow('not ready');
  await release.kubectl('delete quota pods');
  await release.upgrade();

  await release.kubectl('delete statefulset tidelog --cascade=foreground');
  await release.upgrade();
  expect(await release.tidelog(greetings)).toContain('hello, world');
});

test(
  'a single node with mutual TLS grows to three nodes, which survive the loss of its volume',
  requireKubernetes,
  async () => {
    await using release = new KubernetesRelease({
      replicas: 1,
      tls: { secretName: 'tidelog-tls', clientAuth: 'required' },
    });
    await release.follow('Certificate');
    await release.install();
    expect(await release.tidelog(`${greetings} --group readers`)).toContain('hello, world');
    await release.tidelog('consume greetings --share-group workers --timeout-ms 5000');
    await expect(release.evict('tidelog-0')).rejects.toThrow('disruption budget');
    await expect(release.upgrade('replicas=3')).rejects.toThrow('Growing from one node to three');

    await release.follow('Growing from one node to three');
    expect(await release.tidelog('configs describe __share_group_state')).toMatch(/min\.insync\.replicas\W+2/);
    await poll(() => release.tidelog('brokers can-stop 0')).toBe('You can stop node 0.\n');
    await release.kubectl('delete pvc/data-tidelog-0 pod/tidelog-0');
    await release.waitUntilReady();
    expect(await release.tidelog(greetings)).toContain('hello, world');
    expect(await release.tidelog('groups describe readers')).toContain('greetings');
  },
);

test('enlarging the volumes restarts no pod', requireKubernetes, async (context) => {
  await using release = new KubernetesRelease();
  await release.install();
  const name = await release.kubectl('get pvc data-tidelog-0 -o jsonpath={.spec.storageClassName}');
  const canExpand = await release.kubectl(`get storageclass ${name} -o jsonpath={.allowVolumeExpansion}`);
  context.skip(canExpand !== 'true', `set allowVolumeExpansion in the storage class ${name}`);
  const before = await release.podIds();
  await release.follow('Enlarging volumes');
  expect(await release.kubectl('get sts,pvc -o jsonpath={..requests.storage}')).toBe('50Gi 50Gi 50Gi 50Gi');
  expect(await release.podIds()).toEqual(before);
});
