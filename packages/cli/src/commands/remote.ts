/** `tidelog remote`: inspects tiered storage and the backup. */
import type { Command } from 'commander';
import type { VerifyFlags } from '../recovery/verify-backup.ts';
import { withCommonOptions, type CommonFlags } from '../support/common-options.ts';

const statusHelp = `
The sizes count one replica of each tiered partition. The exit code is 1 if the cluster cannot use its bucket, 2 if the
state is unknown, and otherwise 0. See docs/monitoring.md.

Example:
  tidelog remote status --bootstrap-server kafka:9092`;

const verifyHelp = `
The command only reads the bucket, so the cluster may be running or lost. It exits with 1 if the backup is corrupt.
Credentials come from the AWS SDK's environment variables and files. See docs/backup.md.

Examples:
  tidelog remote verify -c server.properties
  tidelog remote verify --url s3://backups/production --checksums --json`;

export function addRemote(program: Command): void {
  const remote = program.command('remote').description('inspect tiered storage and the backup');
  withCommonOptions(remote.command('status').description('show the recovery point, upload lag and size per tier'))
    .addHelpText('after', statusHelp)
    .action(async (flags: CommonFlags) => await (await import('../doctor/remote-status.ts')).showRemoteStatus(flags));
  remote
    .command('verify')
    .description('check that the bucket has every object that its manifests and its newest metadata refer to')
    .option('-c, --config <file>', "a node's server.properties file; KAFKA_* variables take precedence")
    .option('--url <url>', 'the bucket and prefix (default: remote.storage.url)')
    .option('--endpoint <url>', 'an S3-compatible service (default: remote.storage.endpoint)')
    .option('--region <name>', "the bucket's region (default: remote.storage.region)")
    .option('--checksums', 'also download all records and check their checksums')
    .option('--json', 'print the output as JSON')
    .addHelpText('after', verifyHelp)
    .action(async (flags: VerifyFlags) => await (await import('../recovery/verify-backup.ts')).verify(flags));
}
