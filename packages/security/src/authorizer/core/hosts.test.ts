import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { AclRules } from './acl-rules.ts';
import { canonicalHost, isHostRange } from './hosts.ts';

test.each([
  ['10.1.0.0/16', '10.1.255.3', true],
  ['10.1.0.0/16', '10.2.0.0', false],
  ['10.1.2.3/31', '::ffff:10.1.2.2', true],
  ['10.1.2.3/32', '10.1.2.2', false],
  ['0.0.0.0/0', '200.0.0.1', true],
  ['0.0.0.0/0', '::1', false],
  ['::/0', '10.0.0.1', false],
  ['2001:DB8::/32', '2001:db8:ffff::1', true],
  ['2001:db8::/33', '2001:db8:8000::1', false],
  ['fe80::/10', 'fe80::1%eth0', true],
  ['::ffff:a01:203', '10.1.2.3', true],
  ['FE80::1%br-0.1', 'fe80:0::1%br-0.1', true],
  ['10.0.0.0/8', '', false],
  ['10.1.2.3', '1::ffff:10.1.2.3', false],
  ['fe80::1%eth0', 'fe80::1%eth1', false],
  ['2001:db8::/120', '2001:db8::1', true],
  ['010.0.0.0/8', '8.0.0.1', false],
  ['not:an:address', '::1', false],
])('an ACL for %s applies to %s: %s', (host, client, isAllowed) => {
  const rules = new AclRules({ allowEveryoneIfNoAclFound: false });
  const resource = { resourceType: AclResourceType.TOPIC, resourceName: 't', patternType: AclPatternType.LITERAL };
  const entry = {
    principal: 'User:a',
    host,
    operation: AclOperationCode.READ,
    permissionType: AclPermissionType.ALLOW,
  };
  rules.set('id', { id: 'id', ...resource, ...entry });
  const requester = { principal: 'User:a', host: canonicalHost(client) };
  expect(rules.decide(requester, 'READ', { type: 'TOPIC', name: 't' }).isAllowed).toBe(isAllowed);
});

test.each([
  '10.0.0/8',
  '010.0.0.0/8',
  '0xa.0.0.0/8',
  'fe80::%eth0/10',
  '10.0.0.256/8',
  '10.0.0.0/33',
  '10.0.0.0/',
  '::/129',
  '1::2::3/64',
  '1:2/16',
  '::ffff:a00:0/104',
  '::ffff:0:0/96',
])('%s is not a valid range', (text) => expect(isHostRange(text)).toBe(false));
