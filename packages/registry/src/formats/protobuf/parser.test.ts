/** Records why the registry has its own parser. If protobufjs gains these abilities, reconsider that decision. */
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { parse } from './testing/corpus.ts';

const field = (options: string): string => `syntax = "proto2"; message A { optional ${options}; }`;

test.each([
  [
    '64-bit values',
    field('int64 a = 1 [default = 9007199254740993]'),
    field('int64 a = 1 [default = 9007199254740992]'),
  ],
  ['Unicode escapes', field('string a = 1 [default = "\\u00e9"]'), field('string a = 1 [default = "00e9"]')],
  ['bytes and characters', field('bytes a = 1 [default = "\\351"]'), field('bytes a = 1 [default = "é"]')],
  ['public imports', 'import public "base.proto";', 'import "base.proto";'],
])('the parser distinguishes %s, which the tree of protobufjs does not', (_, one, other) => {
  const tree = (text: string): string => JSON.stringify(protobuf.parse(text));
  expect(tree(one)).toBe(tree(other));
  expect(parse(one).normalized).not.toBe(parse(other).normalized);
});
