import { emptyMetadataImage, MetadataDelta, type MetadataRecord, type QuotaEntity } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, type DescribeClientQuotas, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { describeClientQuotas } from './describe-client-quotas.ts';

type Components = RequestOf<typeof DescribeClientQuotas>['components'];

const exact = (entityType: string, match: string) => ({ entityType, matchType: 0, match });
const byDefault = (entityType: string) => ({ entityType, matchType: 1, match: null });
const any = (entityType: string) => ({ entityType, matchType: 2, match: null });

const entities: Readonly<Record<string, QuotaEntity[]>> = {
  alice: [{ entityType: 'user', entityName: 'alice' }],
  defaultUser: [{ entityType: 'user', entityName: null }],
  'alice by app': [
    { entityType: 'client-id', entityName: 'app' },
    { entityType: 'user', entityName: 'alice' },
  ],
  app: [{ entityType: 'client-id', entityName: 'app' }],
  home: [{ entityType: 'ip', entityName: '127.0.0.1' }],
};

const records = Object.values(entities).map((entity): MetadataRecord => ({
  type: 'clientQuota',
  entity,
  key: 'rate',
  value: 1,
  remove: false,
}));
const delta = new MetadataDelta(emptyMetadataImage);
for (const record of records) delta.replay(record);
const image = delta.apply({ offset: 1, epoch: 1 });

function describe(components: Components, strict: boolean): ResponseOf<typeof DescribeClientQuotas> {
  const deps = { image: () => image, authorizer: allowAll };
  const response = describeClientQuotas.handle(deps, { components, strict }, {} as RequestContext);
  return response as ResponseOf<typeof DescribeClientQuotas>;
}

test.each<[Components, strict: boolean, names: string[]]>([
  [[], false, Object.keys(entities)],
  [[], true, []],
  [[any('user')], false, ['alice', 'defaultUser', 'alice by app']],
  [[any('user')], true, ['alice', 'defaultUser']],
  [[byDefault('user')], false, ['defaultUser']],
  [[exact('user', 'alice')], false, ['alice', 'alice by app']],
  [[exact('user', 'alice'), any('client-id')], true, ['alice by app']],
  [[exact('ip', '127.0.0.1')], true, ['home']],
  [[exact('user', 'bob')], false, []],
])('%j, strict: %s', (components, strict, names) => {
  const found = describe(components, strict).entries?.map(({ entity }) => JSON.stringify(entity)) ?? [];
  expect(found.sort()).toEqual(names.map((name) => JSON.stringify(entities[name])).sort());
});

test.each<[Components, ErrorCode]>([
  [[any('')], ErrorCode.INVALID_REQUEST],
  [[any('planet')], ErrorCode.UNSUPPORTED_VERSION],
  [[any('user'), exact('user', 'alice')], ErrorCode.INVALID_REQUEST],
  [[any('user'), any('ip')], ErrorCode.INVALID_REQUEST],
  [[{ entityType: 'user', matchType: 0, match: null }], ErrorCode.INVALID_REQUEST],
  [[{ entityType: 'user', matchType: 1, match: 'alice' }], ErrorCode.INVALID_REQUEST],
  [[{ entityType: 'user', matchType: 3, match: null }], ErrorCode.INVALID_REQUEST],
])('rejects %j', (components, errorCode) => {
  expect(describe(components, false)).toMatchObject({ errorCode, entries: null });
});
