/** `tidelog disks`: lists the log directories of the brokers, moves replicas between them, and empties one. */
import { partitionName, type Kafka } from '@tidelog/client';
import { bytesText } from '@tidelog/base';
import type { Command } from 'commander';
import { planEvacuation, type PlannedMove } from '../../disks/core/evacuation-plan.ts';
import { cordonDirectory, directoriesOf, directoryAt, moveReplicas } from '../../disks/move-replicas.ts';
import { cordonedKey, requireCordoning } from '../../drain/cordon.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printJson, printTable } from '../../support/output.ts';
import { byteCount } from '../../support/units.ts';
import { addLogDirs } from './log-dirs.ts';

interface DiskFlags extends CommonFlags {
  readonly broker: string;
  readonly throttle?: string;
  readonly dryRun?: boolean;
}

const examples = `
Examples:
  tidelog disks move orders-0 payments --broker 1 --to /data/disk2
  tidelog disks empty /data/disk1 --broker 1 --throttle 50MB

"tidelog disks list" lists the directories. Moves continue if the command is interrupted.`;

export function addDisks(program: Command): void {
  const disks = program
    .command('disks')
    .description('show disk usage, and move replicas between log directories')
    .addHelpText('after', examples);
  addLogDirs(disks);
  withMoveOptions(disks.command('move <topic-or-partition...>').description('move replicas to a log directory'))
    .requiredOption('--to <path>', 'the destination, one of log.dirs; the current directory cancels a move')
    .action((names: string[], flags: DiskFlags & { to: string }) =>
      withClient(flags, (kafka) => move(kafka, names, flags)),
    );
  withMoveOptions(disks.command('empty <path>').description('cordon a log directory and move all its replicas')).action(
    (path: string, flags: DiskFlags) => withClient(flags, (kafka) => empty(kafka, path, flags)),
  );
}

function withMoveOptions(command: Command): Command {
  return withCommonOptions(command)
    .requiredOption('--broker <id>', 'node ID of the broker', wholeNumber)
    .option('--throttle <bytes>', 'limit the copying to this many bytes per second, such as 50MB', byteCount)
    .option('--dry-run', 'print the planned moves without executing them');
}

async function move(kafka: Kafka, names: readonly string[], flags: DiskFlags & { readonly to: string }): Promise<void> {
  const directories = await directoriesOf(kafka.admin, Number(flags.broker));
  const { path } = directoryAt(directories, flags.to);
  const replicas = directories.flatMap((one) => one.replicas).filter(({ isFuture }) => !isFuture);
  const chosen = names.flatMap((name) => {
    const ofTopic = replicas.filter(({ topic }) => topic === name);
    const found = ofTopic.length > 0 ? ofTopic : replicas.filter((replica) => partitionName(replica) === name);
    if (found.length === 0) throw new Error(`broker ${flags.broker} has no replica of ${name}`);
    return found;
  });
  await execute(
    kafka,
    [...new Set(chosen)].map(({ topic, partition, bytes }) => ({ topic, partition, bytes, path })),
    flags,
  );
}

async function empty(kafka: Kafka, path: string, flags: DiskFlags): Promise<void> {
  await requireCordoning(kafka);
  const { admin } = kafka;
  const brokerId = Number(flags.broker);
  const plan = async (): Promise<PlannedMove[]> => {
    const directories = await directoriesOf(admin, brokerId);
    return planEvacuation(directoryAt(directories, path), directories);
  };
  // Plan before cordoning, so that an impossible request changes nothing.
  const moves = await plan();
  if (flags.dryRun === true) return void (await execute({ admin }, moves, flags));
  await cordonDirectory(admin, brokerId, path);
  await cancelMovesTo({ admin }, brokerId, path);
  if (!(await execute({ admin }, await plan(), flags)) || flags.json === true) return;
  console.log(`${path} has no replicas left and is cordoned. Remove it from ${cordonedKey} to use it again.`);
}

/** Cancels the moves into a directory, which would otherwise fill it again. */
async function cancelMovesTo({ admin }: Pick<Kafka, 'admin'>, brokerId: number, destination: string): Promise<void> {
  const directories = await directoriesOf(admin, brokerId);
  const incoming = new Set(
    directoryAt(directories, destination)
      .replicas.filter(({ isFuture }) => isFuture)
      .map(partitionName),
  );
  const staying = directories.flatMap(({ path, replicas }) =>
    replicas
      .filter((one) => !one.isFuture && incoming.has(partitionName(one)))
      .map((one) => ({ ...one, brokerId, path })),
  );
  await admin.alterReplicaLogDirs(staying);
}

/** Returns true if all replicas have moved. */
async function execute(
  { admin }: Pick<Kafka, 'admin'>,
  moves: readonly PlannedMove[],
  flags: DiskFlags,
): Promise<boolean> {
  const throttle = flags.throttle === undefined ? undefined : Number(flags.throttle);
  let lastLine = '';
  const onProgress = (line: string): void => {
    if (line !== lastLine) console.error(line);
    lastLine = line;
  };
  const failed =
    flags.dryRun === true
      ? []
      : await moveReplicas(admin, moves, { brokerId: Number(flags.broker), throttle, onProgress });
  const stateOf = (one: PlannedMove): string => {
    if (flags.dryRun === true) return 'planned';
    return failed.includes(one) ? 'failed' : 'moved';
  };
  const rows = moves.map((one) => ({
    ...one,
    state: stateOf(one),
  }));
  if (flags.json === true) printJson(rows);
  else if (rows.length > 0) {
    printTable(rows, [
      { title: 'PARTITION', value: partitionName },
      { title: 'SIZE', value: ({ bytes }) => bytesText(bytes), right: true },
      { title: 'DESTINATION', value: ({ path }) => path },
      { title: 'STATE', value: ({ state }) => state },
    ]);
  }
  if (failed.length === 0) return true;
  console.error(`Some moves failed or were canceled. The log of broker ${flags.broker} has the reasons.`);
  process.exitCode = 1;
  return false;
}
