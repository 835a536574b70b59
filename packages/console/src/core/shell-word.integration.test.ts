import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellWord } from './shell-word.ts';

test.each(['orders', 'my group', '$(touch x)', "it's; ls", '', '-`x`\\'])(
  'shellWord quotes %j as a single shell argument',
  (text) => {
    expect(execFileSync('sh', ['-c', `printf %s ${shellWord(text)}`], { encoding: 'utf8' })).toBe(text);
  },
);
