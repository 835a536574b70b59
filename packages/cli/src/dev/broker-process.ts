/**
 * One broker of `tidelog dev`, a process of its own. It says over the channel between the two when it serves, and stops
 * by itself when that channel breaks: however this process ends, no broker is left behind.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { createWriteStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { combinedNodeSettings, formatProperties, replicationSettings } from '@tidelog/config';
import { lineOfJson, logText } from '@tidelog/server';
import type { BrokerPorts } from './core/port-plan.ts';
import { brokerDirectory } from './data-directory.ts';

export interface BrokerStart {
  readonly nodeId: number;
  /** Of all brokers, this one among them. */
  readonly ports: readonly BrokerPorts[];
  readonly data: string;
  readonly clusterId: string;
  /** `key=value` each. */
  readonly overrides: readonly string[];
  /** A line for people: a warning or an error of the broker. */
  readonly onLine: (line: string) => void;
}

/** These brokers stop together: there is nobody to hand leaderships to, and no controller to wait for. */
const togetherSettings = ['controlled.shutdown.enable=false'];

export class BrokerProcess {
  readonly nodeId: number;
  /** Its exit code; null when a signal ended it. */
  readonly ended: Promise<number | null>;
  /** Resolves when the broker serves, never when it ends before that. */
  readonly ready: Promise<void>;
  readonly #child: ChildProcess;
  #isStopping = false;

  constructor(start: BrokerStart) {
    const { nodeId, data, clusterId, overrides } = start;
    this.nodeId = nodeId;
    const directory = brokerDirectory(data, nodeId);
    const file = join(directory, 'server.properties');
    writeFileSync(file, settingsOf(start, directory));
    // Each option is one word, which is left out where a process is named by what it was started as (port-holder.ts).
    const flags = [...togetherSettings, ...overrides].map((override) => `--override=${override}`);
    const args = [...process.execArgv, process.argv[1] ?? '', 'server', file, `--cluster-id=${clusterId}`, ...flags];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit', 'ipc'], env: environment() });
    this.#child = child;
    this.ended = new Promise((done) => void child.once('exit', done));
    this.ready = new Promise((done) => void child.once('message', () => done()));
    this.#readLog(join(directory, 'server.log'), start.onLine);
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** In good order; `now`: as a power failure would. */
  stop({ now }: { readonly now: boolean }): void {
    this.#isStopping = true;
    this.#child.kill(now ? 'SIGKILL' : 'SIGTERM');
  }

  /** Everything goes to the file, warnings and errors to the reader too. Brokers that stop together miss each other. */
  #readLog(file: string, onLine: (line: string) => void): void {
    const { stdout } = this.#child;
    if (stdout === null) return;
    stdout.pipe(createWriteStream(file));
    createInterface({ input: stdout }).on('line', (text) => {
      const line = lineOfJson(text);
      if (line === undefined) return onLine(`broker ${this.nodeId}: ${text}`);
      if (line.level === 'error' || (line.level === 'warn' && !this.#isStopping)) onLine(logText(line));
    });
  }
}

/** Without the variables that are settings of a server: they are meant for another one, or for clients. */
function environment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_')));
}

function settingsOf({ nodeId, ports }: BrokerStart, directory: string): string {
  const own = ports[nodeId - 1];
  if (own === undefined) throw new Error(`broker ${nodeId} has no ports`);
  const address = { nodeId, host: '127.0.0.1', port: own.kafka, controllerPort: own.controller };
  const voters = ports.map(({ kafka, controller }, i) => {
    return { nodeId: i + 1, host: 'localhost', port: kafka, controllerPort: controller };
  });
  return formatProperties({
    // A backslash starts an escape sequence in a .properties file.
    ...combinedNodeSettings(address, voters, directory.replaceAll('\\', '/')),
    'advertised.listeners': `PLAINTEXT://localhost:${own.kafka}`,
    'http.listeners': `http://localhost:${own.http}`,
    'admin.listeners': `http://localhost:${own.admin}`,
    ...replicationSettings(ports.length),
  });
}
