/** Merges the logs and alerts of a run, and separates those of injected faults from those of ordinary use. */
import type { NodeProcess } from '@tidelog/harness';

interface Entry {
  readonly time: number;
  readonly source: string;
  readonly text: string;
  readonly isWarning: boolean;
}

interface Period {
  readonly from: number;
  to: number;
}

interface LogLine {
  readonly time?: number;
  readonly level?: number;
  readonly message?: string;
  readonly cause?: string;
  readonly severity?: string;
}

const pinoWarnLevel = 40;
/** The findings that are true while a node restarts. */
const restartCauses = ['node-down', 'broker-fenced', 'under-replicated'];

export class Timeline {
  readonly #entries: Entry[] = [];
  readonly #faults: Period[] = [];
  readonly #restarts: Period[] = [];

  note(source: string, text: string): void {
    this.#entries.push({ time: Date.now(), source, text, isWarning: false });
  }

  warn(source: string, text: string, time = Date.now()): void {
    this.#entries.push({ time, source, text, isWarning: true });
  }

  /** Adds a node's log. Denied requests, health findings and lines that are not JSON count as warnings too. */
  addLog(node: NodeProcess): void {
    for (const text of node.output().split('\n').slice(0, -1)) {
      const line = (text.startsWith('{') ? JSON.parse(text) : {}) as LogLine;
      const { time = 0, level = pinoWarnLevel } = line;
      const isWarning = level >= pinoWarnLevel || text.includes('access denied') || this.#isProblem(line);
      this.#entries.push({ time, source: `node-${node.nodeId}`, text, isWarning });
    }
  }

  /** Permits warnings while `injectAndRecover` runs. */
  fault(injectAndRecover: () => Promise<void>): Promise<void> {
    return this.#record('fault', this.#faults, injectAndRecover);
  }

  /** Permits the findings that report a stopped node, but no other warning, while `restartNodes` runs. */
  restart(restartNodes: () => Promise<void>): Promise<void> {
    return this.#record('restart', this.#restarts, restartNodes);
  }

  warningsOutsideFaults(): string[] {
    return format(this.#entries.filter(({ time, isWarning }) => isWarning && !isDuring(this.#faults, time)));
  }

  toString(): string {
    return format(this.#entries).join('\n');
  }

  #isProblem({ time = 0, message = '', cause = '', severity }: LogLine): boolean {
    if (restartCauses.includes(cause) && isDuring(this.#restarts, time)) return false;
    return message.startsWith('health finding raised') && severity !== 'info';
  }

  async #record(name: string, periods: Period[], run: () => Promise<void>): Promise<void> {
    const period = { from: Date.now(), to: Infinity };
    periods.push(period);
    this.note('test', `the ${name} begins`);
    await run();
    this.note('test', `the ${name} is over`);
    period.to = Date.now();
  }
}

function isDuring(periods: readonly Period[], time: number): boolean {
  return periods.some(({ from, to }) => from <= time && time <= to);
}

function format(entries: readonly Entry[]): string[] {
  return entries
    .toSorted((one, other) => one.time - other.time)
    .map(({ time, source, text }) => `${new Date(time).toISOString().slice(11, 23)} ${source} ${text}`);
}
