import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** Runs a command in its own mount namespace, in which /mnt is a read-only volume. */
function runWithReadOnlyVolume(...command: string[]) {
  const script = 'mount -t tmpfs -o ro volume /mnt && exec "$@"';
  return spawnSync('unshare', ['--map-root-user', '--mount', 'sh', '-c', script, 'sh', ...command], {
    cwd: import.meta.dirname,
    encoding: 'utf8',
  });
}

const canMount = runWithReadOnlyVolume('test', '-f', import.meta.filename).status === 0;

test.runIf(canMount)('creating a directory on a read-only volume fails with EACCES', () => {
  const program = "import { NodeDisk } from './node-disk.ts'; new NodeDisk().makeDirectory('/mnt/kafka/data')";
  const { stderr } = runWithReadOnlyVolume(process.execPath, '--conditions=source', '--eval', program);
  expect(stderr).toContain('EACCES: /mnt/kafka/data');
});
