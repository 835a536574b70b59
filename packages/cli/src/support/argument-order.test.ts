import { expect, test } from 'vitest';
import { reorderCommonOptions } from './argument-order.ts';

test.each([
  ['--bootstrap-server a:1 topics list', 'topics list --bootstrap-server a:1'],
  ['topics --bootstrap-server=a:1 --json list --internal', 'topics list --bootstrap-server=a:1 --json --internal'],
  ['topics list --bootstrap-server a:1', 'topics list --bootstrap-server a:1'],
  ['topics create hello --json', 'topics create hello --json'],
  ['--json produce hello --key k -- -5', 'produce hello --json --key k -- -5'],
  [
    '--bootstrap-server a:1 topics delete t --bootstrap-server b:1',
    'topics delete t --bootstrap-server a:1 --bootstrap-server b:1',
  ],
  ['--help', '--help'],
  ['topics --help', 'topics --help'],
  ['--profile prod security --json acls list', 'security acls list --profile prod --json'],
  ['topics --bootstrap-server', 'topics --bootstrap-server'],
])('%s is reordered to %s', (typed, understood) => {
  expect(reorderCommonOptions(typed.split(' '))).toEqual(understood.split(' '));
});
