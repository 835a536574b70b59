/** Makes an operator's mistakes on a real Kubernetes cluster, and expects the chart to contain them. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { KubernetesRelease, poll, requireKubernetes } from '../support/deploy/kubernetes-release.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

describe('a release with three nodes', requireKubernetes, () => {
  let release: KubernetesRelease;
  beforeAll(async () => {
    // Every Kubernetes node has this label, unlike that of the zone.
    release = new KubernetesRelease({ rackAwareness: { enabled: true, nodeLabel: 'kubernetes.io/os' } });
    expect(await release.install()).toContain('hello, world');
  }, 2 * waitTimeoutMs);
  afterAll(() => release[Symbol.asyncDispose](), 3 * waitTimeoutMs);

  test('each broker takes its rack from its Kubernetes node', async () => {
    const { brokers } = JSON.parse(await release.tidelog('brokers list --json'));
    expect(brokers).toMatchObject([0, 1, 2].map(() => ({ rack: 'linux' })));
  });

  test.each([
    ['delete pod/tidelog-0', 'yes'],
    ['delete pod/other', 'no'],
    ['list pods', 'no'],
    ['get controllerrevisions', 'yes'],
    ['list controllerrevisions', 'no'],
    ['get secrets', 'no'],
    ['patch statefulset/tidelog', 'no'],
  ])('may the updater %s: %s', async (action, expected) => {
    const asUpdater = '--as system:serviceaccount:streaming:tidelog-updater';
    expect(await release.kubectl(`auth can-i ${action} ${asUpdater} || true`)).toBe(`${expected}\n`);
  });

  test.each([
    ['replicas=5,controllers=5', 'the quorum is static'],
    ['replicas=1', 'the quorum is static'],
    ['clusterId=AAAAAAAAAAAAAAAAAAAAAA', 'the volumes belong to cluster'],
    ['storage.size=50Gi', 'Enlarging volumes'],
    ['storage.className=other', 'a volume keeps its class'],
    ['config.log\\.retention\\.ms=soon', /log\.retention\.ms.*The upgrade was rejected/s],
    ['tls.secretName=missing', /\/etc\/tidelog\/tls.*The upgrade was rejected/s],
  ])('the upgrade to %s is rejected and changes nothing', async (values, message) => {
    const resources = () =>
      release.kubectl(`get sts,deploy,cm,svc,pdb,netpol -o 'jsonpath={.items[*].spec}{.items[*].data}'`);
    const before = await resources();
    await expect(release.upgrade(values)).rejects.toThrow(message);
    expect(await resources()).toBe(before);
  });

  test('a restarted pod keeps its settings after Kubernetes has rejected the StatefulSet', async () => {
    await expect(release.upgrade('config.num\\.partitions=7,podAnnotations.-typo=x')).rejects.toThrow('is invalid');
    await release.kubectl('delete pod tidelog-0');
    await release.waitUntilReady();
    expect(await release.kubectl('exec tidelog-0 -- cat /etc/tidelog/config/tidelog-0.properties')).not.toContain('=7');
    await release.shell('helm rollback tidelog 1 -n streaming --wait');
  });

  test('no other pod can be evicted while one pod is unreachable', async () => {
    const isolate = (value: string) => release.kubectl(`patch svc tidelog-1 -p '{"spec":{"selector":{"x":${value}}}}'`);
    await isolate('"nothing"');
    await release.kubectl('delete pod tidelog-1');
    await poll(() => release.kubectl('get pod tidelog-1 -o jsonpath={..containerStatuses[0].started}')).toBe('true');
    // The pod would be ready by now.
    await expect(release.kubectl('wait pod/tidelog-1 --for condition=Ready --timeout 25s')).rejects.toThrow(
      'timed out',
    );
    await expect(release.evict('tidelog-2')).rejects.toThrow('disruption budget');
    await release.tidelog('produce greetings "still writable"');

    await isolate('null');
    await release.waitUntilReady();
  });
});

test('an upgrade that drops the URL of the bucket is rejected', requireKubernetes, async () => {
  await using release = new KubernetesRelease({ replicas: 1 });
  await release.install();
  await release.upgrade('config.remote\\.storage\\.url=file:///var/lib/kafka/data/bucket');
  await poll(() => release.tidelog('cluster features describe')).toMatch(/remote\.storage\.version +0 +\d+ +[1-9]/);
  await expect(release.upgrade()).rejects.toThrow(/remoteStorage\.url is required.*was rejected/s);
});
