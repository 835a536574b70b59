/** Tests describing, upgrading and downgrading features with `tidelog cluster features` on one broker. */
import { tidelogCommand, type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';

let cluster: ProcessCluster;

beforeAll(async () => (cluster = await startCluster({ brokers: 1 })));
afterAll(async () => await cluster?.[Symbol.asyncDispose]());

async function features(...args: string[]): Promise<string> {
  return await runProgram(tidelogCommand('cluster', 'features', ...args, '--bootstrap-server', cluster.bootstrap));
}

async function levels(): Promise<Record<string, number>> {
  const shown = JSON.parse(await features('describe', '--json')) as { features: { feature: string; level: number }[] };
  return Object.fromEntries(shown.features.map(({ feature, level }) => [feature, level]));
}

test('a kraft.version upgrade is finalized by the time the command exits', async () => {
  expect(await levels()).toMatchObject({ 'metadata.version': 33, 'kraft.version': 0 });
  await features('upgrade', '--feature', 'kraft.version=1');
  expect(await levels()).toMatchObject({ 'kraft.version': 1 });
  await expect(features('downgrade', '--feature', 'kraft.version=0')).rejects.toThrow(
    'cannot downgrade kraft.version from 1 to 0',
  );
});

test('--release-version sets the levels of all features', async () => {
  await features('downgrade', '--release-version', '4.0', '--dry-run');
  expect(await levels()).toMatchObject({ 'metadata.version': 33 });
  await features('downgrade', '--release-version', '4.0');
  const older = { 'metadata.version': 25, 'group.version': 1, 'eligible.leader.replicas.version': 0 };
  expect(await levels()).toMatchObject(older);
  await features('upgrade', '--release-version', '4.4');
  expect(await levels()).toMatchObject({ 'metadata.version': 33, 'eligible.leader.replicas.version': 1 });
});

test('a multi-feature update is rejected as a whole if one level is invalid', async () => {
  const both = ['--feature', 'group.version=0', '--feature', 'metadata.version=99'];
  await expect(features('downgrade', ...both)).rejects.toThrow('The controller supports levels 7 to 33, not 99');
  await features('disable', '--feature', 'group.version');
  expect(await levels()).toMatchObject({ 'group.version': 0 });
});
