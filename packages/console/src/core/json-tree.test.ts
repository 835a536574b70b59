import { expect, test } from 'vitest';
import { jsonTree } from './json-tree.ts';

const text = (value: string): { size: number; text: string } => ({ size: value.length, text: value });

test('jsonTree preserves nested values and the exact digits of large numbers', () => {
  expect(jsonTree(text('{"id":12345678901234567890,"tags":["a",null]}'))).toEqual({
    kind: 'object',
    entries: [
      ['id', { kind: 'other', text: '12345678901234567890' }],
      [
        'tags',
        {
          kind: 'list',
          entries: [
            ['0', { kind: 'text', text: 'a' }],
            ['1', { kind: 'other', text: 'null' }],
          ],
        },
      ],
    ],
  });
});

test('jsonTree returns undefined for truncated JSON and for scalars', () => {
  expect(jsonTree(text('{"truncated'))).toBeUndefined();
  expect(jsonTree(text('42'))).toBeUndefined();
});
