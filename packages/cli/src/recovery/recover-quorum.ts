/** Runs `tidelog cluster quorum recover` and explains its effects and the next steps. */
import { parseVoters, splitList } from '@tidelog/config';
import { addressText, counted, createNodeWorld, partitionName, type TopicPartition } from '@tidelog/base';
import { planQuorumRecovery, recoverQuorum, type KeptVoter, type QuorumRecoveryPlan } from '@tidelog/server';
import { wholeNumber } from '../support/common-options.ts';
import { readConfig } from '../node/node-config.ts';
import { printJson } from '../support/output.ts';

export interface RecoverFlags {
  readonly config?: string;
  readonly dryRun?: boolean;
  readonly voters?: string;
  readonly lostBrokers?: string;
  readonly restored?: boolean;
  readonly json?: boolean;
}

export async function recover(flags: RecoverFlags): Promise<void> {
  const config = readConfig(flags.config);
  const { dryRun = false, restored: isRestored = false } = flags;
  const keptVoters = splitList(flags.voters ?? '').map(parseKeptVoter);
  const lostBrokers = splitList(flags.lostBrokers ?? '').map((id) => Number(wholeNumber(id)));
  const options = { world: createNodeWorld(), config, keptVoters, lostBrokers, isRestored };
  const plan = dryRun ? planQuorumRecovery(options) : await recoverQuorum(options);
  const { log, topicCount, lostVoters, voters, outOfSync, lost } = plan;
  const { nodeId } = config;
  const { lastEpoch, endOffset } = log;
  if (flags.json === true) {
    const partitions = { outOfSyncPartitions: outOfSync, lostPartitions: lost };
    return printJson({
      nodeId,
      dryRun,
      lastEpoch,
      endOffset,
      topicCount,
      lostVoters,
      lostBrokers,
      voters: voters ?? null,
      ...partitions,
    });
  }
  console.log(
    `Metadata log of node ${nodeId}: epoch ${lastEpoch}, end offset ${endOffset}, ${counted(topicCount, 'topic')}`,
  );
  console.log(`Voters: ${votersText(plan)}`);
  if (lostVoters.length > 0) console.log(`Lost voters, whose replicas leave every ISR: ${lostVoters.join(', ')}`);
  if (lostBrokers.length > 0) console.log(`Lost brokers, whose replicas leave every ISR: ${lostBrokers.join(', ')}`);
  printPartitions('Partitions that may lack acknowledged records, because no surviving replica is in sync', outOfSync);
  printPartitions('Partitions without a surviving replica', lost);
  console.log('');
  console.log(
    dryRun
      ? 'Dry run: nothing was changed. Recover on the node with the highest epoch, or for equal epochs the highest ' +
          'end offset.'
      : `Recovered. Do not run this command on another node. ${nextSteps(plan)} ` +
          'See docs/operate/disaster-recovery.md.',
  );
}

function parseKeptVoter(text: string): KeptVoter {
  if (/^\d+$/.test(text)) return { nodeId: Number(text) };
  const [{ nodeId, host, port } = { nodeId: -1, host: '', port: 0 }] = parseVoters(text, '--voters');
  return { nodeId, address: { host, port } };
}

function votersText({ voters }: QuorumRecoveryPlan): string {
  if (voters === undefined) return 'as listed in controller.quorum.voters (static quorum)';
  return voters.map(({ id, endpoints: [first] }) => `${id}@${first && addressText(first)}`).join(', ');
}

function printPartitions(title: string, partitions: readonly TopicPartition[]): void {
  if (partitions.length === 0) return;
  console.log(`${title}: ${partitions.map(partitionName).join(', ')}`);
}

function nextSteps({ voters, lostVoters }: QuorumRecoveryPlan): string {
  if (lostVoters.length === 0) {
    return 'Start this node and just enough other voters to form a majority. Start the rest once there is a leader.';
  }
  return voters === undefined
    ? 'Start this node, then start the lost voters with empty disks. The quorum needs a majority of them.'
    : 'Start the voters. Then start the lost controllers with empty disks and add them with "tidelog cluster quorum ' +
        'add-controller".';
}
