/** Lints and renders the Helm chart, validates it against the schemas, and runs nodes with the rendered settings. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import { repositoryRoot, tidelogCommand, toolPath } from '@tidelog/harness';
import { createCertificateAuthority, issueCertificate } from '@tidelog/security';
import { afterAll, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { codeBlocks } from '../support/documented-commands.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { clusterDns, podAddress, StatefulSetPods, type Manifest } from '../support/deploy/statefulset-pods.ts';
import { pollOptions } from '../support/timeouts.ts';

const chart = join(repositoryRoot, 'deploy/helm/tidelog');
const page = 'deploy/helm/tidelog/**/*.md';
const domain = 'streaming.svc.cluster.local';
const work = mkdtempSync(join(tmpdir(), 'tidelog-chart-'));
afterAll(() => rmSync(work, { recursive: true }));
const requireHelm = requireTools('helm', 'kubernetes-schemas', 'monitoring-schemas');

function write(name: string, text: string): string {
  writeFileSync(join(work, name), text);
  return join(work, name);
}

function helm(command: readonly string[], values: object, path = chart): Promise<string> {
  const args = [...command, path, '--namespace', 'streaming', '-f', write('values.json', JSON.stringify(values))];
  return runProgram({ program: toolPath('helm'), args });
}

async function render(values: object): Promise<Manifest[]> {
  return parseAllDocuments(await helm(['template', 'tidelog'], values)).map((one) => one.toJS() as Manifest);
}

const secured = {
  replicas: 4,
  tls: { secretName: 'certificates' },
  sasl: { secretName: 'users' },
  authorization: { enabled: true, superUsers: ['User:admin'] },
  external: { enabled: true, hosts: [0, 1, 2, 3].map(podAddress) },
  serviceMonitor: { enabled: true, labels: { release: 'prometheus' } },
  config: { 'log.retention.ms': 604_800_001, 'auto.create.topics.enable': false },
};
const mutualTls = {
  replicas: 1,
  tls: { secretName: 'certificates', clientAuth: 'required' },
  external: { enabled: true, type: 'NodePort' },
  storage: { className: 'fast' },
  podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null },
};

const restoring = {
  remoteStorage: {
    url: 's3://bucket/prefix',
    endpoint: 'https://s3.example.com',
    secretName: 'credentials',
    restore: { generation: 1, readOnly: true },
    verify: { schedule: '0 3 * * 0', extraArgs: ['--quick'] },
  },
  serviceAccount: { create: true, annotations: { 'eks.amazonaws.com/role-arn': 'arn' } },
};

const documented = (heading: string): object => parse(codeBlocks(page, heading, 'yaml')[0]) as object;
const documentedPolicy = (): object => (documented('Network policy') as { networkPolicy: object }).networkPolicy;
const podFields = {
  priorityClassName: 'high',
  schedulerName: 'custom',
  runtimeClassName: 'gvisor',
  nodeSelector: { disk: 'ssd' },
  tolerations: [{ operator: 'Exists' }],
  hostAliases: [{ ip: '10.0.0.1', hostnames: ['store'] }],
  dnsConfig: { options: [{ name: 'ndots', value: '2' }] },
  initContainers: [{ name: 'first', image: 'first' }],
  topologySpreadConstraints: [{ maxSkew: 2, topologyKey: 'row', whenUnsatisfiable: 'DoNotSchedule' }],
  terminationGracePeriodSeconds: 3600,
};
const customized = {
  ...podFields,
  fullnameOverride: 'events',
  commonLabels: { team: 'data' },
  commonAnnotations: { owner: 'data' },
  podLabels: { tier: 'storage' },
  podAntiAffinityPreset: 'hard',
  image: { registry: 'example.com', digest: 'sha256:abc', pullSecrets: ['one', { name: 'two' }] },
  sasl: { secretName: 'users', mechanisms: ['OAUTHBEARER'] },
  sidecars: [{ name: 'agent', image: 'agent' }],
  extraEnvVars: [{ name: 'TZ', value: 'UTC' }],
  extraEnvVarsCM: 'variables',
  extraVolumes: [{ name: 'extra', emptyDir: {} }],
  extraVolumeMounts: [{ name: 'extra', mountPath: '/extra' }],
};

test.each([
  ['the defaults', {}],
  ['the conventional values', customized],
  [
    'an additional manifest',
    { extraDeploy: [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: '{{ .Release.Name }}' } }] },
  ],
  ['rack awareness', documented('Rack awareness')],
  ['alerts and dashboards', documented('Monitoring')],
  ['tiered storage', documented('Tiered storage and backup')],
  ['a restore from a bucket', restoring],
  ['no updater', documented('Without the updater')],
  ['diagnostic mode', { diagnosticMode: { enabled: true } }],
  ['all features', secured],
  ['a single node with mutual TLS', mutualTls],
  [
    'five controllers',
    { replicas: 6, controllers: 5, external: { enabled: true, domain: 'example.com', allowUnauthenticated: true } },
  ],
])('the chart passes helm lint and schema validation with %s', requireHelm, async (_, values) => {
  await helm(['lint', '--strict'], values);
  const manifests = await render(values);
  const custom = manifests.filter(({ kind }) => kind === 'ServiceMonitor' || kind === 'PrometheusRule');
  await validateBuiltIn(manifests.filter((manifest) => !custom.includes(manifest)));
  for (const manifest of custom) await validateMonitor(manifest);
});

test('an upgrade checks the bucket beforehand with a secret, and afterward with a role', requireHelm, async () => {
  const jobs = async (values: object) => JSON.stringify((await render(values)).filter(({ kind }) => kind === 'Job'));
  const withSecret = { remoteStorage: { url: 's3://bucket/a', secretName: 'keys' } };
  expect(await jobs(withSecret)).toContain('broker.rack=unknown\\n');
  expect(await jobs(documented('Tiered storage and backup'))).toContain('broker.rack=unknown --no-bucket-check\\n');
  expect(await jobs(withSecret)).not.toContain('post-upgrade');
  expect(await jobs(documented('Tiered storage and backup'))).not.toMatch(/--dry-run (?!--allow-unreachable)/);
  for (const secretName of ['', 'keys']) {
    const drill = { remoteStorage: { url: 's3://bucket/a', secretName, restore: { generation: 1, readOnly: true } } };
    expect(await jobs(drill)).not.toContain('broker.rack=unknown\\n');
  }
  const withRole = await render(documented('Tiered storage and backup'));
  const check = withRole.map((one) => JSON.stringify(one)).find((one) => one.includes('post-upgrade'));
  expect(check).toMatch(/"serviceAccountName":"tidelog".*broker.rack=unknown\\n/);
});

test('the schema validation rejects an unknown field and a wrong type', requireHelm, async () => {
  const manifests = await render(secured);
  const changed = (kind: string, spec: object): Manifest => {
    const manifest = must(manifests.find((one) => one.kind === kind));
    return { ...manifest, spec: { ...manifest.spec, ...spec } };
  };
  await expect(validateBuiltIn([changed('StatefulSet', { replica: 3 })])).rejects.toThrow("'replica'");
  await expect(validateMonitor(changed('ServiceMonitor', { jobLabel: 3 }))).rejects.toThrow('jobLabel must be string');
});

async function validateBuiltIn(manifests: readonly Manifest[]): Promise<void> {
  const script = `import json, sys, kubernetes_validate
for manifest in json.load(open(sys.argv[1])): kubernetes_validate.validate(manifest, "1.34", strict=True)`;
  const args = ['-c', script, write('manifests.json', JSON.stringify(manifests))];
  await runProgram({ program: 'python3', args, environment: { PYTHONPATH: toolPath('kubernetes-schemas') } });
}

async function validateMonitor(manifest: Manifest): Promise<void> {
  const models = '@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1';
  const script = `const { ${manifest.kind}: Model } = await import(process.argv[2]);
new Model(JSON.parse(process.argv[1])).validate();`;
  await runProgram({
    program: process.execPath,
    args: ['--input-type=module', '-e', script, JSON.stringify(manifest), models],
    cwd: toolPath('monitoring-schemas'),
  });
}

test.each([
  [{ config: { 'controller.quorum.majority.bootstrap.enable': true } }, 'second cluster'],
  [{ controllers: 1 }, 'second cluster'],
  [{ config: { 'controller.quorum.voters': '0@localhost:9093' } }, 'must not set controller.quorum.voters'],
  [{ config: { 'metadata.log.dir': '/elsewhere' } }, 'must not set metadata.log.dir'],
  [{ config: { 'log.retention.bytes': 2 ** 63 } }, 'write it as a string'],
  [{ replicas: 2 }, 'at least the number of controllers'],
  [{ external: { enabled: true, type: 'NodePort' } }, 'requires authentication'],
  [{ sasl: { secretName: 'users' }, external: { enabled: true } }, 'requires external.hosts'],
  [{ authorization: { enabled: true } }, 'requires sasl.secretName'],
  [{ remoteStorage: { restore: { generation: 1 } } }, 'requires remoteStorage.url'],
  [{ remoteStorage: { verify: { schedule: '@daily' } } }, 'requires remoteStorage.url'],
  [{ tls: { misspelled: 'secret' } }, 'misspelled'],
])('the chart rejects the values %j', requireHelm, async (values, message) => {
  await expect(render(values)).rejects.toThrow(message);
});

test.for([{}, restoring])('adding brokers to %j changes no pod and no settings', requireHelm, async (values) => {
  const three = await render({ ...values, replicas: 3 });
  const five = await render({ ...values, replicas: 5 });
  const find = (manifests: Manifest[], kind: string): Manifest => must(manifests.find((one) => one.kind === kind));
  expect(find(five, 'StatefulSet').spec).toEqual({ ...find(three, 'StatefulSet').spec, replicas: 5 });
  expect(find(five, 'ConfigMap').data).toMatchObject({ ...find(three, 'ConfigMap').data, brokers: '0,1,2,3,4' });
});

test.for([
  [{}, 'OnDelete', ['Deployment', 'Role', 'RoleBinding']],
  [{ rbac: { create: false } }, 'OnDelete', ['Deployment']],
  [{ replicas: 1 }, 'RollingUpdate', []],
  [{ updater: { enabled: false } }, 'RollingUpdate', []],
] as const)('with %j, the update strategy is %s', requireHelm, async ([values, type, updaterKinds]) => {
  const manifests = await render(values);
  expect(manifests.find(({ kind }) => kind === 'StatefulSet')?.spec).toMatchObject({ updateStrategy: { type } });
  const kinds = manifests.map(({ kind }) => kind).filter((kind) => /^(Deployment|Role)/.test(kind));
  expect(kinds.sort()).toEqual(updaterKinds);
});

test('the upgrade check requires its secrets, unless it can precede the installation', requireHelm, async () => {
  const upgradeJob = async (...flags: string[]): Promise<string> => {
    const values = { extraEnvVarsSecret: 'variables', networkPolicy: documentedPolicy() };
    const text = await helm(['template', 'tidelog', ...flags], values);
    return must(text.split('\n---\n').find((manifest) => manifest.includes('hook: pre-upgrade')));
  };
  expect(await upgradeJob()).toContain('{ name: "variables", optional: true }');
  expect(await upgradeJob('--is-upgrade')).toContain('{ name: "variables" }');
});

test('without authentication, a new release admits only its namespace and its Prometheus', requireHelm, async () => {
  const peers = async (values: object): Promise<unknown[]> => {
    const policy = must((await render(values)).find(({ kind }) => kind === 'NetworkPolicy'));
    const { ingress } = policy.spec as unknown as { ingress: { ports: { port: number }[]; from: object[] }[] };
    const from = (port: number) => ingress.find(({ ports }) => ports[0]?.port === port)?.from;
    return [from(9092)?.slice(0, -1), from(8080)];
  };
  const own = { podSelector: {} };
  const all = { namespaceSelector: {} };
  expect(await peers({})).toEqual([[own], [own]]);
  expect(await peers(secured)).toEqual([[all], [all]]);
  expect(await peers({ networkPolicy: { clients: [all] } })).toEqual([[all], [own]]);
  const prometheus = { ...all, podSelector: { matchExpressions: [expect.objectContaining({ operator: 'In' })] } };
  expect(await peers(documented('Monitoring'))).toEqual([[own], [own, prometheus]]);
});

test('an upgrade without authentication stops until the peers are chosen', requireHelm, async () => {
  const upgrade = (values: object): Promise<string> => helm(['template', 'tidelog', '--is-upgrade'], values);
  await expect(upgrade({})).rejects.toThrow('networkPolicy.clients must be set');
  await expect(upgrade({ networkPolicy: { clients: [{ podSelector: {} }] } })).rejects.toThrow('networkPolicy.metrics');
  expect(await upgrade(secured)).not.toContain('must be set');
  expect(await helm(['template', 'tidelog'], {})).toContain('if [[ ${INSTALLED_ISOLATED:-} != *clients* ]]');
});

test('with authorization, the nodes and the ServiceMonitor share a token', requireHelm, async () => {
  const manifests = await render({ ...secured, serviceMonitor: { enabled: true, namespace: 'monitoring' } });
  const textsOf = (wanted: string): string[] =>
    manifests.filter(({ kind }) => kind === wanted).map((one) => JSON.stringify(one));
  const [own = '', copy] = textsOf('Secret');
  expect(copy).toBe(own.replace('"namespace":"streaming"', '"namespace":"monitoring"'));
  expect(textsOf('ServiceMonitor')[0]).toContain('"credentials":{"name":"tidelog-metrics","key":"token"}');
  expect(textsOf('StatefulSet')[0]).toContain('"secretKeyRef":{"key":"token","name":"tidelog-metrics"}');
});

test("probes and the storage class follow Bitnami's conventions", requireHelm, async () => {
  const exec = { command: ['true'] };
  const values = { livenessProbe: { enabled: false }, readinessProbe: { exec }, storage: { className: '-' } };
  const { spec } = must((await render(values)).find(({ kind }) => kind === 'StatefulSet'));
  expect(spec).toHaveProperty('volumeClaimTemplates.0.spec.storageClassName', '');
  expect(spec).toHaveProperty('template.spec.containers.0.readinessProbe.exec', exec);
  expect(spec).not.toHaveProperty('template.spec.containers.0.readinessProbe.httpGet');
  expect(spec).not.toHaveProperty('template.spec.containers.0.livenessProbe');
});

test('the conventional values reach the pods and all resources', requireHelm, async () => {
  const manifests = await render(customized);
  const common = { name: expect.stringMatching(/^events/), labels: { team: 'data' }, annotations: { owner: 'data' } };
  for (const { metadata } of manifests) expect(metadata).toMatchObject(common);
  const { extraEnvVars, extraVolumes, extraVolumeMounts, sidecars } = customized;
  const node = {
    image: 'example.com/tidelog@sha256:abc',
    env: expect.arrayContaining(extraEnvVars),
    volumeMounts: expect.arrayContaining(extraVolumeMounts),
  };
  expect(manifests.find(({ kind }) => kind === 'StatefulSet')?.spec?.template).toMatchObject({
    metadata: { labels: { team: 'data', tier: 'storage' } },
    spec: {
      ...podFields,
      imagePullSecrets: [{ name: 'one' }, { name: 'two' }],
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{}] } },
      containers: [node, ...sidecars],
      volumes: expect.arrayContaining(extraVolumes),
    },
  });
});

test('a parent chart can disable the chart, alias it and set global values', requireHelm, async () => {
  cpSync(chart, join(work, 'tidelog'), { recursive: true });
  const parent = join(work, 'shop');
  mkdirSync(parent);
  const alias = '  - { name: tidelog, alias: audit, version: "*", repository: "file://../tidelog" }';
  const [dependencies] = codeBlocks(page, 'Use as a dependency', 'yaml');
  write('shop/Chart.yaml', `apiVersion: v2\nname: shop\nversion: 1.0.0\n${dependencies}${alias}`);
  const global = { imageRegistry: 'example.com', imagePullSecrets: ['shared'], defaultStorageClass: 'fast', other: 1 };
  const template = (enabled: boolean) =>
    helm(['template', '--dependency-update', 'shop'], { global, tidelog: { enabled } }, parent);
  const both = await template(true);
  for (const text of ['shop-tidelog-0', 'shop-audit-0', 'example.com/tidelog:local', '"shared"', '"fast"']) {
    expect(both).toContain(text);
  }
  expect(new Set(both.match(/storage\.cluster\.id=\S+/g)).size).toBe(2);
  expect(await template(false)).not.toContain('shop-tidelog');
});

test('every alert selects the cluster that the ServiceMonitor labels', requireHelm, async () => {
  const manifests = await render(documented('Monitoring'));
  const specOf = (kind: string): unknown => manifests.find((one) => one.kind === kind)?.spec;
  expect(specOf('ServiceMonitor')).toMatchObject({
    endpoints: [{ relabelings: [{ replacement: 'tidelog' }, { replacement: 'streaming/tidelog' }] }],
  });
  const { groups } = specOf('PrometheusRule') as { groups: { rules: { expr: string }[] }[] };
  for (const { expr } of groups.flatMap(({ rules }) => rules))
    expect(expr).toContain('kafka_cluster="streaming/tidelog"');
});

test('the restore and the node get the settings and credentials of the bucket', requireHelm, async () => {
  const manifests = await render(restoring);
  const envFrom = [{ secretRef: { name: 'credentials' } }];
  expect(manifests.find(({ kind }) => kind === 'StatefulSet')?.spec?.template?.spec).toMatchObject({
    serviceAccountName: 'tidelog',
    initContainers: [{ envFrom, args: expect.arrayContaining(['--from-generation=1', '--force']) }],
    containers: [{ envFrom }],
  });
  expect(manifests.find(({ kind }) => kind === 'ConfigMap')?.data?.['tidelog-0.properties']).toContain(
    'remote.storage.endpoint=https://s3.example.com\nremote.storage.url=s3://bucket/prefix\n',
  );
});

async function startAll(pods: StatefulSetPods, ordinals: readonly number[]): Promise<void> {
  for (const ordinal of ordinals) pods.start(ordinal);
  for (const ordinal of ordinals) {
    await expect.poll(() => pods.isReady(ordinal), pollOptions).toBe(true);
    expect(pods.output(ordinal)).not.toContain('ignoring');
  }
}

function runCli(bootstrap: string, properties: string, ...args: readonly string[]): Promise<string> {
  const common = ['--bootstrap-server', bootstrap, '--command-config', write('client.properties', properties)];
  return runProgram({ ...tidelogCommand(...args, ...common), environment: clusterDns });
}

async function certificates(): Promise<Record<string, string>> {
  const subject = { organization: 'Test', days: 2 };
  const ca = await createCertificateAuthority({ ...subject, commonName: 'CA' });
  const hosts = [`*.${domain}`, ...secured.external.hosts];
  const { cert, key } = await issueCertificate(ca, { ...subject, commonName: 'tidelog', hosts });
  return { 'tls.crt': cert, 'tls.key': key, 'ca.crt': ca.cert };
}

test('a cluster with TLS, SASL and ACLs serves internal and external clients', requireHelm, async () => {
  const tls = await certificates();
  const users = { users: 'tidelog=hush\nadmin=hush\nalice=hush\n' };
  await using pods = await StatefulSetPods.create(await render(secured), { certificates: tls, users });
  await startAll(pods, [0, 1, 2, 3]);
  const as = (user: string): string => `security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=${write('ca.crt', must(tls['ca.crt']))}
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="hush";`;
  const internal = `tidelog-3.${domain}:${pods.port('client')}`;
  const external = `${podAddress(0)}:${pods.port('external')}`;
  await runCli(internal, as('admin'), 'topics', 'create', 'orders', '--replication-factor', '4');
  await runCli(external, as('admin'), 'produce', 'orders', 'from outside');
  const consume = ['consume', 'orders', '--from', 'earliest', '--max-messages', '1'];
  expect(await runCli(internal, as('admin'), ...consume)).toContain('from outside');
  expect(await runCli(internal, as('admin'), 'configs', 'describe', '--broker', '3')).toContain('604800001');
  await expect(runCli(external, as('alice'), 'topics', 'create', 'other')).rejects.toThrow(/authoriz/i);
});

test('the schema registry accepts the names of the Services, and can be disabled', requireHelm, async () => {
  const manifests = await render({ replicas: 1, config: { 'admin.allowed.hosts': 'proxy' } });
  await using pods = await StatefulSetPods.create(manifests);
  await startAll(pods, [0]);
  const statusFor = (host: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const target = { host: podAddress(0), port: pods.port('registry'), path: '/subjects', headers: { host } };
      get(target, (response) => resolve(response.resume().statusCode)).on('error', reject);
    });
  const services = ['tidelog', 'tidelog-0'].flatMap((name) => [`${name}:8081`, `${name}.${domain}:8081`]);
  expect(await Promise.all([...services, 'proxy', 'other'].map(statusFor))).toEqual([200, 200, 200, 200, 200, 403]);
  const exposing = manifests.filter((one) => JSON.stringify(one).includes('"port":8081'));
  expect(exposing.map(({ kind }) => kind).sort()).toEqual(['NetworkPolicy', 'Service', 'Service']);
  expect(JSON.stringify(await render({ schemaRegistry: { enabled: false } }))).not.toMatch(/:8081\b/);
});

test('a single node with mutual TLS becomes ready', requireHelm, async () => {
  await using pods = await StatefulSetPods.create(await render(mutualTls), { certificates: await certificates() });
  await startAll(pods, [0]);
});

test('two pods that lost their volumes do not form a second cluster', requireHelm, async () => {
  await using pods = await StatefulSetPods.create(await render({}));
  await startAll(pods, [0, 1, 2]);
  for (const ordinal of [0, 1, 2]) await pods.destroy(ordinal);
  for (const ordinal of [0, 1]) pods.start(ordinal);
  for (const ordinal of [0, 1]) {
    await expect.poll(() => pods.output(ordinal), pollOptions).toContain('has no metadata and waits for all voters');
    expect(await pods.isReady(ordinal)).toBe(false);
  }
});

test('an image tag may consist of digits', requireHelm, async () => {
  expect(await helm(['template', 'tidelog'], { image: { tag: 20_261_231 } })).toContain('tidelog:20261231"');
  expect(await helm(['template', 'tidelog', '--set', 'image.tag=1234567'], {})).toContain('tidelog:1234567"');
});
