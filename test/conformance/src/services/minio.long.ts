/** Follows the bucket guides with MinIO: the policy, versioning, encryption, a proxy, a key rotation and a drill. */
import { symlinkSync, writeFileSync } from 'node:fs';
import { ObjectStore, ProcessCluster, toolPath } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { codeBlocks, documentedSettings } from '../support/documented-commands.ts';
import { Operator, restart } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { openEgressProxy, proxiedUrl, withEnvironment } from './egress-proxy.ts';

const guide = 'docs/operate/tiered-storage.md';
const [policy] = codeBlocks(guide, 'Credentials and bucket policy', 'json');
const tools = requireTools('minio', 'minio-client', 'jq');
const mc = 'mc --config-dir .mc';
const keysOf = (user: string): string[] => [`AWS_ACCESS_KEY_ID=${user}`, `AWS_SECRET_ACCESS_KEY=${user}-secret`];

async function createVersionedBucket(operator: Operator, { endpoint }: ObjectStore): Promise<void> {
  symlinkSync(toolPath('minio-client'), operator.path('mc'));
  await operator.run(`
    ${mc} alias set store ${endpoint} $AWS_ACCESS_KEY_ID $AWS_SECRET_ACCESS_KEY
    ${mc} mb --with-versioning store/my-bucket
    ${mc} ilm rule import store/my-bucket <<< '${codeBlocks(guide, 'Versioned buckets', 'json')[0]}'`);
}

/** Creates a user with the guide's policy, except for the `denied` actions. */
async function createUser(operator: Operator, user: string, ...denied: readonly string[]): Promise<void> {
  const document = JSON.parse(policy) as { Statement: { Action: string | string[] }[] };
  for (const one of document.Statement) one.Action = [one.Action].flat().filter((action) => !denied.includes(action));
  const Statement = document.Statement.filter(({ Action }) => Action.length > 0);
  writeFileSync(operator.path('policy.json'), JSON.stringify({ ...document, Statement }));
  await operator.run(`
    ${mc} admin policy create store ${user} policy.json
    ${mc} admin user add store ${user} ${user}-secret
    ${mc} admin policy attach store ${user} --user ${user}`);
}

function prepareNode({ endpoint }: ObjectStore): Promise<ProcessCluster> {
  const settings = {
    ...documentedSettings(guide, 'Quick start'),
    ...documentedSettings(guide, 'Encryption', { 'eu-west-1:111122223333:alias/': '' }),
    'remote.storage.endpoint': endpoint,
    'remote.tail.interval.ms': 1000,
  };
  return ProcessCluster.prepare({ brokers: 1, settings });
}

test('a dry run accepts the documented policy, and names each mistake', tools, async () => {
  await using store = await ObjectStore.start('minio');
  await using cluster = await prepareNode(store);
  using operator = new Operator(cluster.bootstrap, { 'server.properties': cluster.node(1).propertiesFile });
  await createVersionedBucket(operator, store);
  const dryRun = (variables: readonly string[], flags = '') =>
    operator.run(`env ${variables.join(' ')} tidelog server server.properties --dry-run ${flags} 2>&1`);
  await createUser(operator, 'node');
  expect(await dryRun(keysOf('node'))).toBe('The configuration is valid.\n');
  expect(await operator.run(`${mc} find store/my-bucket --print {size}`)).not.toMatch(/[1-9]/);

  const actions = { write: 'PutObject', read: 'GetObject', list: 'ListBucket', delete: 'DeleteObject' };
  for (const [verb, action] of Object.entries(actions)) {
    await createUser(operator, verb, `s3:${action}`);
    await expect(dryRun(keysOf(verb), '--allow-unreachable')).rejects.toThrow(
      `cannot ${verb} a test object: AccessDenied`,
    );
  }
  await expect(dryRun([], '--override remote.storage.sse.kms.key.id=other')).rejects.toThrow('cannot write');
  const elsewhere = `--override remote.storage.endpoint=${proxiedUrl}`;
  await expect(dryRun([], elsewhere)).rejects.toThrow('ECONNREFUSED');
  expect(await dryRun([], `${elsewhere} --allow-unreachable`)).toMatch(/Warning: .*ECONNREFUSED/);
  const proxy = await openEgressProxy(operator, Number(new URL(store.endpoint).port));
  await expect(dryRun([...proxy, 'NODE_EXTRA_CA_CERTS='], elsewhere)).rejects.toThrow('unable to verify');
});

test('a backup through a proxy survives delete markers and a key rotation, and passes a drill', tools, async () => {
  await using store = await ObjectStore.start('minio');
  await using cluster = await prepareNode(store);
  await using drill = await prepareNode(store);
  using operator = new Operator(cluster.bootstrap, { 'drill.properties': drill.node(1).propertiesFile });
  await createVersionedBucket(operator, store);
  const rotateTo = async (user: string): Promise<void> => {
    await createUser(operator, user);
    writeFileSync(operator.path('credentials'), ['[default]', ...keysOf(user)].join('\n').toLowerCase());
  };
  await rotateTo('first');
  const node = cluster.node(1);
  node.runtime = withEnvironment([
    '-uAWS_ACCESS_KEY_ID',
    ...(await openEgressProxy(operator, Number(new URL(store.endpoint).port))),
    `AWS_SHARED_CREDENTIALS_FILE=${operator.path('credentials')}`,
  ]);
  node.configure({ 'remote.storage.endpoint': proxiedUrl, 'remote.history.ms': 1000, 'remote.gc.delay.ms': 2000 });
  await cluster.startAll();
  await operator.waitFor(`${mc} ls --versions store/my-bucket/production/checkpoints/`, ' DEL ');
  await restart([node], { 'remote.history.ms': undefined, 'remote.gc.delay.ms': undefined });

  await rotateTo('second');
  await operator.run(`${mc} admin user remove store first`);
  await operator.produceNumbers('orders', 1000);
  await operator.waitFor(`tidelog backup verify -c drill.properties --json | jq -e '.consistentAt > ${Date.now()}'`);
  expect(await operator.run(`${mc} stat --recursive store/my-bucket/production/tails/`)).toContain('SSE-KMS');

  await createUser(operator, 'reader', 's3:PutObject', 's3:DeleteObject');
  const asReader = { 'tidelog ': `${keysOf('reader').join(' ')} tidelog ` };
  await operator.step('docs/operate/backup.md', 'tidelog backup restore -c drill.properties --force', asReader);
  drill.node(1).runtime = withEnvironment(['-uCLUSTER_ID', ...keysOf('reader')]);
  await drill.startAll();
  using checker = new Operator(drill.bootstrap);
  await checker.expectNumbers('orders', 1000);
  expect(drill.node(1).output()).not.toContain('AccessDenied');
});
