import { schemaRegistryTopic, silentLogger } from '@tidelog/base';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { Operation, ResourceType } from './authorizer.ts';
import { checkDeadLetterAccess, type DeadLetterUse } from './dead-letter-access.ts';
import { StandardAuthorizer, superUsersOf } from './standard-authorizer.ts';

type Grants = Partial<Record<ResourceType, Operation[]>>;

const alice = { principal: 'User:alice', remoteAddress: '::ffff:10.0.0.1', listenerName: 'PLAINTEXT' };
const options = {
  world: { clock: { monotonic: () => 0, wall: () => 0 } },
  logger: silentLogger,
  superUsers: superUsersOf('User:admin;'),
  allowEveryoneIfNoAclFound: false,
};

/** Returns an authorizer that allows alice some operations on all resources of a type. */
function allowing(grants: Grants): StandardAuthorizer {
  const authorizer = new StandardAuthorizer(options);
  const entry = {
    principal: alice.principal,
    host: '10.0.0.1',
    resourceName: '*',
    patternType: AclPatternType.LITERAL,
    permissionType: AclPermissionType.ALLOW,
  };
  const acls = Object.entries(grants).flatMap(([type, operations]) =>
    operations.map((name) => ({
      ...entry,
      id: `${type} ${name}`,
      resourceType: AclResourceType[type as ResourceType],
      operation: AclOperationCode[name],
    })),
  );
  authorizer.onAclChanges(acls.map((acl) => [acl.id, acl]));
  return authorizer;
}

test.each<[Operation, Grants, boolean]>([
  ['READ', { TOPIC: ['READ'], CLUSTER: ['ALTER'] }, false],
  ['READ', { CLUSTER: ['CLUSTER_ACTION'] }, true],
  ['DESCRIBE', { CLUSTER: ['CLUSTER_ACTION'] }, true],
  ['DESCRIBE', { TOPIC: ['DESCRIBE'] }, false],
  ['DESCRIBE', { CLUSTER: ['DESCRIBE'] }, false],
  ['DESCRIBE', { TOPIC: ['DESCRIBE'], CLUSTER: ['DESCRIBE'] }, true],
  ['ALTER_CONFIGS', { TOPIC: ['ALTER_CONFIGS'], CLUSTER: ['DESCRIBE'] }, false],
  ['ALTER_CONFIGS', { TOPIC: ['ALTER_CONFIGS'], CLUSTER: ['ALTER'] }, true],
])('%s on a protected topic with %j is allowed: %s', (operation, grants, isAllowed) => {
  expect(allowing(grants).authorize(alice, operation, { type: 'TOPIC', name: schemaRegistryTopic })).toBe(isAllowed);
});

test('a group with the name of a protected topic is not protected', () => {
  expect(allowing({ GROUP: ['READ'] }).authorize(alice, 'READ', { type: 'GROUP', name: schemaRegistryTopic })).toBe(
    true,
  );
});

test('access to any topic needs a super user, or loaded ACLs that allow it', () => {
  const loading = new StandardAuthorizer({ ...options, allowEveryoneIfNoAclFound: true });
  expect(loading.authorizeAny({ ...alice, principal: 'User:admin' }, 'WRITE', 'TOPIC')).toBe(true);
  const authorizers = [loading, allowing({ TOPIC: ['READ'] }), allowing({ TOPIC: ['WRITE'] })];
  expect(authorizers.map((one) => one.authorizeAny(alice, 'WRITE', 'TOPIC'))).toEqual([false, false, true]);
});

test.each<[string, boolean, Grants, boolean]>([
  ['', true, {}, true],
  ['existing', true, {}, false],
  ['existing', true, { TOPIC: ['WRITE'] }, true],
  ['new', false, { TOPIC: ['WRITE'] }, true],
  ['new', true, { TOPIC: ['WRITE'] }, false],
  ['new', true, { TOPIC: ['WRITE', 'CREATE'] }, true],
  ['new', true, { TOPIC: ['WRITE'], CLUSTER: ['CREATE'] }, true],
])('the dead-letter topic %j (auto-creation: %s) with %j is allowed: %s', (topic, autoCreates, grants, isAllowed) => {
  const image = { topics: new Map([['existing', {}]]) };
  const settings = { current: { 'errors.deadletterqueue.auto.create.topics.enable': autoCreates } };
  const denial = checkDeadLetterAccess(allowing(grants), alice, { topic, image, settings } as unknown as DeadLetterUse);
  expect(denial === undefined).toBe(isAllowed);
});
