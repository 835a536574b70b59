import type { LogFields, Logger } from '@tidelog/base';
import { StatusLine } from './status-line.ts';

const redrawMs = 100;
const lineIntervalMs = 2000;

/**
 * Reports the progress of a command with several phases on standard error. A terminal gets a status line. Any other
 * stream, such as a container's log, gets a line every few seconds. Both get a line for each finished phase.
 */
export class PhaseProgress implements Disposable {
  readonly #status = new StatusLine();
  #shownAt = performance.now();
  #ticker: NodeJS.Timeout | undefined;

  /** Prints warnings and errors between the progress lines. */
  readonly logger: Logger = {
    debug: () => undefined,
    info: () => undefined,
    warn: (_: LogFields, message: string) => this.#status.printAbove(`Warning: ${message}`),
    error: (_: LogFields, message: string) => this.#status.printAbove(`Error: ${message}`),
  };

  /** Shows the elapsed time of a phase whose size is unknown, until the next report. */
  begin(title: string): void {
    const startedAt = performance.now();
    this.#ticker = setInterval(() => {
      const text = `${title}: ${Math.round((performance.now() - startedAt) / 1000)} s`;
      if (process.stderr.isTTY) this.#status.show(text);
      else this.#status.printAbove(text);
    }, lineIntervalMs);
  }

  report(title: string, done: number, total: number): void {
    clearInterval(this.#ticker);
    const isDone = done >= total;
    const { isTTY } = process.stderr;
    if (!isDone && performance.now() - this.#shownAt < (isTTY ? redrawMs : lineIntervalMs)) return;
    this.#shownAt = performance.now();
    const text = `${title}: ${done} of ${total}`;
    if (isTTY && !isDone) return this.#status.show(text);
    this.#status.clear();
    this.#status.printAbove(text);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#ticker);
    this.#status.clear();
  }
}
