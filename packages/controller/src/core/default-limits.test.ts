/**
 * The workloads that docs/operate/configuration.md promises for the default limits of a controller with a 1 GiB heap.
 */
import { ConfigResourceType } from '@tidelog/config';
import { testSettings } from '@tidelog/config/testing';
import { limitWarningRatio } from '@tidelog/base';
import { resourceKey } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { aclBytes, credentialBytes, MetadataUsage, quotaBytes } from './metadata-limits.ts';

const name = 'n'.repeat(40);

function bytesOfFiveConfigs(resourceType: number, kind: 'topic_configs' | 'group_configs'): number {
  const texts = new Map(Array.from({ length: 5 }, (_, i) => [`a.typical.config.key.${i}`, '604800000']));
  const configs = new Map([[resourceKey(resourceType, name), texts]]);
  const usage = new MetadataUsage();
  usage.apply(undefined, { configs, clientQuotas: new Map(), scram: new Map(), acls: new Map() });
  return usage.bytesOf(kind);
}

test.each([
  ['broker_replicas', 12_000, 1],
  ['topic_configs', 25_000, bytesOfFiveConfigs(ConfigResourceType.TOPIC, 'topic_configs')],
  ['group_configs', 5000, bytesOfFiveConfigs(ConfigResourceType.GROUP, 'group_configs')],
  ['acls', 50_000, aclBytes({ resourceName: name, principal: name, host: '*' })],
  ['client_quotas', 15_000, quotaBytes([{ entityType: 'user', entityName: name }])],
  ['scram_credentials', 15_000, credentialBytes({ name, salt: new Uint8Array(32) })],
] as const)('the default limit for %s holds %d without a warning', (kind, count, sizeEach) => {
  expect(sizeEach).toBeGreaterThan(0);
  expect(
    (count * sizeEach) /
      testSettings({}, 2 ** 30)
        .stateLimit(kind)
        .max(),
  ).toBeLessThan(limitWarningRatio);
});
