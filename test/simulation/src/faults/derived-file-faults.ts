/**
 * Faults that delete, truncate, corrupt or roll back a stopped broker's indexes, producer snapshots and checkpoints.
 * The broker must be able to rebuild these derived files, so the faults do not count as data loss.
 */
import type { Millis } from '@tidelog/base';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Volume } from '../world/sim-disk.ts';
import { duration, healthyNode, pick, restartLater, type Fault, type FaultContext } from './fault.ts';

const derivedFile = /(index|\.summary|\.snapshot|leader-epoch-checkpoint|offset-checkpoint)$/;
/** Each injection affects the derived files that match one of these patterns. */
const selections = [/./, /index$/, /\.txnindex$/, /\.timeindex$/, /\.snapshot$/, /\.summary$/, /-checkpoint$/];
const graceMs: Millis = 20_000;

interface DerivedFile {
  readonly volume: Volume;
  readonly path: string;
  readonly content: Buffer;
}

/** Returns the new content of a file, or undefined to delete it. `older` is a copy from before the shutdown. */
type Change = (context: FaultContext, content: Buffer, older: Buffer | undefined) => Buffer | undefined;

function derivedFileFault(name: string, change: Change): Fault {
  return {
    name,
    inject(context) {
      const { cluster, random, budget, later, note } = context;
      const node = healthyNode(context);
      if (node === undefined || !hasWorkingDisks(context, node)) return false;
      const older = new Map(derivedFilesOf(node).map(({ path, content }) => [path, content]));
      const onDown = (): void => {
        if (hasWorkingDisks(context, node)) changeFiles(context, node, { change, older });
        restartLater(context, node, 2000);
      };
      later(duration(random, 10_000), () => {
        if (!cluster.upNodes.includes(node) || node.isPaused || !budget.mayDie(node)) return;
        note(`node ${node.id} stops for the fault "${name}"`);
        node.supervised = false;
        // Sometimes use a grace period of 0, which kills the process instead of stopping it cleanly.
        node.stop(random.next() < 0.75 ? graceMs : 0, onDown);
      });
      return true;
    },
  };
}

/**
 * Returns true if the node has no disk fault or corruption. This is required because a broker cannot rebuild the
 * derived files of a corrupt segment.
 */
function hasWorkingDisks({ cluster }: FaultContext, node: SimNode): boolean {
  const hasFault = node.activeDiskFaults > 0 || node.hasFullVolume || node.hasFailedVolume;
  return !hasFault && cluster.corruption?.node !== node;
}

function changeFiles(
  context: FaultContext,
  node: SimNode,
  { change, older }: { readonly change: Change; readonly older: ReadonlyMap<string, Buffer> },
): void {
  const { cluster, random, budget } = context;
  const selection = pick(random, selections) ?? /./;
  const share = random.next() < 0.5 ? 1 : random.next();
  for (const { volume, path, content } of derivedFilesOf(node)) {
    if (!selection.test(path) || random.next() >= share) continue;
    // Roll back an offset checkpoint only after a clean shutdown. After an unclean one, the broker could not tell that
    // the checkpoint is stale.
    const mayBeStale = node.stoppedCleanly || !path.endsWith('offset-checkpoint');
    const changed = change(context, content, mayBeStale ? older.get(path) : undefined);
    if (changed?.equals(content) === true) continue;
    // Without its recovery points, a broker cannot prove that its logs are complete.
    if (path.endsWith('recovery-point-offset-checkpoint')) budget.onUnclean(node);
    cluster.deletedRecords.onDestroyed(node.id, volume, path);
    cluster.trace(`${path} on node ${node.id} is ${changed === undefined ? 'deleted' : 'changed'}`);
    volume.withoutFaults(() => (changed ? volume.disk.replaceFile(path, changed) : volume.disk.remove(path)));
  }
}

function derivedFilesOf({ volumes }: SimNode): DerivedFile[] {
  return volumes.flatMap((volume) => {
    const { disk, mountPoint } = volume;
    const filesIn = (path: string): string[] =>
      disk.stat(path)?.isDirectory === true ? disk.list(path).flatMap((name) => filesIn(`${path}/${name}`)) : [path];
    const paths = filesIn(mountPoint).filter((path) => derivedFile.test(path));
    return paths.map((path) => ({ volume, path, content: volume.withoutFaults(() => disk.readFile(path)) }));
  });
}

function flipBit({ random }: FaultContext, content: Buffer): Buffer {
  if (content.length === 0) return content;
  const flipped = Buffer.from(content);
  const position = random.below(content.length);
  flipped.writeUInt8(content.readUInt8(position) ^ (1 << random.below(8)), position);
  return flipped;
}

export const derivedFileFaults: readonly Fault[] = [
  derivedFileFault('deleted derived files', () => undefined),
  derivedFileFault('truncated derived files', ({ random }, content) => {
    return content.subarray(0, random.next() < 0.3 ? 0 : Math.floor(content.length * random.next()));
  }),
  derivedFileFault('corrupt derived files', flipBit),
  derivedFileFault('stale derived files', (_, content, older) => older ?? content),
];
