/** Reloads `sasl.users.file` when it changes. A file that is empty, unreadable or invalid changes nothing. */
import { errorMessage, PeriodicTask, type Logger, type Millis, type World } from '@tidelog/base';
import { maxTextFileBytes } from '@tidelog/base/text-file';
import { parseUsersFile } from './configured-users.ts';

const intervalMs: Millis = 1500;

/** Calls `apply` with the passwords by user name, first for the file as it is, and then after each change. */
export function watchUsersFile(
  { world, logger }: { readonly world: World; readonly logger: Logger },
  path: string,
  apply: (users: ReadonlyMap<string, string>) => Promise<void>,
): PeriodicTask {
  let previous: Buffer | undefined;
  let applied: Buffer | undefined;
  let lastProblem: string | undefined;
  const run = async (): Promise<void> => {
    const bytes = await world.disk.readFileAsync(path, maxTextFileBytes);
    // A file that is being written lacks users, so it must be the same in two checks.
    const isStable = previous?.equals(bytes) === true;
    previous = bytes;
    if (!isStable || applied?.equals(bytes) === true) return;
    applied = bytes;
    const users = parseUsersFile(bytes, path);
    if (users.size === 0) throw new Error(`${path} has no users`);
    await apply(users);
    lastProblem = undefined;
  };
  const onError = (error: unknown): void => {
    const problem = errorMessage(error);
    if (problem !== lastProblem) logger.error({}, `cannot reload sasl.users.file; keeping its users: ${problem}`);
    lastProblem = problem;
  };
  const task = new PeriodicTask(world, { intervalMs, run, onError });
  task.start(intervalMs);
  return task;
}
