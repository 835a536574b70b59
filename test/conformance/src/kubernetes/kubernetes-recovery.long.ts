/** Follows the disaster recovery procedures of the Helm chart's guide on a real Kubernetes cluster. */
import { toolPath } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { startLoad } from '../support/deploy/kubernetes-load.ts';
import { image, KubernetesRelease, poll, requireKubernetes } from '../support/deploy/kubernetes-release.ts';
import { requireTools } from '../support/requirements.ts';

const credentials = '--from-literal AWS_ACCESS_KEY_ID=key --from-literal AWS_SECRET_ACCESS_KEY=secret';

/** Runs rclone's S3 server in a pod of the namespace, and returns its URL. The test needs no second image that way. */
async function startObjectStore(namespace: KubernetesRelease): Promise<string> {
  const serve = 'mkdir -p /tmp/data/backups; /tmp/rclone serve s3 /tmp/data --addr :9000 --auth-key key,secret';
  await namespace.shell(`kubectl create namespace streaming
    kubectl -n streaming run store --image ${image} --port 9000 --expose \
      --command -- bash -c 'trap exit TERM; until [ -e /tmp/copied ]; do sleep 1; done; ${serve} & wait'
    kubectl -n streaming wait pod/store --for condition=Ready --timeout 2m
    kubectl -n streaming exec -i store -- bash -c 'cat >/tmp/rclone; chmod +x /tmp/rclone; touch /tmp/copied' \
      <"${toolPath('rclone')}"`);
  return `http://store.${namespace.namespace}.svc.cluster.local:9000`;
}

const requireObjectStore = { ...requireKubernetes, ...requireTools('rclone') };

test.for(['in a new namespace', 'with fewer pods'])('a backup is restored %s', requireObjectStore, async (where) => {
  await using store = new KubernetesRelease();
  const remoteStorage = {
    url: 's3://backups/production',
    endpoint: await startObjectStore(store),
    region: 'us-east-1',
    secretName: 'bucket',
    verify: { schedule: '0 3 * * 0' },
  };
  await using release = new KubernetesRelease({ remoteStorage });
  const createNamespace = () =>
    release.shell(
      `kubectl create namespace streaming; kubectl -n streaming create secret generic bucket ${credentials}`,
    );
  await createNamespace();
  await release.install();
  const load = await startLoad(release);
  await release.tidelog('consume greetings --from earliest --exit --group readers');
  await load.stop();

  const stoppedAt = Number(await release.kubectl('exec tidelog-0 -- date +%s%3N'));
  const verify = 'backup verify -c /etc/tidelog/config/tidelog-0.properties --quick --json';
  await poll(async () => JSON.parse(await release.tidelog(verify)).consistentAt).toBeGreaterThan(stoppedAt);
  await release.kubectl('create job verify --from cronjob/tidelog-verify');
  await release.kubectl('wait job/verify --for condition=Complete --timeout 2m');

  if (where === 'in a new namespace') {
    await release.shell('kubectl delete namespace streaming');
    await createNamespace();
  } else {
    await release.follow('Discarding the old volumes');
    release.set({ replicas: 1 });
  }
  expect(await release.follow('Restoring a backup')).toContain('generation 1');
  await load.verify();
  expect(await release.tidelog('groups describe readers')).toContain('greetings');
});

test.for([true, false])(
  'a cluster recovers from two lost volumes (updater: %s)',
  requireKubernetes,
  async (enabled) => {
    const rackAwareness = { enabled: true, nodeLabel: 'kubernetes.io/os' };
    await using release = new KubernetesRelease({ rackAwareness, updater: { enabled } });
    await release.install();
    const load = await startLoad(release);

    // Stop all pods first. Otherwise one empty pod can catch up before the other has stopped, and the quorum survives.
    await release.kubectl('delete statefulset tidelog --cascade=orphan');
    // The survivor stops last. Otherwise the others can acknowledge records that only their volumes have.
    await release.kubectl('delete pod tidelog-{1,2}');
    await release.kubectl('delete pod tidelog-0');
    await release.kubectl('delete pvc data-tidelog-{1,2}');
    await release.upgrade('', '');
    await poll(() => release.kubectl('logs tidelog-1')).toContain('tidelog cluster quorum recover');
    process.stdout.write(await release.follow('Lost majority'));
    await poll(() => release.tidelog('topics describe --under-replicated-partitions')).not.toContain('REPLICAS');
    await load.verify();
  },
);

test("while the controllers are down, new clients need a broker's own address", requireKubernetes, async () => {
  await using release = new KubernetesRelease({ replicas: 4 });
  await release.install();
  await release.tidelog('topics create survivor --replica-assignment 3 --config min.insync.replicas=1');
  await release.tidelog('produce survivor hello');
  await release.kubectl('delete statefulset tidelog --cascade=orphan');
  await release.kubectl('delete pod tidelog-{0,1,2} --grace-period=1');
  await release.kubectl('wait pod/tidelog-3 --for condition=Ready=false --timeout 2m');

  const consumeFrom = (host: string) =>
    release.kubectl(`exec tidelog-3 -- tidelog consume survivor --from earliest --max-messages 1 --timeout 10s \
      --bootstrap-server ${host}.streaming.svc.cluster.local:9092`);
  await poll(() => consumeFrom('tidelog').catch(String)).toContain('Cannot reach any broker');
  expect(await consumeFrom('tidelog-3')).toContain('hello');
});
