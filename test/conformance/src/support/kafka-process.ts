/** Apache Kafka itself: a node in combined KRaft mode, in a temporary directory; alone unless it is told otherwise. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:net';
import { freePorts } from '@tidelog/testing';
import { classPath, java } from './java.ts';
import { patienceMs } from './patience.ts';
import { runProgram } from './shell.ts';

export const clusterId = 'conformance-cluster-01w';

/** Where a node is in its cluster. */
export interface KafkaPlace {
  readonly id: number;
  readonly port: number;
  readonly controllerPort: number;
  /** controller.quorum.voters */
  readonly voters: string;
}

async function alone(): Promise<KafkaPlace> {
  const [port = 0, controllerPort = 0] = await freePorts(2);
  return { id: 1, port, controllerPort, voters: `1@127.0.0.1:${controllerPort}` };
}

export class KafkaProcess implements AsyncDisposable {
  readonly dataDirectory: string;
  readonly port: number;
  readonly #directory: string;
  #child: ChildProcess;

  private constructor(directory: string, port: number) {
    this.#directory = directory;
    this.port = port;
    this.dataDirectory = join(directory, 'data');
    this.#child = this.#spawn();
  }

  get bootstrap(): string {
    return `127.0.0.1:${this.port}`;
  }

  static async start(settings: Readonly<Record<string, string>> = {}, place?: KafkaPlace): Promise<KafkaProcess> {
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-kafka-'));
    const { id, port, controllerPort, voters } = place ?? (await alone());
    const properties = join(directory, 'server.properties');
    const lines = Object.entries({
      'process.roles': 'broker,controller',
      'node.id': String(id),
      'controller.quorum.voters': voters,
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'log.dirs': join(directory, 'data'),
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      // On a busy machine its own limit of a minute is soon over, and it ends without a word.
      'initial.broker.registration.timeout.ms': String(patienceMs),
      ...settings,
    });
    writeFileSync(properties, lines.map(([key, value]) => `${key}=${value}\n`).join(''));
    await runProgram(java('kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', properties));
    const kafka = new KafkaProcess(directory, port);
    try {
      await kafka.#listening();
    } catch (error) {
      await kafka[Symbol.asyncDispose]();
      throw error;
    }
    return kafka;
  }

  /** As `kill -9`. */
  kill(): void {
    this.#child.kill('SIGKILL');
  }

  /** Starts it again on its data; resolves when it listens. */
  async restart(): Promise<void> {
    await this.stop();
    this.#child = this.#spawn();
    await this.#listening();
  }

  /** Stops it as an operator does, so that its files are complete. */
  async stop(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = new Promise((done) => void this.#child.once('exit', done));
    this.#child.kill('SIGTERM');
    await ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kill();
    await this.stop();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #spawn(): ChildProcess {
    const output = openSync(join(this.#directory, 'output.log'), 'w');
    const args = ['-Xmx512m', '-cp', classPath, 'kafka.Kafka', join(this.#directory, 'server.properties')];
    return spawn('java', args, { stdio: ['ignore', output, output] });
  }

  async #listening(): Promise<void> {
    const deadline = Date.now() + patienceMs;
    for (;;) {
      if (await accepts(this.port)) return;
      if (this.#child.exitCode !== null || Date.now() > deadline) {
        const output = readFileSync(join(this.#directory, 'output.log'), 'utf8').slice(-3000);
        throw new Error(`Kafka did not start (exit code ${this.#child.exitCode}):\n${output}`);
      }
      await new Promise((done) => void setTimeout(done, 100));
    }
  }
}

function accepts(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('connect', () => (socket.destroy(), done(true)));
    socket.once('error', () => done(false));
  });
}
