import { expect, test } from 'vitest';
import { findTerms } from './find-terms.ts';

const found = (text: string): string[] => findTerms(text).map((use) => `${use.line}: ${use.found}`);

test('reports each term with its line and its replacement', () => {
  expect(findTerms('The index is fine.\nThe log is made anew.')).toEqual([
    { line: 2, found: 'anew', use: 'again, recreated, rebuilt' },
  ]);
});

test('finds a phrase that continues on the next line of a comment', () => {
  expect(found('/**\n * A request is under\n * way.\n */')).toEqual(['2: under way']);
  expect(found('// The loop stands\n// still.')).toEqual(['1: stands still']);
});

test('ignores case and matches whole words only', () => {
  expect(found('Nobody recommends an amendment.')).toEqual(['1: Nobody']);
});

test('accepts standard phrases that contain a listed word', () => {
  expect(found('Connection refused. The input is well-formed.')).toEqual([]);
});

test('skips a line with the exemption marker', () => {
  expect(found("const user = 'nobody'; // terminology: allow")).toEqual([]);
});
