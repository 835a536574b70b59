/** Runs a file from `programs/` in a child process and exchanges IPC messages with it. */
import { fork, type ChildProcess } from 'node:child_process';
import { resolve } from 'node:path';

export class ChildProgram implements Disposable {
  readonly #child: ChildProcess;

  constructor(program: string, args: readonly string[] = []) {
    const file = resolve(import.meta.dirname, '../programs', program);
    this.#child = fork(file, args, {
      execArgv: ['--conditions=source', '--disable-warning=ExperimentalWarning'],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Resolves with the next message from the child. Rejects if the child exits first. */
  next<T>(): Promise<T> {
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error('the child process exited'));
      this.#child.once('exit', onExit);
      this.#child.once('message', (message) => {
        this.#child.off('exit', onExit);
        resolve(message as T);
      });
    });
  }

  run<T>(message: object): Promise<T> {
    const response = this.next<T>();
    this.#child.send(message);
    return response;
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }
}
