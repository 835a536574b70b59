/** `tidelog quorum`: what Kafka's kafka-metadata-quorum does. */
import type { Kafka, QuorumInfo, RaftVoter } from '@tidelog/client';
import { zeroUuid } from '@tidelog/core';
import type { Command } from 'commander';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

interface VoterFlags extends CommonFlags {
  readonly controllerId: string;
  readonly controllerDirectoryId: string;
}

interface AddFlags extends VoterFlags {
  readonly endpoint: string;
}

export function addQuorum(program: Command): void {
  const quorum = program.command('quorum').description('show and change the metadata quorum');
  withCommonOptions(
    quorum.command('describe').description('show leader, voters, observers and how far each is'),
  ).action((flags: CommonFlags) => withClient(flags, (kafka) => describe(kafka, flags)));
  withVoter(quorum.command('add-controller').description('make a controller a voter'))
    .requiredOption('--endpoint <name://host:port>', 'its controller listener')
    .action((flags: AddFlags) => withClient(flags, (kafka) => add(kafka, flags)));
  withVoter(quorum.command('remove-controller').description('take a voter out of the quorum')).action(
    (flags: VoterFlags) => withClient(flags, (kafka) => remove(kafka, flags)),
  );
}

function withVoter(command: Command): Command {
  return withCommonOptions(command)
    .requiredOption('--controller-id <id>', 'its node.id', wholeNumber)
    .requiredOption('--controller-directory-id <uuid>', 'its directory.id, as "tidelog storage info" shows it');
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
  if (match === null) throw new Error('--endpoint takes NAME://host:port');
  const [, name = '', host = '', port = ''] = match;
  await kafka.admin.addRaftVoter({ ...voterOf(flags), listeners: [{ name, host, port: Number(port) }] });
  printDone(`Controller ${flags.controllerId} is a voter.`, flags);
}

async function remove(kafka: Kafka, flags: VoterFlags): Promise<void> {
  await kafka.admin.removeRaftVoter(voterOf(flags));
  printDone(`Controller ${flags.controllerId} is no voter any more.`, flags);
}

function voterOf({ controllerId, controllerDirectoryId: directoryId }: VoterFlags): RaftVoter {
  return { nodeId: Number(controllerId), directoryId };
}
