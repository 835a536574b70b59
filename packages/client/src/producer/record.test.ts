import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { serialize } from './record.ts';

test.for([
  ['the string serde', topic('t', { value: string })],
  ['the default serde', topic('t', { key: string })],
  ['no serde', 't'],
] as const)('with %s, half of an emoji is rejected as a value, and keeps its bytes as a key', ([, target]) => {
  const half = '🍕'.slice(0, 1);
  expect(() => serialize(target, 'value', half)).toThrow('lone surrogate');
  expect(serialize(target, 'value', '🍕')).toBe('🍕');
  expect(serialize(target, 'key', half)).toBe(half);
});
