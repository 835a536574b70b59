import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { formatProperties, type NodeAddress, type NodeSettings } from '@tidelog/config';
import type { Runtime } from './runtimes.ts';

/** The ID of every cluster that the harness starts. */
export const clusterId = 'conformance-cluster-01w';

/**
 * A Tidelog or Apache Kafka node that runs as a child process and can be restarted. Its directory holds
 * `server.properties`, `output.log` and the log directory `data`.
 */
export class NodeProcess implements AsyncDisposable {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly controllerPort: number;
  readonly httpPort: number;
  readonly directory: string;
  /** The commands that the next `spawn()` uses. An upgrade test replaces them between restarts. */
  runtime: Runtime;
  #settings: NodeSettings = {};
  #child: ChildProcess | undefined;

  constructor(address: Required<NodeAddress>, directory: string, runtime: Runtime) {
    this.nodeId = address.nodeId;
    this.host = address.host;
    this.port = address.port;
    this.controllerPort = address.controllerPort;
    this.httpPort = address.httpPort;
    this.directory = directory;
    this.runtime = runtime;
    mkdirSync(directory, { recursive: true });
  }

  get bootstrap(): string {
    return `${this.host}:${this.port}`;
  }

  /** The ID of the most recently spawned process. */
  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error(`node ${this.nodeId} has not been started`);
    return pid;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get dataDirectory(): string {
    return join(this.directory, 'data');
  }

  get propertiesFile(): string {
    return join(this.directory, 'server.properties');
  }

  get settings(): NodeSettings {
    return this.#settings;
  }

  /** Updates `server.properties` for the next start. A value of undefined removes the key. */
  configure(changes: NodeSettings): void {
    this.#settings = { ...this.#settings, ...changes };
    writeFileSync(this.propertiesFile, formatProperties(this.#settings));
  }

  /** Formats the log directory with the storage tool. Without this call, Tidelog formats it on first start. */
  async format(...flags: readonly string[]): Promise<void> {
    const [program = '', ...args] = this.runtime.storage;
    await promisify(execFile)(program, [...args, 'format', '-t', clusterId, '-c', this.propertiesFile, ...flags]);
  }

  /** Returns the standard output and standard error of all runs so far. */
  output(): string {
    const file = join(this.directory, 'output.log');
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  /** Starts the process without waiting for it. `maxFiles` limits its open file descriptors. */
  spawn({ maxFiles }: { readonly maxFiles?: number } = {}): void {
    const limit = maxFiles === undefined ? [] : ['bash', '-c', `ulimit -n ${maxFiles}; exec "$0" "$@"`];
    const [program, ...args] = [...limit, ...this.runtime.server, this.propertiesFile];
    const output = openSync(join(this.directory, 'output.log'), 'a');
    // The user's KAFKA_* variables would override the node's properties.
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_'));
    const env = { ...Object.fromEntries(inherited), CLUSTER_ID: clusterId };
    this.#child = spawn(program, args, { stdio: ['ignore', output, output], cwd: this.directory, env });
    closeSync(output);
  }

  /**
   * Waits until `/readyz` succeeds or, for Apache Kafka, until the client port accepts connections. If the process
   * exits or the timeout expires, rejects with an error that quotes the process's last output. The default timeout is
   * long enough for a heavily loaded machine.
   */
  async ready(timeoutMs = 300_000): Promise<void> {
    const deadline = Date.now() + timeoutMs;
    while (!(await this.#isReady())) {
      if (!this.isRunning || Date.now() > deadline) {
        const problem = this.isRunning ? `is not ready after ${timeoutMs} ms` : 'exited during startup';
        throw new Error(`node ${this.nodeId} ${problem}:\n${this.output().slice(-4000)}`);
      }
      await sleep(20);
    }
  }

  /**
   * Sends a signal to the process immediately. For signals other than SIGSTOP and SIGCONT, it then waits for the
   * process to exit and returns the exit code, or null if the signal killed the process.
   */
  async signal(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#child;
    if (child === undefined || !this.isRunning) return child?.exitCode ?? null;
    const exited = new Promise<number | null>((done) => void child.once('exit', (code) => done(code)));
    child.kill(signal);
    return signal === 'SIGSTOP' || signal === 'SIGCONT' ? null : await exited;
  }

  /** Kills the process and deletes its directory. */
  async [Symbol.asyncDispose](): Promise<void> {
    // Use SIGTERM if the node is being profiled, because Node.js writes a profile (--cpu-prof, --heap-prof) only on a
    // clean exit.
    await this.signal(this.runtime.server.some((flag) => /^--\S*prof/.test(flag)) ? 'SIGTERM' : 'SIGKILL');
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #isReady(): Promise<boolean> {
    if (this.runtime.name === 'kafka') {
      return await new Promise((done) => {
        const socket = connect(this.port, this.host);
        socket.once('connect', () => (socket.destroy(), done(true)));
        socket.once('error', () => done(false));
      });
    }
    const url = `http://${this.host}:${this.httpPort}/readyz`;
    const response = await fetch(url, { signal: AbortSignal.timeout(5000) }).catch(() => undefined);
    return response?.ok === true;
  }
}
