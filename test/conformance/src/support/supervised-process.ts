/** Runs a program and restarts it whenever it exits, as an orchestrator would. */
import { spawn, type ChildProcess } from 'node:child_process';

const restartMs = 200;
const keptCharacters = 4000;

export class SupervisedProcess implements Disposable {
  readonly #command: readonly string[];
  #child: ChildProcess | undefined;
  #isDisposed = false;
  #printed = '';

  constructor(command: readonly string[]) {
    this.#command = command;
    this.#start();
  }

  /** The most recent output, for the message of a failing test. */
  get output(): string {
    return this.#printed;
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): void {
    this.#child?.kill(signal);
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.kill();
  }

  #start(): void {
    const [name = '', ...args] = this.#command;
    const child = spawn(name, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const from of [child.stdout, child.stderr]) {
      from.on('data', (text) => (this.#printed = (this.#printed + String(text)).slice(-keptCharacters)));
    }
    child.once('exit', () => {
      if (!this.#isDisposed) setTimeout(() => this.#start(), restartMs);
    });
    this.#child = child;
  }
}
