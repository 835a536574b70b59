import { expect, test } from 'vitest';
import { bestForm, hexText, lineOf } from './payload-text.ts';

const text = (value: string): { size: number; text: string } => ({ size: value.length, text: value });

test('a JSON object is displayed as JSON', () => {
  expect(bestForm(text('{"id":1}'))).toBe('json');
});

test('truncated JSON and scalars are displayed as text', () => {
  expect(bestForm(text('{"truncated'))).toBe('text');
  expect(bestForm(text('42'))).toBe('text');
  expect(lineOf(text('two\n  lines'))).toBe('two lines');
});

test('binary data is displayed as a hex dump', () => {
  const payload = { size: 3, base64: btoa('\u0000A\u00ff') };
  expect(bestForm(payload)).toBe('hex');
  expect(lineOf(payload)).toBe('00 41 ff');
  expect(hexText(payload)).toBe(`000000  ${'00 41 ff'.padEnd(48)} .A.`);
});
