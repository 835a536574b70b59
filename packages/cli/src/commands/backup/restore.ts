/** `tidelog backup restore` and `restore-topic`: rebuild a cluster or one topic from the backup. */
import type { Command } from 'commander';
import type { RestoreTopicFlags } from '../../recovery/backup-requests.ts';
import type { RestoreFlags } from '../../recovery/restore.ts';
import { withCheckpointOptions } from '../../support/checkpoint-options.ts';
import { collect, oneName, wholeNumber, withCommonOptions } from '../../support/common-options.ts';

const clusterHelp = `
Stop all nodes and move their log directories aside. Run this command with the configuration of the controller that has
the lowest node ID, then start all nodes as usual. On the other nodes of a static quorum, the command does nothing.
If it is interrupted, run it again.

The restored cluster only reads the bucket, and is not backed up, until you run "tidelog backup promote".
See docs/operate/backup.md.

Examples:
  tidelog backup restore -c server.properties
  tidelog backup restore -c server.properties --brokers 1,2,3,4,5
  tidelog backup restore -c server.properties --at 2026-03-01T14:05:00Z
  tidelog backup restore -c drill.properties --force
  docker compose run --rm broker-1 tidelog backup restore -c /etc/kafka/kafka.properties`;

export function addRestore(backup: Command): void {
  withCheckpointOptions(backup.command('restore'), 'changes')
    .description('rebuild a cluster from its backup in remote.storage.url')
    .option('-c, --config <file>', "the node's server.properties file; KAFKA_* variables take precedence")
    .option('--override <key=value>', 'set a configuration key (repeatable)', collect, [])
    .option('--brokers <id,...>', "node IDs of the new cluster's brokers (default: the voters)")
    .option('--cluster-id <id>', "ID of the new cluster (default: $CLUSTER_ID, then the backup's)")
    .option('--promote', 'take over the bucket at once, as "tidelog backup promote" does')
    .option('--from-generation <n>', 'do nothing if this generation has already been restored', wholeNumber)
    .option('--skip-corrupt', 'restore what is intact if objects are missing or corrupt')
    .option('--force', 'restore even if the backed-up cluster is still running, as in a drill')
    .option('--json', 'print the output as JSON')
    .addHelpText('after', clusterHelp)
    // Loaded on demand, because the help does not need the server.
    .action(async (flags: RestoreFlags) => await (await import('../../recovery/restore.ts')).restore(flags));
}

const topicHelp = `
The records keep their offsets. Without --at, a deleted topic is restored as it was before its deletion. The restored
topic has unlimited retention unless --config sets one. "tidelog backup history" lists the available times.

Examples:
  tidelog backup restore-topic orders --apply-offsets
  tidelog backup restore-topic orders --at 2026-03-01T14:05:00Z --as orders-old`;

export function addRestoreTopic(backup: Command): void {
  withCheckpointOptions(withCommonOptions(backup.command('restore-topic')), 'changes')
    .description('restore one topic into a running cluster')
    .argument('[topic]', 'topic name')
    .option('--topic <name>', 'topic name (alternative to the argument)')
    .option('--as <name>', 'name of the restored topic, which must not exist (default: the original name)')
    .option('-c, --config <key=value,...>', 'override the former topic configuration (repeatable)', collect, [])
    .option('--apply-offsets', 'commit the offsets that the consumer groups had at that time')
    .option('--offsets-only', 'only show or apply the group offsets, without creating the topic (needs --at)')
    .addHelpText('after', topicHelp)
    .action(async (name: string | undefined, flags: RestoreTopicFlags & { topic?: string }) => {
      const { restoreTopic } = await import('../../recovery/backup-requests.ts');
      await restoreTopic(oneName('--topic', name, flags.topic), flags);
    });
}
