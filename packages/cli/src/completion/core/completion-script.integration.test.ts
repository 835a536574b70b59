import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { completionScript, type CommandTree } from './completion-script.ts';

const leaf = (name: string, ...options: readonly string[]): CommandTree => {
  const all = options.map((option) => ({ name: option, description: "what it's for", hasValue: option !== '--json' }));
  return { name, description: `${name} things`, options: all, commands: [] };
};
const tree: CommandTree = {
  ...leaf('tidelog', '--version'),
  commands: [
    leaf('consume', '--from', '--json'),
    { ...leaf('perf'), commands: [leaf('consume', '--group', '--json'), leaf('produce', '--throughput')] },
  ],
};

/** Returns bash's completions for the last of the given words. */
function offered(...words: readonly string[]): string[] {
  const line = ['tidelog', ...words].map((word) => `'${word}'`).join(' ');
  const script = `${completionScript('bash', tree)}
COMP_WORDS=(${line}); COMP_CWORD=${words.length}; _tidelog; printf '%s\\n' "\${COMPREPLY[@]}"`;
  return spawnSync('bash', ['-c', script], { encoding: 'utf8' })
    .stdout.split('\n')
    .filter((word) => word !== '');
}

test('bash completes commands, subcommands and their options', () => {
  expect(offered('')).toEqual(['consume', 'perf', '--version']);
  expect(offered('perf', '')).toEqual(['consume', 'produce']);
  expect(offered('perf', 'consume', '--')).toEqual(['--group', '--json']);
  expect(offered('consume', 'orders', '--js')).toEqual(['--json']);
  // Option values are left to bash's default completion of file names.
  expect(offered('consume', '--from', '')).toEqual([]);
});

test.each(['zsh', 'fish'] as const)('the %s script contains every command and option with its description', (shell) => {
  const script = completionScript(shell, tree);
  for (const part of ['perf things', 'consume things', 'throughput', "what it'\\''s for", '"tidelog perf produce"']) {
    expect(script).toContain(part);
  }
});
