/** `tidelog topics accept-loss`: lets a partition continue without the records that its last copy has lost. */
import { acceptLoss } from '@tidelog/operations';
import type { Command } from 'commander';
import { topicSpec } from '../../groups/topic-specs.ts';
import { withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printJson } from '../../support/output.ts';

interface AcceptLossFlags extends CommonFlags {
  readonly dryRun?: boolean;
  readonly force?: boolean;
}

const examples = `
The brokers read the whole partition, on disk and in the bucket. Replaced segments move to a stray directory.

Examples:
  tidelog topics accept-loss orders:3 --dry-run       print the offsets that partition 3 would lose
  tidelog topics accept-loss orders:3                 continue without them
  tidelog topics accept-loss __consumer_offsets:17    repair a partition of an internal topic`;

const repairs = {
  salvage: 'keeps the batches that are intact or backed up, and moves corrupt segments to a stray directory',
  skip: 'skips the missing or corrupt objects',
};

export function addAcceptLoss(topics: Command): void {
  const command = topics
    .command('accept-loss')
    .description('continue without the records that the last copy of a partition has lost')
    .argument('<topic:partition>', 'one partition, such as orders:3');
  withCommonOptions(command)
    .option('--dry-run', 'print the lost offsets and change nothing')
    .option('--force', 'continue although another replica is down or has some of the records')
    .addHelpText('after', examples)
    .action(run);
}

async function run(text: string, flags: AcceptLossFlags): Promise<void> {
  const { topic, partitions: [partition, ...more] = [] } = topicSpec(text);
  if (partition === undefined || more.length > 0)
    throw new Error(`invalid partition "${text}": expected <topic>:<partition>, for example orders:3`);
  const { dryRun: isDryRun = false, force: isForced } = flags;
  const loss = await withClient(flags, ({ cluster }) =>
    acceptLoss(cluster, { topic, partition }, { isDryRun, isForced }),
  );
  if (flags.json === true) return printJson({ topic, partition, isDryRun, ...loss });
  const offsets = loss.losses.map(({ from, to }) => `${from} to ${to - 1}`).join(', ');
  console.log(`Lost offsets of ${topic}-${partition}: ${offsets || 'none'}`);
  for (const { producerId, firstOffset } of loss.abortedTransactions)
    console.log(`Aborted transaction: producer ${producerId}, from offset ${firstOffset}`);
  console.log(`Repair: broker ${loss.brokerId} ${repairs[loss.repair]}.`);
  console.log(isDryRun ? 'Nothing was changed. Omit --dry-run to accept the loss.' : 'The loss is accepted.');
}
