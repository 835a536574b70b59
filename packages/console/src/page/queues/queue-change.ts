import { shellWord } from '@tidelog/base/shell-word';
import type { Change } from '../components/action-dialog.tsx';
import { pathOf } from '../data/api-client.ts';

/** `words` are the subcommand and the arguments of the equivalent `tidelog queues` command, without the queue. */
export function changeOf(
  queue: string,
  action: string,
  request: Pick<Change, 'body' | 'expected'>,
  [subcommand, ...words]: string[],
): Change {
  const command = `tidelog queues ${subcommand} ${shellWord(queue)} ${words.join(' ')}`.trim();
  return { path: pathOf('queues', queue, action), method: 'POST', ...request, command };
}
