/** `tidelog restore`: rebuilds a cluster from its backup in remote storage. */
import type { Command } from 'commander';
import type { RestoreFlags } from '../recovery/restore.ts';
import { withCheckpointOptions } from '../support/checkpoint-options.ts';
import { collect, wholeNumber } from '../support/common-options.ts';

const help = `
Stop all nodes and move their log directories aside. Run this command with the configuration of the controller that has
the lowest node ID, then start all nodes as usual. On the other nodes of a static quorum, the command does nothing.
If it is interrupted, run it again.

The restored cluster only reads the bucket, and is not backed up, until you run "tidelog remote promote".
See docs/operate/backup.md.

Examples:
  tidelog restore -c server.properties
  tidelog restore -c server.properties --brokers 1,2,3,4,5
  tidelog restore -c server.properties --at 2026-03-01T14:05:00Z
  tidelog restore -c drill.properties --force
  docker compose run --rm broker-1 tidelog restore -c /etc/kafka/kafka.properties`;

export function addRestore(program: Command): void {
  withCheckpointOptions(program.command('restore'))
    .description('rebuild a cluster from its backup in remote.storage.url')
    .option('-c, --config <file>', "the node's server.properties file; KAFKA_* variables take precedence")
    .option('--override <key=value>', 'set a configuration key (repeatable)', collect, [])
    .option('--brokers <id,...>', "node IDs of the new cluster's brokers (default: the voters)")
    .option('--cluster-id <id>', "ID of the new cluster (default: $CLUSTER_ID, then the backup's)")
    .option('--promote', 'take over the bucket at once, as "tidelog remote promote" does')
    .option('--from-generation <n>', 'do nothing if this generation has already been restored', wholeNumber)
    .option('--skip-corrupt', 'restore what is intact if objects are missing or corrupt')
    .option('--force', 'restore even if the backed-up cluster is still running, as in a drill')
    .option('--json', 'print the output as JSON')
    .addHelpText('after', help)
    // Loaded on demand, because the help does not need the server.
    .action(async (flags: RestoreFlags) => await (await import('../recovery/restore.ts')).restore(flags));
}
