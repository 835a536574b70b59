/** `tidelog storage`: generates IDs, and formats and inspects log directories, like kafka-storage. */
import { parseVoters } from '@tidelog/config';
import { createNodeWorld, randomUuid } from '@tidelog/base';
import { parseBootstrapUser, removeBootstrapUsers, writeBootstrapUsers } from '@tidelog/security';
import { formatNode, readIdentity, supportedFeatures, type InitialVoters, type NodeConfig } from '@tidelog/server';
import type { Command } from 'commander';
import { addStrayCommands } from '../recovery/strays.ts';
import { collect } from '../support/common-options.ts';
import { wantedLevels, type FeatureLevel } from '../support/feature-levels.ts';
import { readConfig } from '../node/node-config.ts';
import { printJson } from '../support/output.ts';

interface FormatFlags {
  readonly config: string;
  readonly clusterId: string;
  readonly ignoreFormatted?: boolean;
  readonly standalone?: boolean;
  /** The value of --initial-controllers, or false if --no-initial-controllers is given. */
  readonly initialControllers?: string | false;
  readonly feature: string[];
  readonly releaseVersion?: string;
  readonly addScram: readonly string[];
}

export function addStorage(program: Command): void {
  const storage = program.command('storage').description('format and inspect log directories');
  storage
    .command('random-uuid')
    .description('generate a cluster ID or directory ID')
    .action(() => console.log(randomUuid(createNodeWorld().random)));
  storage
    .command('format')
    .description("format a node's log directories and set the initial voters of a dynamic quorum")
    .requiredOption('-c, --config <file>', "the node's server.properties file")
    .requiredOption('-t, --cluster-id <id>', 'cluster ID, from "tidelog storage random-uuid"')
    .option('-g, --ignore-formatted', 'skip directories that are already formatted')
    .option('-s, --standalone', 'create a dynamic quorum with this controller as its only voter')
    .option('-I, --initial-controllers <list>', 'create a dynamic quorum with voters id@host:port:directoryId[,...]')
    .option('-N, --no-initial-controllers', 'format a controller that will join an existing dynamic quorum')
    .option(
      '-f, --feature <name=level>',
      'fail unless the new cluster starts with this feature level (repeatable)',
      collect,
      [],
    )
    .option(
      '-r, --release-version <release>',
      'fail unless the new cluster starts with the feature levels of this Kafka release',
    )
    .option(
      '-S, --add-scram <user>',
      'initial SCRAM user: SCRAM-SHA-512=[name=alice,password=...] (repeatable)',
      collect,
      [],
    )
    .addHelpText('after', '\nExample:\n  tidelog storage format -t $(tidelog storage random-uuid) -c server.properties')
    .action(format);
  storage
    .command('info')
    .description('show the cluster ID, node ID and directory ID of each log directory')
    .requiredOption('-c, --config <file>', "the node's server.properties file")
    .option('--json', 'print the output as JSON')
    .action(info);
  addStrayCommands(storage);
}

async function format(flags: FormatFlags): Promise<void> {
  if (flags.clusterId.trim() === '')
    throw new Error('--cluster-id is empty; generate one with "tidelog storage random-uuid"');
  const world = createNodeWorld();
  const config = readConfig(flags.config);
  const { nodeId, logDirs, metadataLogDir } = config;
  const initialVoters = initialVotersOf(flags, config);
  const users = await Promise.all(flags.addScram.map((text) => parseBootstrapUser(text, () => world.random.bytes(20))));
  checkInitialLevels(wantedLevels(flags), { 'kraft.version': config.quorum.kind === 'static' ? 0 : 1 });
  const directories = [...new Set([...logDirs, metadataLogDir])];
  const isFormatted = (path: string): boolean => readIdentity(world.disk, path) !== undefined;
  const formatted = directories.filter(isFormatted);
  if (formatted.length > 0 && flags.ignoreFormatted !== true) {
    throw new Error(`already formatted: ${formatted.join(', ')}. Use --ignore-formatted to skip formatted directories`);
  }
  if (formatted.length === 0) writeBootstrapUsers(world.disk, metadataLogDir, users);
  const { identities, failed } = await formatNode({ world, config, clusterId: flags.clusterId, initialVoters }).finally(
    () => {
      // If no directory could be formatted, remove the bootstrap users again. They are written before formatting, so
      // that a node is never formatted without them.
      if (users.length > 0 && !directories.some(isFormatted)) removeBootstrapUsers(world.disk, metadataLogDir);
    },
  );
  for (const { path, error } of failed) throw new Error(`cannot format ${path}: ${error.code}`, { cause: error });
  for (const { path, directoryId } of identities) {
    console.log(`${path}: cluster ${flags.clusterId}, node ${nodeId}, directory ${directoryId}`);
  }
}

/**
 * Throws if a requested feature level differs from the level that a new cluster starts with. The initial levels cannot
 * be changed when formatting.
 */
function checkInitialLevels(wanted: readonly FeatureLevel[], own: Readonly<Record<string, number>>): void {
  for (const { feature, level } of wanted) {
    const supported = supportedFeatures.find(({ name }) => name === feature);
    if (supported === undefined) throw new Error(`unknown feature ${feature}`);
    const first = own[feature] ?? supported.maxSupportedVersion;
    if (level === first) continue;
    throw new Error(
      `a new cluster always starts with ${feature} ${first}, not ${level}: change the level with ` +
        '"tidelog cluster features" once the cluster is running',
    );
  }
}

function initialVotersOf({ standalone, initialControllers }: FormatFlags, config: NodeConfig): InitialVoters {
  const given = [standalone === true, initialControllers !== undefined].filter(Boolean).length;
  if (given > 1)
    throw new Error('specify only one of --standalone, --initial-controllers and --no-initial-controllers');
  if (given === 0 && config.isController && config.quorum.kind === 'bootstrap') {
    throw new Error(
      'controller.quorum.voters is not set, so the quorum is dynamic: specify --standalone or ' +
        '--initial-controllers to create it, or --no-initial-controllers to join an existing one',
    );
  }
  if (standalone === true) return { kind: 'standalone' };
  if (initialControllers === undefined || initialControllers === false) return { kind: 'none' };
  return { kind: 'initialControllers', voters: parseVoters(initialControllers, '--initial-controllers') };
}

function info(flags: { config: string; json?: boolean }): void {
  const { disk } = createNodeWorld();
  const { logDirs, metadataLogDir } = readConfig(flags.config);
  const found = [...new Set([...logDirs, metadataLogDir])].map((path) => ({
    path,
    ...(readIdentity(disk, path) ?? { clusterId: null, nodeId: null, directoryId: null }),
  }));
  if (flags.json === true) return printJson(found);
  for (const { path, clusterId, nodeId, directoryId } of found) {
    console.log(
      clusterId === null
        ? `${path}: not formatted`
        : `${path}: cluster ${clusterId}, node ${nodeId}, directory ${directoryId}`,
    );
  }
}
