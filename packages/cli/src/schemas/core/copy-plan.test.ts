import { expect, test } from 'vitest';
import { nameOf, planCopy, type Contents, type Target, type Version } from './copy-plan.ts';

function version(subject: string, id: number, fields: Partial<Version> = {}): Version {
  return { subject, version: 1, id, schemaType: 'AVRO', schema: '"int"', deleted: false, ...fields };
}

const referringTo = (subject: string) => ({ references: [{ name: subject, subject, version: 1 }] });
const address = version('address', 1);
const deletedAddress = version('address', 1, { deleted: true });
const order = version('order', 2, referringTo('address'));

function plan(source: Partial<Contents>, target: Partial<Target> = {}) {
  const empty = { versions: [], configs: new Map(), modes: new Map(), schemas: new Map(), rejections: new Map() };
  return planCopy({ ...empty, ...source }, { ...empty, ...target });
}

test('a schema is imported after those that it refers to, and deleted before them', () => {
  const { steps, conflicts } = plan({
    versions: [{ ...order, deleted: true }, deletedAddress],
    configs: new Map([['order', { compatibility: 'FULL' }]]),
  });
  expect(conflicts).toEqual([]);
  expect(steps.map(({ action, subject }) => `${action} ${subject}`)).toEqual([
    'import address',
    'import order',
    'delete order',
    'delete address',
    'configure order',
  ]);
});

test('a repeated copy changes nothing, even in a read-only target', () => {
  const configs = new Map([['order', { compatibility: 'FULL' } as const]]);
  const contents = { versions: [address, order, version('old', 3, { deleted: true })], configs };
  const modes = new Map([[undefined, 'READONLY' as const]]);
  expect(plan(contents, { ...contents, modes })).toEqual({ steps: [], conflicts: [], warnings: [] });
});

test.each<[string, Version[], Partial<Target>]>([
  ['has another ID in the target', [address], { versions: [version('address', 9)] }],
  ['is deleted only in the target', [address], { versions: [deletedAddress] }],
  ['is deleted, but a live schema of the source refers to it', [deletedAddress, order], {}],
  ['is deleted, but a live schema of the target refers to it', [deletedAddress], { versions: [address, order] }],
  ['refers to a subject that is not copied', [order], { versions: [address] }],
  ['the target rejects', [address], { rejections: new Map([[address, 'its ID is taken']]) }],
])('a version that %s is a conflict', (_, versions, target) => {
  const names = versions.slice(0, 1).map(nameOf);
  expect(plan({ versions }, target).conflicts.map((conflict) => conflict.split(':')[0])).toEqual(names);
});

test.each([
  { registry: 'READWRITE', subject: undefined, conflicts: 0 },
  { registry: 'READWRITE', subject: 'READONLY', conflicts: 1 },
  { registry: 'READONLY', subject: undefined, conflicts: 1 },
  { registry: 'READONLY', subject: 'IMPORT', conflicts: 0 },
  { registry: 'READONLY_OVERRIDE', subject: 'IMPORT', conflicts: 1 },
] as const)('the modes $registry and $subject cause $conflicts conflicts', ({ registry, subject, conflicts }) => {
  const modes = new Map([
    [undefined, registry],
    ['address', subject],
  ]);
  expect(plan({ versions: [address] }, { modes }).conflicts).toHaveLength(conflicts);
});

test('an ID keeps the text and the GUID that it has in the target', () => {
  const known = { schemaType: 'AVRO', schema: '{"type":"int"}', guid: 'target' } as const;
  const { steps, warnings } = plan({ versions: [{ ...address, guid: 'source' }] }, { schemas: new Map([[1, known]]) });
  expect(steps).toMatchObject([{ action: 'import', version: { id: 1, ...known } }]);
  expect(warnings).toHaveLength(1);
});

test('versions and settings that only the target has are kept, with a warning each', () => {
  const source = { versions: [address], configs: new Map([['address', {}]]) };
  const { steps, warnings } = plan(source, {
    versions: [address, version('address', 2, { version: 2 }), version('excluded', 3)],
    configs: new Map([['address', { normalize: true }]]),
  });
  expect([steps, warnings.length]).toEqual([[], 2]);
});
