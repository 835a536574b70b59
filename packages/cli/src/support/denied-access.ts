/** Explains a data directory that the process may not write to, such as a container's volume that belongs to root. */
import { DiskError } from '@tidelog/base';

/** If a denied disk operation caused `error`, returns an error that names the user ID and the fix. */
export function explainDeniedAccess(error: unknown): Error | undefined {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (!(cause instanceof DiskError) || cause.code !== 'EACCES') continue;
    const uid = process.getuid?.();
    const user = uid === undefined ? 'the current user' : `user ID ${uid}`;
    const problem = `${cause.path} is not writable or not readable by ${user} (EACCES)`;
    const grant = uid === undefined ? 'grant that user access' : `run "chown -R ${uid}" on it or on its volume`;
    const isReadOnly = (cause.cause as NodeJS.ErrnoException | undefined)?.code === 'EROFS';
    const fix = isReadOnly
      ? 'It is mounted read-only. Under systemd, add the directory to ReadWritePaths='
      : `To fix a data directory, ${grant}, and check that it is not mounted read-only`;
    return new Error(`${problem}. ${fix}`, { cause: error });
  }
  return undefined;
}
