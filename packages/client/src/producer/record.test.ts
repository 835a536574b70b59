import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { serialize } from './record.ts';

test('the string serde rejects half of an emoji', () => {
  expect(() => serialize(topic('t', { value: string }), 'value', '🍕'.slice(0, 1))).toThrow('lone surrogate');
});
