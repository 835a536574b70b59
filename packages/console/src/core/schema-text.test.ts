import { expect, test } from 'vitest';
import { schemaText, topicOfSubject } from './schema-text.ts';

const indent = (schema: string): string => schemaText({ schemaType: 'AVRO', schema });

test('indents a schema as JSON.stringify does, but keeps all digits of its numbers', () => {
  const value = { doc: 'a "{,:}" \\', fields: [{ default: null, aliases: [] }, {}], size: -1.5 };
  expect(indent(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
  expect(indent('{ "default" : 9223372036854775807 }')).toBe('{\n  "default": 9223372036854775807\n}');
});

test('does not indent a schema whose indentation would be huge', () => {
  const schema = `${'['.repeat(100)}${'0,'.repeat(400_000)}0${']'.repeat(100)}`;
  expect(indent(schema)).toHaveLength(schema.length);
});

test('a subject belongs to one topic', () => {
  const subjects = ['a-key', 'a-key-value', '-value', 'shop.Order', ':.:a-value'];
  expect(subjects.map(topicOfSubject)).toEqual(['a', 'a-key', '-value', 'shop.Order', 'a']);
});
