/** `tidelog brokers can-stop` and `can-remove`: checks for scripts that restart or remove nodes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaError, type Kafka } from '@tidelog/client';
import {
  checkRackStop,
  checkRemoval,
  checkStop,
  findConnectedBroker,
  nodesInRack,
  readRedundancy,
  type SafetyCheck,
} from '@tidelog/operations';
import type { Command } from 'commander';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { StatusLine } from '../support/status-line.ts';
import { milliseconds } from '../support/units.ts';

interface StopFlags extends CommonFlags {
  readonly rack?: string;
  readonly wait: string;
}

const pollIntervalMs = 1000;
const maxListed = 10;

const helpWith = (example: string): string => `
Exits with status 1 if the operation is unsafe. Needs permission to describe all topics and their configuration.

Example:
  ${example}`;

const addNodeId = (id: string, ids: readonly number[] = []): number[] => [...ids, Number(wholeNumber(id))];
const nodesText = (ids: readonly number[]): string => `${ids.length === 1 ? 'node' : 'nodes'} ${ids.join(', ')}`;

export function addSafetyChecks(brokers: Command): void {
  withCommonOptions(brokers.command('can-stop'))
    .description('check that the partitions and the quorum stay available while nodes are stopped')
    .argument('[id...]', 'IDs of the nodes that stop together', addNodeId)
    .option('--rack <name>', 'also stop all nodes with this broker.rack')
    .option('--wait <duration>', 'repeat the check until it passes, for at most this long', milliseconds, '0')
    .addHelpText('after', helpWith('tidelog brokers can-stop 3 --wait 10m && systemctl restart tidelog'))
    .action((ids: number[], flags: StopFlags, command: Command) => {
      if (ids.length === 0 && flags.rack === undefined) command.error('error: specify node IDs or --rack');
      return withClient(flags, (kafka) => canStop(kafka, ids, flags));
    });
  withCommonOptions(brokers.command('can-remove'))
    .description('check that nodes hold no replicas and are not voters')
    .argument('<id...>', 'node IDs', addNodeId)
    .addHelpText('after', helpWith('tidelog brokers can-remove 3 4'))
    .action(async (ids: number[], flags: CommonFlags) => {
      const check = checkRemoval(await withClient(flags, readRedundancy), ids);
      print(`remove ${nodesText(ids)}`, check, flags);
    });
}

async function canStop(kafka: Kafka, ids: readonly number[], flags: StopFlags): Promise<void> {
  const { rack } = flags;
  const deadline = performance.now() + Number(flags.wait);
  const status = new StatusLine();
  const attempt = async (): Promise<SafetyCheck> => {
    try {
      const redundancy = await readRedundancy(kafka);
      if (rack === undefined) return checkStop(redundancy, ids);
      return checkRackStop(redundancy, [...ids, ...nodesInRack(redundancy, rack)]);
    } catch (error) {
      if (!(error instanceof KafkaError) || performance.now() >= deadline) throw error;
      // Requests to a degraded cluster can fail. Keep waiting for as long as there is a quorum to protect.
      await findConnectedBroker(kafka.cluster);
      return { obstacles: [`the cluster's state is unknown: ${error.message}`], warnings: [] };
    }
  };
  let check = await attempt();
  while (check.obstacles.length > 0 && performance.now() < deadline) {
    status.show(`Waiting, because ${check.obstacles[0]}`);
    await sleep(pollIntervalMs);
    check = await attempt();
  }
  status.clear();
  const subjects = [rack === undefined ? [] : `rack ${rack}`, ids.length === 0 ? [] : nodesText(ids)].flat();
  print(`stop ${subjects.join(' and ')}`, check, flags);
}

function print(operation: string, { obstacles, warnings }: SafetyCheck, flags: CommonFlags): void {
  const isSafe = obstacles.length === 0;
  if (!isSafe) process.exitCode = 1;
  if (flags.json === true) return printJson({ isSafe, obstacles, warnings });
  const lines = isSafe ? warnings : obstacles;
  if (isSafe) console.log(`You can ${operation}${lines.length === 0 ? '.' : ', but:'}`);
  else console.log(`Do not ${operation}:`);
  for (const line of lines.slice(0, maxListed)) console.log(`  ${line}`);
  if (lines.length > maxListed) console.log(`  and ${lines.length - maxListed} more`);
}
