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
    topics: async () => (await import('./commands/topics/topics.ts')).addTopics,
    produce: async () => (await import('./commands/produce.ts')).addProduce,
    consume: async () => (await import('./commands/consume.ts')).addConsume,
    schemas: async () => (await import('./commands/schemas.ts')).addSchemas,
    configs: async () => (await import('./commands/configs.ts')).addConfigs,
    mirror: async () => (await import('./commands/mirror.ts')).addMirror,
  },
  'Groups, queues and transactions': {
    groups: async () => (await import('./commands/groups.ts')).addGroups,
    queues: async () => (await import('./commands/queues.ts')).addQueues,
    transactions: async () => (await import('./commands/transactions.ts')).addTransactions,
  },
  Diagnostics: {
    doctor: async () => (await import('./commands/doctor.ts')).addDoctor,
    debug: async () => (await import('./commands/debug/debug.ts')).addDebug,
  },
  'Cluster administration': {
    cluster: async () => (await import('./commands/cluster/cluster.ts')).addCluster,
    brokers: async () => (await import('./commands/brokers.ts')).addBrokers,
    balancer: async () => (await import('./commands/balancer.ts')).addBalancer,
    disks: async () => (await import('./commands/disks/disks.ts')).addDisks,
    reassign: async () => (await import('./commands/reassign.ts')).addReassign,
    backup: async () => (await import('./commands/backup/backup.ts')).addBackup,
    security: async () => (await import('./commands/security/security.ts')).addSecurity,
  },
  'Running nodes': {
    dev: async () => (await import('./commands/dev.ts')).addDev,
    demo: async () => (await import('./commands/demo.ts')).addDemo,
    server: async () => (await import('./commands/server.ts')).addServer,
    storage: async () => (await import('./commands/storage.ts')).addStorage,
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
