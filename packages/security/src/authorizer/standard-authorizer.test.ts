import type { LogFields, Logger } from '@tidelog/base';
import { MetadataDelta } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { StandardAuthorizer, superUsersOf } from './standard-authorizer.ts';

interface Line {
  readonly level: string;
  readonly fields: LogFields;
}

function start(level: 'info' | 'debug' = 'info') {
  const lines: Line[] = [];
  const at =
    (name: string) =>
    (fields: LogFields): void =>
      void lines.push({ level: name, fields });
  const logger: Logger = { level, debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  let now = 0;
  const authorizer = new StandardAuthorizer({
    world: { clock: { monotonic: () => now, wall: () => now } },
    logger,
    superUsers: superUsersOf('User:admin; User:CN=broker-1,O=acme'),
    allowEveryoneIfNoAclFound: false,
  });
  const load = (): void => {
    const delta = new MetadataDelta();
    delta.replay({
      type: 'accessControlEntry',
      id: 'one',
      resourceType: 2,
      resourceName: 'orders',
      patternType: 4,
      principal: 'User:alice',
      host: '*',
      operation: 3,
      permissionType: 3,
    });
    authorizer.onMetadata(delta.apply({ offset: 1, epoch: 1 }), delta);
  };
  const may = (user: string, topic = 'orders-eu'): boolean => {
    const context = { principal: `User:${user}`, remoteAddress: '10.0.0.1', listenerName: 'PLAINTEXT' };
    return authorizer.authorize(context, 'READ', { type: 'TOPIC', name: topic });
  };
  return { authorizer, lines, load, may, after: (ms: number) => void (now += ms) };
}

test('only super users are allowed before the ACLs are loaded', () => {
  const { may, load, lines } = start();
  expect([may('admin'), may('CN=broker-1,O=acme'), may('alice')]).toEqual([true, true, false]);
  expect(lines[0]?.fields['rule']).toBe('ACLs are not loaded yet; only super.users are allowed');
  load();
  expect([may('admin'), may('alice'), may('bob')]).toEqual([true, true, false]);
});

test('a denial is logged once per second with its principal, resource, rule and suppressed count', () => {
  const { may, load, lines, after } = start();
  load();
  for (let i = 0; i < 100; i++) may('bob');
  after(1000);
  may('bob');
  expect(lines).toEqual([
    {
      level: 'info',
      fields: {
        principal: 'User:bob',
        host: '10.0.0.1',
        listener: 'PLAINTEXT',
        operation: 'READ',
        resource: 'TOPIC:orders-eu',
        isAllowed: false,
        rule: 'no matching ALLOW ACL',
      },
    },
    { level: 'info', fields: expect.objectContaining({ suppressed: 99 }) },
  ]);
});

test('the audit log writes at most 50 lines per second for one client', () => {
  const { may, load, lines } = start();
  load();
  for (let i = 0; i < 10_000; i++) may('bob', `topic-${i}`);
  expect(lines).toHaveLength(50);
});

test("a flood of denials does not hide another principal's denial, and is counted afterwards", () => {
  const { may, load, lines, after } = start();
  load();
  for (let user = 0; user < 30; user++) for (let i = 0; i < 60; i++) may(`flood-${user}`, `noise-${i}`);
  may('bob', 'salaries');
  expect(lines.at(-1)?.fields).toMatchObject({ principal: 'User:bob', resource: 'TOPIC:salaries' });
  expect(lines).toHaveLength(500 + 20 + 1);
  after(1000);
  may('bob', 'salaries');
  expect(lines).toContainEqual({ level: 'info', fields: { client: 'User:flood-0 10.0.0.1', suppressed: 10 } });
});

test('allowed operations are logged at debug level', () => {
  const { may, load, lines } = start('debug');
  load();
  may('alice');
  expect(lines).toEqual([
    {
      level: 'debug',
      fields: expect.objectContaining({ rule: 'ALLOW User:alice READ from * on PREFIXED orders', isAllowed: true }),
    },
  ]);
});

test('a super.users entry without a principal type is rejected with the correct form', () => {
  expect(() => superUsersOf('admin')).toThrow(
    'invalid principal "admin": expected <type>:<name>, for example User:admin',
  );
});
