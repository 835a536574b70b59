/**
 * A test fixture for the nodes of a dynamic quorum. They are formatted with `tidelog storage format` and run in this
 * process, with real sockets and a temporary directory.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  collectProperties,
  combinedNodeSettings,
  formatProperties,
  type NodeAddress,
  type NodeSettings,
} from '@tidelog/config';
import { createNodeWorld, must, silentLogger } from '@tidelog/base';
import { MetricsRegistry, readIdentity, TidelogNode, type NodeOptions } from '@tidelog/server';
import { freePorts } from '@tidelog/testing';
import type { Command } from 'commander';
import { createProgram } from '../program.ts';

const host = '127.0.0.1';
const clusterId = 'AAAAAAAAAAAAAAAAAAAAAA';

export class FormattedNodes implements AsyncDisposable {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'tidelog-quorum-'));
  readonly #running = new Map<number, TidelogNode>();
  readonly #ports: readonly number[];
  readonly #settings = new Map<number, NodeSettings>();

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
  }

  /** Allocates ports and writes configurations for nodes 1 to `count`, without formatting or starting them. */
  static async create(count: number, settings: NodeSettings = {}): Promise<FormattedNodes> {
    const nodes = new FormattedNodes(await freePorts(count * 2));
    const ids = Array.from({ length: count }, (_, i) => i + 1);
    for (const id of ids) {
      nodes.configure(id, {
        ...combinedNodeSettings(nodes.#address(id), [], nodes.logDir(id)),
        'controller.quorum.voters': undefined,
        'controller.quorum.bootstrap.servers': ids.map((other) => nodes.controllerAddress(other)).join(','),
        ...settings,
      });
    }
    return nodes;
  }

  /** Adds or overrides settings of a node. */
  configure(id: number, settings: NodeSettings): void {
    const texts = { ...this.#settings.get(id), ...settings };
    this.#settings.set(id, texts);
    writeFileSync(this.#config(id), formatProperties(texts));
  }

  brokerAddress(id: number): string {
    return `${host}:${this.#address(id).port}`;
  }

  controllerAddress(id: number): string {
    return `${host}:${this.#address(id).controllerPort}`;
  }

  logDir(id: number): string {
    return join(this.directory, `node-${id}`);
  }

  directoryId(id: number): string {
    return must(readIdentity(createNodeWorld().disk, this.logDir(id))).directoryId;
  }

  async format(id: number, ...flags: readonly string[]): Promise<void> {
    await runCommand('storage', 'format', '-c', this.#config(id), '-t', clusterId, ...flags);
  }

  async start(id: number): Promise<TidelogNode> {
    const logger: NodeOptions['logger'] = { ...silentLogger, open: () => Promise.resolve() };
    const onFatal = (error: Error): void => {
      throw error;
    };
    const texts = collectProperties({ file: readFileSync(this.#config(id), 'utf8'), environment: {} });
    const options = { world: createNodeWorld(), texts, logger, metrics: new MetricsRegistry(), format: false, onFatal };
    const node = await TidelogNode.start(options);
    this.#running.set(id, node);
    return node;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running.values()].map((node) => node.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }

  #address(nodeId: number): NodeAddress {
    const [port = 0, controllerPort = 0] = this.#ports.slice(2 * nodeId - 2);
    return { nodeId, host, port, controllerPort };
  }

  #config(id: number): string {
    return join(this.directory, `${id}.properties`);
  }
}

/** Runs a CLI command in this process. A usage error is thrown instead of printed. */
export async function runCommand(...args: readonly string[]): Promise<void> {
  // Test files share a process, so an earlier command may have left its exit code.
  process.exitCode = undefined;
  const program = await createProgram(args[0]);
  throwOnUsageError(program);
  await program.parseAsync(args, { from: 'user' });
}

function throwOnUsageError(command: Command): void {
  command
    .exitOverride()
    .showHelpAfterError(false)
    .configureOutput({ outputError: () => undefined });
  for (const subcommand of command.commands) throwOnUsageError(subcommand);
}
