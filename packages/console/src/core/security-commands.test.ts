import { expect, test } from 'vitest';
import { aclCommand, quotaCommand } from './security-commands.ts';

test('an ACL command quotes names and lists every operation', () => {
  const acl = { principal: 'User:a b', permission: 'DENY', host: '10.0.0.7', patternType: 'PREFIXED' } as const;
  const acls = (['READ', 'DELETE'] as const).map((operation) => {
    return { ...acl, resourceType: 'GROUP', resourceName: '$(x)', operation } as const;
  });
  expect(aclCommand('delete', acls)).toBe(
    "tidelog security acls delete --deny-principal 'User:a b' --deny-host 10.0.0.7 --operation READ " +
      "--operation DELETE --group '$(x)' --resource-pattern-type prefixed",
  );
});

test('a quota command distinguishes default entities and removed quotas', () => {
  const quotas = { producer_byte_rate: 1024, request_percentage: null };
  expect(quotaCommand({ entity: { user: null, clientId: 'app' }, quotas })).toBe(
    'tidelog security quotas set --user-defaults --client app --add-config producer_byte_rate=1024 ' +
      '--delete-config request_percentage',
  );
});
