/** `tidelog cluster quorum`: describes the controller quorum and changes its voters, like kafka-metadata-quorum. */
import type { Kafka, QuorumInfo, RaftVoter } from '@tidelog/client';
import { zeroUuid } from '@tidelog/base';
import type { Command } from 'commander';
import type { RecoverFlags } from '../../recovery/recover-quorum.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';

interface VoterFlags extends CommonFlags {
  readonly controllerId: string;
  readonly controllerDirectoryId: string;
}

interface AddFlags extends VoterFlags {
  readonly endpoint: string;
}

const recoverHelp = `
Stop all nodes, compare them with --dry-run, and recover only the one with the most recent metadata.
Metadata changes that this node lacks are lost. See docs/operate/disaster-recovery.md for the procedures.

Examples:
  tidelog cluster quorum recover -c server.properties --dry-run
  tidelog cluster quorum recover -c server.properties
  tidelog cluster quorum recover -c server.properties --voters 1@new-one:9093,2@new-two:9093,3@new-three:9093`;

export function addQuorum(cluster: Command): void {
  const quorum = cluster
    .command('quorum')
    .description('describe or recover the controller quorum, and add or remove voters');
  withCommonOptions(quorum.command('describe').description('show the leader, voters, observers and their lag')).action(
    (flags: CommonFlags) => withClient(flags, (kafka) => describe(kafka, flags)),
  );
  withVoter(quorum.command('add-controller').description('add a controller to the voter set'))
    .requiredOption('--endpoint <name://host:port>', "address of the controller's listener")
    .action((flags: AddFlags) => withClient(flags, (kafka) => add(kafka, flags)));
  withVoter(quorum.command('remove-controller').description('remove a controller from the voter set')).action(
    (flags: VoterFlags) => withClient(flags, (kafka) => remove(kafka, flags)),
  );
  quorum
    .command('recover')
    .description("make a stopped controller's metadata authoritative after the quorum has lost its majority")
    .option('-c, --config <file>', "the node's server.properties file; KAFKA_* variables take precedence")
    .option('--dry-run', "show this node's log position and the effects, without changing anything")
    .option(
      '--voters <id[@host:port],...>',
      'voters that still have their disks, with any new addresses (default: this node)',
    )
    .option('--lost-brokers <id,...>', 'brokers that are not voters and have also lost their disks')
    .option('--restored', 'all nodes were restored from snapshots, and this node has the most recent one')
    .option('--json', 'print the output as JSON')
    .addHelpText('after', recoverHelp)
    // Loaded on demand, because the other subcommands do not need the server.
    .action(async (flags: RecoverFlags) => await (await import('../../recovery/recover-quorum.ts')).recover(flags));
}

function withVoter(command: Command): Command {
  return withCommonOptions(command)
    .requiredOption('--controller-id <id>', 'node ID of the controller', wholeNumber)
    .requiredOption('--controller-directory-id <uuid>', 'directory ID of the controller (see "tidelog storage info")');
}

async function describe(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const quorum = await kafka.admin.describeMetadataQuorum();
  if (flags.json === true) return printJson(quorum);
  const { leaderId, leaderEpoch, highWatermark } = quorum;
  console.log(`Leader ${leaderId}   epoch ${leaderEpoch}   high watermark ${highWatermark}`);
  printMembers(quorum);
}

function printMembers({ leaderId, voters, observers, highWatermark }: QuorumInfo): void {
  const members = [
    ...voters.map((member) => ({ ...member, role: member.nodeId === leaderId ? 'leader' : 'voter' })),
    ...observers.map((member) => ({ ...member, role: 'observer' })),
  ];
  printTable(members, [
    { title: 'NODE', value: ({ nodeId }) => nodeId, right: true },
    { title: 'ROLE', value: ({ role }) => role },
    { title: 'LOG END', value: ({ logEndOffset }) => logEndOffset, right: true },
    { title: 'LAG', value: ({ logEndOffset }) => Math.max(0, highWatermark - logEndOffset), right: true },
    { title: 'DIRECTORY', value: ({ directoryId: id }) => (id === zeroUuid ? '' : id) },
  ]);
}

async function add(kafka: Kafka, flags: AddFlags): Promise<void> {
  const match = /^([^:]+):\/\/(\[[^\]]*\]|[^:]+):(\d+)$/.exec(flags.endpoint);
  if (match === null) throw new Error(`invalid --endpoint "${flags.endpoint}": expected NAME://host:port`);
  const [, name = '', host = '', port = ''] = match;
  await kafka.admin.addRaftVoter({ ...voterOf(flags), listeners: [{ name, host, port: Number(port) }] });
  printDone(`Added controller ${flags.controllerId} to the voter set.`, flags);
}

async function remove(kafka: Kafka, flags: VoterFlags): Promise<void> {
  await kafka.admin.removeRaftVoter(voterOf(flags));
  printDone(`Removed controller ${flags.controllerId} from the voter set.`, flags);
}

function voterOf({ controllerId, controllerDirectoryId: directoryId }: VoterFlags): RaftVoter {
  return { nodeId: Number(controllerId), directoryId };
}
