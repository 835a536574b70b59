import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { checkAssignment } from '../manual-assignment.ts';
import { managedFeatures } from '../supported-features.ts';
import { decideAllocateProducerIds } from './allocate-producer-ids.ts';
import { decideAlterClientQuotas } from './security/alter-client-quotas.ts';
import { decideBootstrap } from './bootstrap.ts';
import { decideRegisterController } from './nodes/register-controller.ts';
import { decideUnregisterBroker } from './nodes/unregister-broker.ts';
import { decideUpdateFeatures } from './update-features.ts';

function cluster(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  return harness;
}

describe('AllocateProducerIds', () => {
  const allocate = (harness: CoreHarness, brokerEpoch?: number): [number, number] => {
    const request = { brokerId: 1, brokerEpoch: brokerEpoch ?? harness.state.image.cluster.brokerEpoch(1) };
    const response = harness.decide((context) => decideAllocateProducerIds(context, request));
    return [response.errorCode, response.producerIdStart];
  };

  it('allocates consecutive blocks that do not overlap', () => {
    const harness = cluster();
    expect([allocate(harness), allocate(harness)]).toEqual([
      [0, 0],
      [0, 1000],
    ]);
  });

  it('rejects a stale broker epoch', () => {
    expect(allocate(cluster(), 999)).toEqual([ErrorCode.STALE_BROKER_EPOCH, -1]);
  });
});

describe('UpdateFeatures', () => {
  const update = (harness: CoreHarness, feature: string, maxVersionLevel: number, upgradeType = 1): number => {
    const featureUpdates = [{ feature, maxVersionLevel, allowDowngrade: false, upgradeType }];
    const request = { timeoutMs: 1, featureUpdates, validateOnly: false };
    return harness.decide((context) => decideUpdateFeatures(context, request, 2)).errorCode;
  };
  const elr = 'eligible.leader.replicas.version';

  it('downgrades and upgrades a feature level', () => {
    const harness = cluster();
    expect(update(harness, 'metadata.version', 29, 2)).toBe(0);
    expect(harness.state.image.features.get('metadata.version')).toBe(29);
    expect(update(harness, 'metadata.version', 30)).toBe(0);
    expect(harness.state.image.features.get('metadata.version')).toBe(30);
  });

  it("clears every partition's ELR when the ELR feature is disabled", () => {
    const harness = cluster();
    harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
    harness.expireSessions(2);
    expect(harness.partition('t').elr).toEqual([2]);
    expect(update(harness, elr, 0, 2)).toBe(0);
    expect(harness.partition('t').elr).toEqual([]);
    expect(harness.state.index.eligible.total).toBe(0);
  });

  it('rejects disabling ELR while a partition has an empty ISR', () => {
    const harness = cluster();
    harness.createTopic('t', { assignments: [[2]] });
    harness.expireSessions(2);
    const rejected = update(harness, elr, 0, 2);
    harness.heartbeat(2);
    expect(harness.partition('t').leader).toBe(2);
    expect([rejected, update(harness, elr, 0, 2)]).toEqual([ErrorCode.INVALID_UPDATE_VERSION, 0]);
  });

  it.each([
    ['an unknown feature', 'no.such.version', 1, 1, ErrorCode.INVALID_UPDATE_VERSION],
    ['a level that is too high', 'metadata.version', 31, 1, ErrorCode.INVALID_UPDATE_VERSION],
    ['a lower level requested as an upgrade', 'metadata.version', 29, 1, ErrorCode.INVALID_UPDATE_VERSION],
    ['an unsafe metadata.version downgrade', 'metadata.version', 29, 3, ErrorCode.INVALID_UPDATE_VERSION],
    ['a metadata.version too low for ELR', 'metadata.version', 20, 2, ErrorCode.INVALID_UPDATE_VERSION],
    ['an unknown upgrade type', 'metadata.version', 29, 9, ErrorCode.INVALID_REQUEST],
  ])('rejects %s', (_case, feature, level, upgradeType, errorCode) => {
    const harness = cluster();
    const before = harness.nextOffset;
    expect(update(harness, feature, level, upgradeType)).toBe(errorCode);
    expect(harness.nextOffset).toBe(before);
  });

  describe('offset.gaps.version', () => {
    const feature = 'offset.gaps.version';
    const configs = { 'message.offset.gaps.enable': 'true' };

    it('keeps a topic from allowing gaps until every broker supports them', () => {
      const harness = new CoreHarness({ bootstrapFeatures: new Map([[feature, 0]]) });
      harness.bringUp([1]);
      harness.register(2, { features: managedFeatures(harness.settings).filter(({ name }) => name !== feature) });
      expect(update(harness, feature, 1)).toBe(ErrorCode.INVALID_UPDATE_VERSION);
      expect(harness.createTopic('t', { configs }).errorCode).toBe(ErrorCode.INVALID_CONFIG);
      harness.decide((context) => decideUnregisterBroker(context, { brokerId: 2 }));
      expect(update(harness, feature, 1)).toBe(0);
      expect(harness.createTopic('t', { configs }).errorCode).toBe(0);
    });

    it('allows no gaps in an internal topic or a job queue', () => {
      const queue = { ...configs, 'job.queue.enable': 'true', 'cleanup.policy': 'compact' };
      expect(cluster().createTopic('__consumer_offsets', { configs }).errorCode).toBe(ErrorCode.INVALID_CONFIG);
      expect(cluster().createTopic('jobs', { configs: queue }).errorCode).toBe(ErrorCode.INVALID_CONFIG);
    });

    it('has only an unsafe downgrade, and none while a topic allows gaps', () => {
      expect(update(cluster(), feature, 0, 2)).toBe(ErrorCode.INVALID_UPDATE_VERSION);
      expect(update(cluster(), feature, 0, 3)).toBe(0);
      const harness = cluster();
      harness.createTopic('t', { configs });
      expect(update(harness, feature, 0, 3)).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    });
  });

  it('rejects a level that a broker does not support', () => {
    const harness = new CoreHarness({ bootstrapFeatures: new Map([['metadata.version', 25]]) });
    const old = { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 26 };
    const others = [elr, 'group.version', 'transaction.version', 'share.version', 'offset.gaps.version'].map((name) => {
      return { name, minSupportedVersion: 0, maxSupportedVersion: 2 };
    });
    harness.register(1, { features: [old, ...others] });
    expect(update(harness, 'metadata.version', 27)).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    expect(update(harness, 'metadata.version', 26)).toBe(0);
  });
});

describe('AlterClientQuotas', () => {
  type Entity = { entityType: string; entityName: string | null }[];
  const alice: Entity = [{ entityType: 'user', entityName: 'alice' }];
  const alter = (harness: CoreHarness, entity: Entity, key: string, value: number, remove = false): number => {
    const request = { entries: [{ entity, ops: [{ key, value, remove }] }], validateOnly: false };
    return harness.decide((context) => decideAlterClientQuotas(context, request)).entries[0]?.errorCode ?? -1;
  };

  it('sets and removes quotas', () => {
    const harness = cluster();
    expect(alter(harness, alice, 'producer_byte_rate', 1000)).toBe(0);
    expect(harness.state.image.clientQuotas.get(alice)?.values.get('producer_byte_rate')).toBe(1000);
    expect(alter(harness, alice, 'producer_byte_rate', 0, true)).toBe(0);
    expect(harness.state.image.clientQuotas.get(alice)).toBeUndefined();
  });

  const rejections: [string, Entity, string, number][] = [
    ['an empty entity', [], 'producer_byte_rate', 1],
    ['an unknown entity type', [{ entityType: 'planet', entityName: 'x' }], 'producer_byte_rate', 1],
    ['an empty name', [{ entityType: 'user', entityName: '' }], 'producer_byte_rate', 1],
    ['an unknown key', alice, 'no_such_rate', 1],
    ['an IP quota key for a user', alice, 'connection_creation_rate', 1],
    ['a quota of zero', alice, 'producer_byte_rate', 0],
    ['a fractional byte rate', alice, 'producer_byte_rate', 1.5],
    ['a quota of NaN', alice, 'request_percentage', NaN],
    ['an infinite quota', alice, 'request_percentage', Infinity],
    ['a connection rate above int32', [{ entityType: 'ip', entityName: null }], 'connection_creation_rate', 2 ** 31],
    ['an invalid IP address', [{ entityType: 'ip', entityName: '1.2.3.400' }], 'connection_creation_rate', 1],
    ['a user combined with an IP', [...alice, { entityType: 'ip', entityName: '::1' }], 'connection_creation_rate', 1],
  ];
  it('rejects a duplicate entity regardless of the order of its components', () => {
    const harness = cluster();
    const app = { entityType: 'client-id', entityName: 'app' };
    const ops = [{ key: 'producer_byte_rate', value: 1, remove: false }];
    const entries = [[...alice, app], [app, ...alice], alice].map((entity) => ({ entity, ops }));
    const response = harness.decide((context) =>
      decideAlterClientQuotas(context, { entries, validateOnly: false }),
    ).entries;
    const { INVALID_REQUEST, NONE } = ErrorCode;
    expect(response.map(({ errorCode }) => errorCode)).toEqual([INVALID_REQUEST, INVALID_REQUEST, NONE]);
    expect(harness.state.image.clientQuotas.entities.size).toBe(1);
  });

  it('lists client-id before user in the response, whether it applies the entry or not', () => {
    const app = { entityType: 'client-id', entityName: 'app' };
    for (const key of ['producer_byte_rate', 'unknown']) {
      const entries = [{ entity: [...alice, app], ops: [{ key, value: 1, remove: false }] }];
      const response = cluster().decide((context) =>
        decideAlterClientQuotas(context, { entries, validateOnly: false }),
      );
      expect(response.entries[0]?.entity).toEqual([app, ...alice]);
    }
  });

  it.each(rejections)('rejects %s', (_case, entity, key, value) => {
    expect(alter(cluster(), entity, key, value)).toBe(ErrorCode.INVALID_REQUEST);
  });
});

describe('node registration and bootstrap', () => {
  it('unregisters a broker and elects new leaders for its partitions', () => {
    const harness = cluster();
    harness.createTopic('t', { assignments: [[1, 2]] });
    const unregister = (): number =>
      harness.decide((context) => decideUnregisterBroker(context, { brokerId: 1 })).errorCode;
    expect(unregister()).toBe(0);
    expect(harness.state.image.cluster.broker(1)).toBeUndefined();
    expect(harness.partition('t')).toMatchObject({ replicas: [1, 2], isr: [2], leader: 2 });
    expect(unregister()).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
  });

  it('registers a controller once per incarnation', () => {
    const harness = cluster();
    const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9093, securityProtocol: 0 }];
    const features = [...managedFeatures(harness.settings)];
    const whole = { controllerId: 3, incarnationId: 'KAFKAKAFKAKAFKAKAFKAKA', zkMigrationReady: false, listeners };
    const register = (): number =>
      harness.decide((context) => decideRegisterController(context, { ...whole, features })).errorCode;
    expect(register()).toBe(0);
    const before = harness.nextOffset;
    expect(register()).toBe(0);
    expect(harness.nextOffset).toBe(before);
    expect(harness.state.image.cluster.controllers.get(3)?.endpoints.get('CONTROLLER')?.port).toBe(9093);
    const none = harness.decide((context) => decideRegisterController(context, { ...whole, features: [] }));
    expect(none.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  });

  it('writes no bootstrap records for a cluster that is already bootstrapped', () => {
    const harness = cluster();
    expect(decideBootstrap(harness.context)).toEqual([]);
  });
});

it('a manual assignment may keep a replica on a cordoned broker, but not add one', () => {
  const harness = cluster();
  harness.apply([{ type: 'config', resourceType: 4, resourceName: '1', name: 'cordoned.log.dirs', value: '*' }]);
  const { image } = harness.state;
  expect(checkAssignment({ image }, [1], {})?.errorCode).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  expect(checkAssignment({ image }, [1], { current: [1] })).toBeUndefined();
});
