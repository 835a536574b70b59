/** Upgrades healthy and broken releases of the Helm chart on a real Kubernetes cluster. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { startLoad } from '../support/deploy/kubernetes-load.ts';
import {
  image,
  imageValues,
  KubernetesRelease,
  poll,
  requireKubernetes,
} from '../support/deploy/kubernetes-release.ts';
import { requireThat } from '../support/requirements.ts';

const otherImage = process.env['TIDELOG_KUBERNETES_OTHER_IMAGE'] ?? '';
const requireOtherImage = {
  ...requireKubernetes,
  ...requireThat(otherImage !== '', 'set TIDELOG_KUBERNETES_OTHER_IMAGE; see "Kubernetes tests" in TESTING.md'),
};

const updaterLog = (release: KubernetesRelease) =>
  release.kubectl('logs -l app.kubernetes.io/name=tidelog-updater --tail -1');

/** Returns, for each pod, whether it has been replaced since `podIds` returned `before`. */
async function replacedSince(release: KubernetesRelease, before: readonly string[]): Promise<boolean[]> {
  return (await release.podIds()).map((id) => !before.includes(id));
}

test.for([3, 1])('an upgrade corrects the image of a new release with %i pods', requireKubernetes, async (replicas) => {
  await using release = new KubernetesRelease({ replicas });
  await release.shell(`helm install tidelog deploy/helm/tidelog -n streaming -f values.yaml --create-namespace \
    --set image.tag=typo`);
  await poll(() => release.podIds()).toHaveLength(replicas);
  await release.upgrade();
  expect(await release.tidelog('produce greetings hello')).toContain('Written');
});

test('an upgrade to another image and its rollback keep the cluster writable', requireOtherImage, async () => {
  await using release = new KubernetesRelease(imageValues(otherImage));
  await release.install();
  const load = await startLoad(release);
  const images = () =>
    release.kubectl('get pods -l app.kubernetes.io/name=tidelog -o jsonpath={.items[*].spec.containers[0].image}');

  release.set(imageValues(image));
  await load.during('the upgrade', () => release.follow('Upgrades'));
  expect(await images()).toBe(`${image} ${image} ${image}`);
  await load.during('the rollback', () => release.shell('helm rollback tidelog 1 -n streaming --wait'));
  expect(await images()).toBe(`${otherImage} ${otherImage} ${otherImage}`);
  await load.verify();
});

test('an upgrade replaces a pod that is down before the healthy ones', requireKubernetes, async () => {
  await using release = new KubernetesRelease({ extraEnvVarsSecret: 'old' });
  await release.shell('kubectl create namespace streaming');
  for (const name of ['old', 'new']) await release.kubectl(`create secret generic ${name} --from-literal A=1`);
  await release.install();
  const load = await startLoad(release);

  await load.during('the repair', async () => {
    await release.kubectl('delete secret/old pod/tidelog-0');
    release.set({ extraEnvVarsSecret: 'new' });
    await release.follow('Upgrades');
  });
  await poll(() => updaterLog(release)).toMatch(/were down: tidelog-0.*pod tidelog-2.*pod tidelog-1.*up to date and/s);
  expect(await release.kubectl('get pods -l app.kubernetes.io/name=tidelog -o jsonpath={..secretRef.name}')).toBe(
    'new new new',
  );
  await load.verify();
});

test('a faulty upgrade stops at the first pod, and a rollback repairs that pod', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  const load = await startLoad(release);
  const before = await release.podIds();

  await load.during('the faulty upgrade and its rollback', async () => {
    release.set({ initContainers: [{ name: 'faulty', image, command: ['false'] }] });
    // The timeout is longer than the time after which the updater considers a pod down.
    await expect(release.upgrade('', '--wait --timeout 60s')).rejects.toThrow('tidelog-updater');
    expect(await updaterLog(release)).toContain('waiting for tidelog-2, which is up to date, to become ready');
    await release.shell('helm rollback tidelog 1 -n streaming --wait');
  });
  expect(await release.kubectl('get sts tidelog -o jsonpath={.status.readyReplicas}')).toBe('3');
  expect(await replacedSince(release, before)).toEqual([false, false, true]);
  await load.verify();
});

test('a rollback repairs a cluster in which a faulty upgrade has reached two pods', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  release.set({ initContainers: [{ name: 'faulty', image, command: ['false'] }] });
  await release.upgrade('', '');
  await poll(() => updaterLog(release)).toContain('waiting for tidelog-2, which is up to date, to become ready');
  await release.kubectl('delete pod tidelog-1');
  await release.kubectl('wait pod/tidelog-0 --for condition=Ready=false --timeout 2m');
  await release.kubectl('delete pod tidelog-1 tidelog-2');
  // The outage began after the upgrade, so the faulty template must not reach the last pod.
  await poll(() => updaterLog(release)).toContain('kubectl delete pod tidelog-0');
  await poll(() => release.podIds()).toHaveLength(3);

  await release.shell('helm rollback tidelog 1 -n streaming --wait');
  expect(await release.tidelog('consume greetings --from earliest --exit')).toContain('hello, world');
});

test('while no pod is ready, clients can start and an upgrade restarts no running pod', requireKubernetes, async () => {
  // An overload makes the pods unready in the same way, but not reliably all of them.
  const marker = '/var/lib/kafka/data/overloaded';
  const command = ['bash', '-c', `[ ! -e ${marker} ] && /etc/kafka/docker/health`];
  await using release = new KubernetesRelease({ readinessProbe: { exec: { command } } });
  await release.install();
  const before = await release.podIds();
  const inEachPod = (line: string) =>
    release.shell(`for id in 0 1 2; do kubectl -n streaming exec tidelog-$id -- ${line}; done`);
  await inEachPod(`touch ${marker}`);
  await release.kubectl('wait pod/tidelog-{0,1,2} --for condition=Ready=false --timeout 2m');

  const notes = await release.shell('helm get notes tidelog -n streaming');
  const [brokers, registries] = [9092, 8081].map((port) => must(new RegExp(`\\S+:${port}$`, 'm').exec(notes))[0]);
  const bootstrap = `--bootstrap-server ${brokers}`;
  expect(await release.tidelog(`consume greetings --from earliest --exit ${bootstrap}`)).toContain('hello, world');
  for (const url of must(registries).split(',')) {
    const get = `fetch("${url}/subjects").then((response) => console.log(response.status))`;
    expect(await release.kubectl(`exec tidelog-0 -- node -e '${get}'`)).toBe('200\n');
  }
  const load = await startLoad(release);

  await release.upgrade('config.num\\.partitions=2', '');
  await poll(() => updaterLog(release)).toMatch(/kubectl delete pod tidelog-0 tidelog-1 tidelog-2|were down/);
  expect(await release.podIds()).toEqual(before);
  await inEachPod(`rm ${marker}`);
  await release.kubectl('rollout status deployment/tidelog-updater --timeout 10m');
  expect(await replacedSince(release, before)).toEqual([true, true, true]);
  await load.verify();
});

test('an upgrade out of diagnostic mode replaces all pods together', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.shell(`helm install tidelog deploy/helm/tidelog -n streaming -f values.yaml --create-namespace \
    --set diagnosticMode.enabled=true
    until kubectl -n streaming exec tidelog-2 -- true; do sleep 2; done`);
  await release.upgrade();
  expect(await release.tidelog('produce greetings hello')).toContain('Written');
});

test('a rolling restart respects the disruption budget, and all pods can stop at once', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  const load = await startLoad(release);
  const before = await release.podIds();
  const allow = (count: number) => release.kubectl(`patch pdb tidelog -p '{"spec":{"maxUnavailable":${count}}}'`);

  await allow(0);
  await release.kubectl('rollout restart statefulset/tidelog');
  await poll(() => updaterLog(release)).toContain("would violate the pod's disruption budget");
  expect(await release.podIds()).toEqual(before);
  await load.during('the rolling restart', async () => {
    await allow(1);
    await release.follow('Rolling restart');
  });
  expect(await replacedSince(release, before)).toEqual([true, true, true]);
  await load.verify();

  // The last pods have no quorum for their controlled shutdown. They must stop before their grace period ends.
  await release.kubectl('delete statefulset tidelog --cascade=orphan');
  await release.kubectl('delete pod tidelog-0');
  await release.kubectl('delete pod tidelog-1 tidelog-2 --timeout 60s');
});

test('without the updater, Kubernetes upgrades the pods', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  const load = await startLoad(release);
  const before = await release.podIds();

  await release.follow('Without the updater');
  await load.during("Kubernetes' rolling update", () => release.upgrade('config.num\\.partitions=2'));
  expect(await release.kubectl('get deployments,roles -o name')).toBe('');
  expect(await replacedSince(release, before)).toEqual([true, true, true]);

  // A pod that is lost during a rollback must not need the ConfigMap that the rollback deletes.
  await release.upgrade('config.num\\.partitions=2');
  await release.shell('helm rollback tidelog 1 -n streaming');
  await release.kubectl('delete pod tidelog-0 --grace-period=1');
  await release.kubectl('rollout status deployment/tidelog-updater --timeout 5m');
  await load.verify();
});
