import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellArgument, shellWord } from './shell-word.ts';

test.each(['orders', 'my group', '$(touch x)', "it's; ls", '', '-`x`\\'])(
  'shellWord quotes %j as a single shell argument',
  (text) => {
    expect(execFileSync('sh', ['-c', `printf %s ${shellWord(text)}`], { encoding: 'utf8' })).toBe(text);
  },
);

test('a name that looks like an option follows the named form of its argument', () => {
  expect(['a b', '--all-groups'].map((id) => shellArgument(id, '--group'))).toEqual(["'a b'", '--group --all-groups']);
});
