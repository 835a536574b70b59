import { createNodeWorld, noMetrics, silentLogger } from '@tidelog/base';
import { bind, Dispatcher, handler, KafkaListener } from '@tidelog/net';
import { DeleteAcls, ErrorCode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, type NewAcl } from '../index.ts';

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  // Plaintext clients are User:ANONYMOUS. This setting gives them access to every resource that has no ACL.
  'allow.everyone.if.no.acl.found': true,
};

test('a client is denied access to a topic with ACLs until an ACL allows its principal', async () => {
  await using servers = await createCluster({ settings });
  await using kafka = new Kafka(servers.bootstrap);
  const { admin } = kafka;
  await admin.createTopics({ orders: {}, other: {} });
  const producer = kafka.producer();
  await producer.send('orders', { value: 'allowed without ACLs' });
  const acl: NewAcl = { principal: 'User:bob', operation: 'ALL', resourceType: 'TOPIC', resourceName: 'ord' };
  await admin.createAcls([{ ...acl, patternType: 'PREFIXED' }]);
  const rejected = (): Promise<unknown> => producer.send('orders', { value: 'x' }).catch(({ code }) => code);
  await expect.poll(rejected).toBe('TOPIC_AUTHORIZATION_FAILED');
  expect(await admin.listTopics()).toEqual(['other']);

  await admin.createAcls([{ ...acl, principal: 'User:ANONYMOUS', operation: 'WRITE', resourceName: 'orders' }]);
  await expect.poll(rejected).toMatchObject({ offset: 1 });
  expect(await admin.describeAcls({ resourceName: 'orders', patternType: 'MATCH' })).toHaveLength(2);
  expect(await admin.deleteAcls({ principal: 'User:bob' })).toEqual([
    { ...acl, patternType: 'PREFIXED', host: '*', permission: 'ALLOW' },
  ]);
  await expect.poll(async () => (await admin.describeAcls()).length).toBe(1);
  await expect(admin.createAcls([{ ...acl, principal: 'bob' }, acl])).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
    message: expect.stringContaining('Could not parse principal'),
  });
});

test('ACL operations fail with SECURITY_DISABLED on a cluster without an authorizer', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  await expect(kafka.admin.describeAcls()).rejects.toMatchObject({ code: 'SECURITY_DISABLED' });
  const acl: NewAcl = { principal: 'User:bob', operation: 'ALL', resourceType: 'TOPIC', resourceName: '*' };
  await expect(kafka.admin.createAcls([acl])).rejects.toMatchObject({ code: 'SECURITY_DISABLED' });
});

test('rejects an argument of the wrong shape instead of acting on something else', async () => {
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', timeoutMs: 1, logger: silentLogger });
  const { admin } = kafka;
  const acl: NewAcl = { principal: 'User:bob', operation: 'ALL', resourceType: 'TOPIC', resourceName: '*' };
  const invalid = { code: 'INVALID_ARGUMENT' };
  for (const filter of [[acl], [], { resourceNameFilter: 'orders' }])
    await expect(admin.deleteAcls(filter as never)).rejects.toMatchObject(invalid);
  await expect(admin.createAcls([{ ...acl, permissionType: 'DENY' } as never])).rejects.toThrow('"permission"');
  await expect(admin.deleteTopics('abc' as never)).rejects.toMatchObject(invalid);
});

test('deleteAcls fails if the broker cannot delete a matching ACL', async () => {
  const entry = { resourceType: 2, resourceName: 'orders', patternType: 3, host: '*', operation: 3, permissionType: 3 };
  const failure = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null };
  const matchingAcls = [{ ...entry, principal: 'User:bob', ...failure }];
  // Use a fake broker that fails to delete one matching ACL, because a real broker returns this error only if its
  // authorizer uses external storage.
  const reject = handler(DeleteAcls, [1, 3], () => ({
    filterResults: [{ errorCode: 0, errorMessage: null, matchingAcls }],
  }));
  const common = { world: createNodeWorld(), logger: silentLogger, metrics: noMetrics };
  const dispatcher = new Dispatcher({ ...common, listenerKind: 'broker', handlers: [bind(reject, undefined)] });
  const listener = new KafkaListener({ ...common, dispatcher, name: 'PLAINTEXT', host: '127.0.0.1', port: 0 });
  await listener.start();
  await using _ = { [Symbol.asyncDispose]: () => listener.stop({ graceMs: 0 }) };
  await using kafka = new Kafka(`127.0.0.1:${listener.port}`);
  await expect(kafka.admin.deleteAcls({ principal: 'User:bob' })).rejects.toThrow(
    'Cannot delete the ACL ALLOW User:bob READ from * on LITERAL TOPIC orders: UNKNOWN_SERVER_ERROR',
  );
});
