/** Merges the logs and alerts of a run, and separates those of injected faults from those of ordinary use. */
import type { NodeProcess } from '@tidelog/harness';

interface Entry {
  readonly time: number;
  readonly source: string;
  readonly text: string;
  readonly isWarning: boolean;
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

function isProblem({ message = '', cause = '', severity }: LogLine): boolean {
  return message.startsWith('health finding raised') && severity !== 'info' && !restartCauses.includes(cause);
}

export class Timeline {
  readonly #entries: Entry[] = [];
  readonly #faults: { readonly from: number; to: number }[] = [];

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
      const isWarning = level >= pinoWarnLevel || text.includes('access denied') || isProblem(line);
      this.#entries.push({ time, source: `node-${node.nodeId}`, text, isWarning });
    }
  }

  /** Permits warnings while `injectAndRecover` runs. */
  async fault(injectAndRecover: () => Promise<void>): Promise<void> {
    const fault = { from: Date.now(), to: Infinity };
    this.#faults.push(fault);
    this.note('test', 'the fault begins');
    await injectAndRecover();
    this.note('test', 'the fault is over');
    fault.to = Date.now();
  }

  warningsOutsideFaults(): string[] {
    const isInFault = (time: number): boolean => this.#faults.some(({ from, to }) => from <= time && time <= to);
    return format(this.#entries.filter(({ time, isWarning }) => isWarning && !isInFault(time)));
  }

  toString(): string {
    return format(this.#entries).join('\n');
  }
}

function format(entries: readonly Entry[]): string[] {
  return entries
    .toSorted((one, other) => one.time - other.time)
    .map(({ time, source, text }) => `${new Date(time).toISOString().slice(11, 23)} ${source} ${text}`);
}
