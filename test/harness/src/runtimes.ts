/** The command lines that start a node: Tidelog from source, Tidelog's bundle, or Apache Kafka. */
import { join, resolve } from 'node:path';

export const repositoryRoot: string = resolve(import.meta.dirname, '../../..');

export interface Runtime {
  readonly name: 'tidelog' | 'kafka';
  /** The program and arguments that start a node. The path of `server.properties` is appended. */
  readonly server: readonly string[];
  /** The program and arguments of the storage tool. The subcommand is appended. */
  readonly storage: readonly string[];
}

const sourceEntry = (checkout: string): string[] => ['--conditions=source', join(checkout, 'packages/cli/src/main.ts')];

/** Returns the command that runs the `tidelog` CLI from source with the given arguments. */
export function tidelogCommand(...args: readonly string[]): { readonly program: string; readonly args: string[] } {
  return { program: process.execPath, args: [...sourceEntry(repositoryRoot), ...args] };
}

/** Runs Tidelog from the TypeScript source of a checkout. `nodeFlags` apply to the server only. */
export function tidelogSource(checkout = repositoryRoot, nodeFlags: readonly string[] = []): Runtime {
  return tidelog(sourceEntry(checkout), nodeFlags);
}

/** Runs the Tidelog bundle that users install, which must already be built. `nodeFlags` apply to the server only. */
export function tidelogBundle(nodeFlags: readonly string[] = []): Runtime {
  return tidelog([join(repositoryRoot, 'packages/cli/bin/tidelog.mjs')], nodeFlags);
}

/** Runs Apache Kafka. `javaArguments` must include its class path. */
export function apacheKafka(javaArguments: readonly string[]): Runtime {
  const java = ['java', ...javaArguments];
  return { name: 'kafka', server: [...java, 'kafka.Kafka'], storage: [...java, 'kafka.tools.StorageTool'] };
}

function tidelog(entry: readonly string[], nodeFlags: readonly string[]): Runtime {
  return {
    name: 'tidelog',
    server: [process.execPath, ...nodeFlags, ...entry, 'server'],
    storage: [process.execPath, ...entry, 'storage'],
  };
}
