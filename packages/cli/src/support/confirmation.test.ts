import { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { confirmDeletion } from './confirmation.ts';

test.each([
  { redirected: [], events: ['prompt on stderr', 'declined'] },
  { redirected: ['stdout'], events: ['prompt on stderr', 'declined'] },
  { redirected: ['stderr'], events: ['prompt on stdout', 'declined'] },
  { redirected: ['stdout', 'stderr'], events: [] },
  { redirected: ['stdin'], events: [] },
])('a deletion prompts only where the user can respond (redirected: $redirected)', async (expected) => {
  const events: string[] = [];
  const isTerminal = (name: string): boolean => !expected.redirected.some((one) => one === name);
  const output = (name: string) => ({ isTTY: isTerminal(name), write: () => events.push(`prompt on ${name}`) });
  const input = Object.assign(Readable.from(['n\n']), { isTTY: isTerminal('stdin') });
  using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  using _out = vi.spyOn(process, 'stdout', 'get').mockReturnValue(output('stdout') as never);
  using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue(output('stderr') as never);
  await confirmDeletion('topic orders', {}).catch(() => events.push('declined'));
  expect(events).toEqual(expected.events);
});
