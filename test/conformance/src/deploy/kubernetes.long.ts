/** Runs the commands of the Helm chart's README on a real Kubernetes cluster, and makes an operator's mistakes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startLoad } from '../support/kubernetes-load.ts';
import { KubernetesRelease, requireKubernetes } from '../support/kubernetes-release.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

/** The target is 3 seconds. This limit tolerates a busy machine, but not a connection timeout or a stale DNS record. */
const maxStallMs = 9000;
const pods = ['tidelog-0', 'tidelog-1', 'tidelog-2'];
const greetings = 'consume greetings --from earliest --exit';

const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: waitTimeoutMs, interval: 1000 });

/** The first block of the quick start builds and pushes the image. */
const quickStart = (release: KubernetesRelease) => release.follow('Quick start', 1);
const podIds = (release: KubernetesRelease) =>
  release.kubectl('get pods -l app.kubernetes.io/name=tidelog -o jsonpath={.items[*].metadata.uid}');
const allowedEvictions = (release: KubernetesRelease) =>
  release.kubectl('get pdb tidelog -o jsonpath={.status.disruptionsAllowed}');

test('a secured cluster keeps accepting writes during routine operations', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.follow('Certificate');
  await release.follow('Secured installation');
  const load = await startLoad(release);
  await release.kubectl('exec tidelog-0 -- tidelog doctor');
  const stalls: number[] = [];
  const measure = async (name: string, operation: () => Promise<unknown>): Promise<void> => {
    await operation();
    stalls.push(await load.takeLongestStallMs());
    process.stdout.write(`Longest write stall during ${name}: ${stalls.at(-1)} ms\n`);
  };

  await measure('the rolling restart', () => release.follow('Rolling restart'));
  await measure('the evictions', async () => {
    for (const pod of pods) await poll(() => release.evict(pod)).toContain('Success');
    await poll(() => allowedEvictions(release)).toBe('1');
  });
  await measure('scaling to five and rebalancing', () => release.follow('Adding brokers'));
  await measure('the rejected changes', async () => {
    await expect(release.upgrade('replicas=3')).rejects.toThrow(/broker 3 holds.*broker 4 holds/s);
    await expect(release.shell('helm rollback tidelog 1 -n streaming')).rejects.toThrow('broker 3 holds');
    // Helm leaves a rejected rollback pending.
    await release.shell('helm rollback tidelog 2 -n streaming');
    await rejectIncompatibleSecurity(release);
  });
  await measure('draining to three', () => release.follow('Removing brokers'));
  await measure('the certificate renewal', () => renewCertificate(release));
  await measure('the password rotation', async () => {
    const old = await release.shell(`sed -n 's/^tidelog=//p' users`);
    await release.follow("Rotating the nodes' password");
    const credentials = `echo sasl.username=tidelog; echo sasl.password=${old}`;
    const properties = `<(cat /etc/tidelog/config/client.properties; ${credentials})`;
    const asOldUser = `exec tidelog-0 -- bash -c 'tidelog brokers list --command-config ${properties}'`;
    await expect(release.kubectl(asOldUser)).rejects.toThrow(/SASL authentication .* failed/);
  });

  const { acknowledged, ...found } = await load.verify();
  process.stdout.write(`${acknowledged} records; longest write stall: ${Math.max(...stalls)} ms (target: 3000 ms)\n`);
  expect(found).toEqual({ consumed: acknowledged, isIntact: true });
  expect(Math.max(...stalls)).toBeLessThan(maxStallMs);
  expect(JSON.parse(await release.tidelog('brokers list --json')).brokers).toHaveLength(3);
});

/** With each of these changes, a restarted node and the running nodes would not accept each other. */
async function rejectIncompatibleSecurity(release: KubernetesRelease): Promise<void> {
  await expect(release.upgrade('sasl.mechanisms={PLAIN,SCRAM-SHA-512}')).rejects.toThrow('The upgrade was rejected');
  await expect(release.upgrade('sasl.mechanisms={PLAIN}')).rejects.toThrow('must include SCRAM-SHA-512');
  await expect(release.upgrade('sasl.nodeUser=admin')).rejects.toThrow('still authenticates as tidelog');
  await release.kubectl('exec -i tidelog-0 -- tidelog users set guest <<<guest-password');
  await release.kubectl('create secret generic guests --from-literal=users=guest=guest-password');
  const asGuest = 'sasl.secretName=guests,sasl.nodeUser=guest,sasl.standbyNodeUser=tidelog';
  await expect(release.upgrade(asGuest)).rejects.toThrow(/CLUSTER_AUTHORIZATION_FAILED.*The upgrade was rejected/s);
}

async function renewCertificate(release: KubernetesRelease): Promise<void> {
  await release.follow('Certificate', 1);
  const serial = await release.shell('openssl x509 -in tls.crt -noout -serial');
  const printSerial = `const socket = tls.connect({ port: 9092, rejectUnauthorized: false }, () => {
    console.log("serial=" + socket.getPeerCertificate().serialNumber);
    socket.destroy();
  })`;
  for (const pod of pods) await poll(() => release.kubectl(`exec ${pod} -- node -e '${printSerial}'`)).toBe(serial);
}

describe('a release with three nodes', requireKubernetes, () => {
  let release: KubernetesRelease;
  beforeAll(async () => {
    // Every Kubernetes node has this label, unlike that of the zone.
    release = new KubernetesRelease({ rackAwareness: { enabled: true, nodeLabel: 'kubernetes.io/os' } });
    expect(await quickStart(release)).toContain('hello, world');
  }, 2 * waitTimeoutMs);
  afterAll(() => release[Symbol.asyncDispose](), 3 * waitTimeoutMs);

  test('each broker takes its rack from its Kubernetes node', async () => {
    const { brokers } = JSON.parse(await release.tidelog('brokers list --json'));
    expect(brokers).toMatchObject(pods.map(() => ({ rack: 'linux' })));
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
    const resources = () => release.kubectl(`get sts,cm,svc,pdb,netpol -o 'jsonpath={.items[*].spec}{.items[*].data}'`);
    const before = await resources();
    await expect(release.upgrade(values)).rejects.toThrow(message);
    expect(await resources()).toBe(before);
  });

  test('a restarted pod keeps its settings after Kubernetes has rejected the StatefulSet', async () => {
    await expect(release.upgrade('config.num\\.partitions=7,updateStrategy.type=Typo')).rejects.toThrow('is invalid');
    await release.kubectl('delete pod tidelog-0');
    await poll(() => allowedEvictions(release)).toBe('1');
    expect(await release.kubectl('exec tidelog-0 -- cat /etc/tidelog/config/tidelog-0.properties')).not.toContain('=7');
  });

  test('no other pod stops while one pod is unreachable', async () => {
    const isolate = (value: string) => release.kubectl(`patch svc tidelog-1 -p '{"spec":{"selector":{"x":${value}}}}'`);
    await isolate('"nothing"');
    await release.kubectl('delete pod tidelog-1');
    await expect(release.evict('tidelog-2')).rejects.toThrow('disruption budget');
    const podId = () => release.kubectl('get pod tidelog-2 -o jsonpath={.metadata.uid}');
    const before = await podId();
    await release.kubectl('delete pod tidelog-2 --wait=false');
    await sleep(30_000);
    await release.tidelog('produce greetings "still writable"');
    expect(await podId()).toBe(before);
    expect(await release.kubectl('get pod tidelog-1 -o jsonpath={.status.containerStatuses[0].ready}')).toBe('false');

    await isolate('null');
    await poll(podId).not.toBe(before);
    await poll(() => allowedEvictions(release)).toBe('1');
  });

  test('a pod that is lost during a rollback returns, and the rollback completes', async () => {
    const rollout = 'rollout status statefulset/tidelog --timeout 5m';
    await release.upgrade('config.num\\.partitions=2,updateStrategy.type=RollingUpdate');
    await release.kubectl(rollout);
    await release.shell('helm rollback tidelog 1 -n streaming');
    await release.kubectl('delete pod tidelog-0 --grace-period=1');
    await release.kubectl(rollout);
  });

  test('enlarging the volumes restarts no pod', async (context) => {
    const name = await release.kubectl('get pvc data-tidelog-0 -o jsonpath={.spec.storageClassName}');
    const canExpand = await release.kubectl(`get storageclass ${name} -o jsonpath={.allowVolumeExpansion}`);
    context.skip(canExpand !== 'true', `set allowVolumeExpansion in the storage class ${name}`);
    const before = await podIds(release);
    await release.follow('Enlarging volumes');
    expect(await release.kubectl('get sts,pvc -o jsonpath={..requests.storage}')).toBe('50Gi 50Gi 50Gi 50Gi');
    expect(await podIds(release)).toBe(before);
  });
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
    await quickStart(release);
    expect(await release.tidelog(`${greetings} --group readers`)).toContain('hello, world');
    await release.tidelog('consume greetings --share-group workers --timeout-ms 5000');
    await expect(release.evict('tidelog-0')).rejects.toThrow('disruption budget');
    await expect(release.upgrade('replicas=3')).rejects.toThrow('Growing from one node to three');

    await release.follow('Growing from one node to three');
    expect(await release.tidelog('configs describe __share_group_state')).toMatch(/min\.insync\.replicas\W+2/);
    await poll(() => release.tidelog('brokers can-stop 0')).toBe('You can stop node 0.\n');
    await release.kubectl('delete pvc/data-tidelog-0 pod/tidelog-0');
    await poll(() => allowedEvictions(release)).toBe('1');
    expect(await release.tidelog(greetings)).toContain('hello, world');
    expect(await release.tidelog('groups describe readers')).toContain('greetings');
  },
);

test('an upgrade that drops the URL of the bucket is rejected', requireKubernetes, async () => {
  await using release = new KubernetesRelease({ replicas: 1 });
  await quickStart(release);
  await release.upgrade('config.remote\\.storage\\.url=file:///var/lib/kafka/data/bucket');
  await poll(() => release.tidelog('features describe')).toMatch(/remote\.storage\.version +0 +\d+ +[1-9]/);
  const withoutReusedValues = `helm upgrade tidelog deploy/helm/tidelog -n streaming \
    --set image.repository=registry.example.com/tidelog,image.tag=0.1.0`;
  await expect(release.shell(withoutReusedValues)).rejects.toThrow(/remoteStorage\.url is required.*was rejected/s);
});
