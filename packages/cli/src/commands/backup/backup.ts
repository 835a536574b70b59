/** `tidelog backup`: inspects tiered storage and the backup, restores from it, and promotes a restored cluster. */
import type { Command } from 'commander';
import type { BucketFlags, VerifyFlags } from '../../recovery/inspect-backup.ts';
import type { PromoteFlags } from '../../recovery/backup-requests.ts';
import { withCheckpointOptions } from '../../support/checkpoint-options.ts';
import { withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { addRestore, addRestoreTopic } from './restore.ts';

const statusHelp = `
The sizes count one replica of each tiered partition. The exit code is 1 if the cluster cannot use its bucket, 2 if the
state is unknown, and otherwise 0. See docs/operate/monitoring.md.

Example:
  tidelog backup status --bootstrap-server kafka:9092`;

const verifyHelp = `
The command only reads the bucket, so the cluster may be running or lost. It exits with 1 if the backup is corrupt.
Credentials come from the AWS SDK's environment variables and files. See docs/operate/backup.md.

Examples:
  tidelog backup verify -c server.properties
  tidelog backup verify --url s3://backups/production --quick --json`;

const historyHelp = `
The command only reads the bucket, so the cluster may be running or lost. Pass a time from its output to the --at
option of "tidelog backup restore" or "tidelog backup restore-topic". See docs/operate/backup.md.

Example:
  tidelog backup history -c server.properties`;

const promoteHelp = `
A restored cluster only reads the bucket. After its promotion, it backs itself up and deletes expired objects, and the
previous owner stops doing so. Never promote the cluster of a drill. See docs/operate/backup.md.

Example:
  tidelog backup promote --bootstrap-server kafka:9092`;

export function addBackup(program: Command): void {
  const backup = program
    .command('backup')
    .description('check the backup and tiered storage, and restore a topic or the cluster');
  withCommonOptions(backup.command('status').description('show the backup age, upload lag and size per tier'))
    .addHelpText('after', statusHelp)
    .action(
      async (flags: CommonFlags) => await (await import('../../doctor/remote-status.ts')).showRemoteStatus(flags),
    );
  withCheckpointOptions(withBucketOptions(backup.command('verify')), 'reads')
    .description('check that the backup can be restored')
    .option('--quick', 'do not read the records of older segments, only check that their objects exist')
    .addHelpText('after', verifyHelp)
    .action(async (flags: VerifyFlags) => await (await import('../../recovery/inspect-backup.ts')).verify(flags));
  withBucketOptions(backup.command('history'))
    .description('list the times and the deleted topics that can be restored')
    .addHelpText('after', historyHelp)
    .action(async (flags: BucketFlags) => await (await import('../../recovery/inspect-backup.ts')).showHistory(flags));
  withCommonOptions(backup.command('promote').description('make a restored cluster the owner of its bucket'))
    .option('--force', "promote even if that ends another cluster's backup, or the prefix lacks this cluster's records")
    .addHelpText('after', promoteHelp)
    .action(async (flags: PromoteFlags) => await (await import('../../recovery/backup-requests.ts')).promote(flags));
  addRestore(backup);
  addRestoreTopic(backup);
}

function withBucketOptions(command: Command): Command {
  return command
    .option('-c, --config <file>', "a node's server.properties file; KAFKA_* variables take precedence")
    .option('--url <url>', 'the bucket and prefix (default: remote.storage.url)')
    .option('--endpoint <url>', 'an S3-compatible service (default: remote.storage.endpoint)')
    .option('--region <name>', "the bucket's region (default: remote.storage.region)")
    .option('--json', 'print the output as JSON');
}
