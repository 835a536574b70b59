import { MemoryBucket } from '@tidelog/remote';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackedUpCluster } from '../testing/backed-up-cluster.ts';
import { register, send } from '../testing/registry-requests.ts';
import type { RestoreOptions } from './restore-cluster.ts';

test.each([1, 900_000_000])('no restore reuses a schema ID, if the IDs start at %d', async (firstId) => {
  const bucket = new MemoryBucket();
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const settings = { 'schema.registry.listeners': url };
  const issued = [firstId];
  const issue = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) issued.push(await register(url, `s${issued.length}`));
  };
  await using original = await BackedUpCluster.start(bucket, 1, settings);
  await send(url, 'PUT /mode', { body: '{"mode":"IMPORT"}' });
  await register(url, 'first', { id: firstId, version: 1 });
  await send(url, 'PUT /mode', { body: '{"mode":"READWRITE"}' });
  await original.backedUp();
  const at = Date.now();
  await issue(3);
  await original.backedUp();
  original.kill();

  const restores: Partial<RestoreOptions>[] = [{ promotes: false }, { promotes: false }, {}, { at }, { at }];
  for (const options of restores) {
    await using restored = await BackedUpCluster.create(bucket, 1, settings);
    await restored.restore(options);
    await restored.start();
    expect((await send(url, `GET /schemas/ids/${firstId}`)).body.schema).toContain('first');
    await issue(options.promotes === false ? 30 : 2);
    if (options.promotes !== false) await restored.backedUp();
  }
  expect(new Set(issued).size).toBe(issued.length);
});
