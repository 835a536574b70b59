/**
 * Builds the tree of commands. Commands are loaded on demand, so that `tidelog server` starts without loading the
 * others.
 */
import { tidelogVersion } from '@tidelog/base';
import type { Command } from 'commander';

/** Imports a command's module and returns the function that registers the command. */
type CommandLoader = () => Promise<(program: Command) => void>;

/** The commands, under their headings in the help. */
const subjects: Readonly<Record<string, Readonly<Record<string, CommandLoader>>>> = {
  'Topics and records': {
    topics: async () => (await import('./commands/topics.ts')).addTopics,
    produce: async () => (await import('./commands/produce.ts')).addProduce,
    consume: async () => (await import('./commands/consume.ts')).addConsume,
    offsets: async () => (await import('./commands/offsets.ts')).addOffsets,
    'delete-records': async () => (await import('./commands/delete-records.ts')).addDeleteRecords,
    schemas: async () => (await import('./commands/schemas.ts')).addSchemas,
    configs: async () => (await import('./commands/configs.ts')).addConfigs,
    mirror: async () => (await import('./commands/mirror.ts')).addMirror,
  },
  'Groups, queues and transactions': {
    groups: async () => (await import('./commands/groups.ts')).addGroups,
    'share-groups': async () => (await import('./commands/share-groups.ts')).addShareGroups,
    queues: async () => (await import('./commands/queues.ts')).addQueues,
    transactions: async () => (await import('./commands/transactions.ts')).addTransactions,
  },
  Diagnostics: {
    doctor: async () => (await import('./commands/doctor.ts')).addDoctor,
    top: async () => (await import('./commands/top.ts')).addTop,
    perf: async () => (await import('./commands/perf.ts')).addPerf,
    'log-dirs': async () => (await import('./commands/log-dirs.ts')).addLogDirs,
    'api-versions': async () => (await import('./commands/api-versions.ts')).addApiVersions,
    'dump-log': async () => (await import('./commands/dump-log.ts')).addDumpLog,
    'metadata-shell': async () => (await import('./commands/metadata-shell.ts')).addMetadataShell,
  },
  'Cluster administration': {
    cluster: async () => (await import('./commands/cluster.ts')).addCluster,
    brokers: async () => (await import('./commands/brokers.ts')).addBrokers,
    balancer: async () => (await import('./commands/balancer.ts')).addBalancer,
    disks: async () => (await import('./commands/disks.ts')).addDisks,
    quorum: async () => (await import('./commands/quorum.ts')).addQuorum,
    reassign: async () => (await import('./commands/reassign.ts')).addReassign,
    'leader-election': async () => (await import('./commands/leader-election.ts')).addLeaderElection,
    'accept-loss': async () => (await import('./commands/accept-loss.ts')).addAcceptLoss,
    features: async () => (await import('./commands/features.ts')).addFeatures,
    remote: async () => (await import('./commands/remote.ts')).addRemote,
  },
  Security: {
    users: async () => (await import('./commands/users.ts')).addUsers,
    tokens: async () => (await import('./commands/tokens.ts')).addTokens,
    acls: async () => (await import('./commands/acls.ts')).addAcls,
    quotas: async () => (await import('./commands/quotas.ts')).addQuotas,
    certs: async () => (await import('./commands/certs.ts')).addCerts,
  },
  'Running nodes': {
    dev: async () => (await import('./commands/dev.ts')).addDev,
    demo: async () => (await import('./commands/demo.ts')).addDemo,
    server: async () => (await import('./commands/server.ts')).addServer,
    storage: async () => (await import('./commands/storage.ts')).addStorage,
    restore: async () => (await import('./commands/restore.ts')).addRestore,
  },
  Setup: {
    profile: async () => (await import('./commands/profile.ts')).addProfile,
    completion: async () => (await import('./commands/completion.ts')).addCompletion,
  },
};

/** Returns the program with only the `requested` command, or with all commands if there is no such command. */
export async function createProgram(requested?: string): Promise<Command> {
  const [{ Command }, { helpStyle }] = await Promise.all([import('commander'), import('./support/help-style.ts')]);
  const program = new Command('tidelog')
    .description('A Kafka-compatible broker and the tools to operate it.')
    .version(tidelogVersion)
    .showHelpAfterError('(run with --help for usage)')
    .configureHelp(helpStyle);
  const isKnown = Object.values(subjects).some((commands) => Object.hasOwn(commands, requested ?? ''));
  const isOne = isKnown && requested !== 'completion';
  for (const [subject, commands] of Object.entries(subjects)) {
    program.commandsGroup(`${subject}:`);
    for (const [name, load] of Object.entries(commands)) if (!isOne || name === requested) (await load())(program);
  }
  program.helpCommand(true);
  return program;
}
