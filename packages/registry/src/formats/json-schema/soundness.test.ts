import { Validator } from '@cfworker/json-schema';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { StepBudget } from '../format.ts';
import { jsonSchemaFormat } from './json-schema-format.ts';

const scalars = [null, true, false, -1, 0, 1, 2, 3, 0.5, 1.5, '', 'a', 'b', 'ab'];
const parts = [null, 1, 0.5, 'a', 'b', [], {}, { a: 1 }, { a: 'a' }, [1]];
const instances: unknown[] = [
  ...scalars,
  [],
  {},
  ...parts.flatMap((x) => [[x], { a: x }, { b: x }, { c: x }]),
  ...[1, 'a', null].flatMap((x) => [1, 'a'].flatMap((y) => [[x, y], [x, y, x], { a: x, b: y }])),
];

const name = fc.constantFrom('a', 'b');
const type = fc.constantFrom('null', 'boolean', 'integer', 'number', 'string', 'array', 'object');
const value = fc.constantFrom<unknown>(...scalars, { a: 1 }, [1]);
const entry = (keywords: string, values: fc.Arbitrary<unknown>) =>
  fc.tuple(fc.constantFrom(...keywords.split(' ')), values).map(([keyword, x]) => ({ [keyword]: x }));
const assertion = fc.oneof(
  entry('type', type),
  entry('type', fc.uniqueArray(type, { minLength: 1, maxLength: 3 })),
  entry('enum', fc.array(value, { minLength: 1, maxLength: 3 })),
  entry('const', value),
  entry('minimum maximum exclusiveMinimum exclusiveMaximum', fc.constantFrom(0, 0.5, 1, 2)),
  entry('multipleOf', fc.constantFrom(0.5, 1, 2)),
  entry('minLength maxLength minItems maxItems minProperties maxProperties', fc.nat(2)),
  entry('required', fc.uniqueArray(name, { minLength: 1 })),
  entry('additionalProperties items unevaluatedProperties uniqueItems', fc.boolean()),
  entry('pattern', name),
);

function schemaOf(depth: number): fc.Arbitrary<object> {
  const merge = (keywords: object[]) => Object.assign({}, ...keywords) as object;
  if (depth === 0) return fc.array(assertion, { maxLength: 2 }).map(merge);
  const child = schemaOf(depth - 1);
  const part = fc.oneof({ arbitrary: child, weight: 4 }, fc.constant({ $ref: '#' }));
  const keyword = fc.oneof(
    assertion,
    entry('properties properties patternProperties', fc.dictionary(name, part, { minKeys: 1 })),
    entry('additionalProperties items contains propertyNames unevaluatedProperties unevaluatedItems', part),
    entry('anyOf oneOf allOf prefixItems', fc.array(child, { minLength: 1, maxLength: 3 })),
    entry('not not if then else', child),
  );
  return fc.array(keyword, { minLength: 1, maxLength: 3 }).map(merge);
}

/** Returns every schema that lacks one keyword or branch, or has `replacement` merged into one subschema. */
function* edits(json: unknown, replacement: object, isSchema = true): Generator {
  if (typeof json !== 'object' || json === null) return;
  if (isSchema) yield { ...json, ...replacement };
  const entries = Object.entries(json);
  const rebuild = (list: [string, unknown][]) =>
    Array.isArray(json) ? list.map(([, x]) => x) : Object.fromEntries(list);
  for (const [index, [key, child]] of entries.entries()) {
    if (isSchema || entries.length > 1) yield rebuild(entries.toSpliced(index, 1));
    if (isSchema && ['const', 'enum', 'type', 'required'].includes(key)) continue;
    const isContainer = isSchema && (Array.isArray(child) || key === 'properties' || key === 'patternProperties');
    for (const edited of edits(child, replacement, !isContainer)) yield rebuild(entries.with(index, [key, edited]));
  }
}

function prepare(schema: unknown) {
  const text = JSON.stringify(schema);
  const validator = new Validator(JSON.parse(text) as object, '2020-12');
  const parsed = jsonSchemaFormat.parse({ text, references: [] }, new StepBudget());
  return { text, parsed, isValid: instances.map((instance) => validator.validate(instance).valid) };
}

test('a compatible reader accepts every instance that the writer accepts', async () => {
  const verdicts = { compatible: 0, incompatible: 0 };
  const families = fc.tuple(schemaOf(2), schemaOf(1), fc.array(fc.nat(), { minLength: 4, maxLength: 4 }));
  const property = fc.property(families, ([schema, replacement, picks]) => {
    const edited = [...edits(schema, replacement)];
    const family = [schema, replacement, ...picks.map((pick) => edited[pick % edited.length])].map(prepare);
    for (const reader of family) {
      for (const writer of family) {
        // A different identity makes an unchanged schema take the full comparison.
        const options = { budget: new StepBudget(), isLenient: false };
        const found = jsonSchemaFormat.compare(reader.parsed, { ...writer.parsed, identity: '' }, options);
        if (reader.text === writer.text) expect(found).toEqual([]);
        else verdicts[found.length === 0 ? 'compatible' : 'incompatible']++;
        const lost = instances.findIndex((_, index) => writer.isValid[index] && !reader.isValid[index]);
        if (found.length > 0 || lost === -1) continue;
        expect.fail(`${reader.text} rejects ${JSON.stringify(instances[lost])}, which ${writer.text} accepts`);
      }
    }
  });
  await fc.assert(property, { seed: 49, numRuns: 60 });
  expect(Math.min(verdicts.compatible, verdicts.incompatible)).toBeGreaterThan(300);
});
