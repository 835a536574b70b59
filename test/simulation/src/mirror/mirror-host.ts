/** The machine that runs the processes of one mirror. It checks what they log and why they exit. */
import type { Kafka, RequestEvent } from '@tidelog/client';
import { silentLogger, type SeededRandom } from '@tidelog/base';
import { runMirror, TakenOverError, type MirrorOptions } from '@tidelog/mirror';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { ClientProcess } from './client-process.ts';
import type { CopyHistory } from './copy-history.ts';
import type { Scenario } from './scenario.ts';

export interface MirrorSetup {
  readonly scenario: Scenario;
  readonly source: SimCluster;
  readonly target: SimCluster;
  readonly history: CopyHistory;
  readonly random: SeededRandom;
}

/** Shorter than those of the command, so that they expire during a fault. */
const timeouts = { timeoutMs: 3000, requestTimeoutMs: 3000, connectTimeoutMs: 2000 };
const lossWarning = /^(\S+): the source deleted offsets (\d+) to (\d+) before/;
/** The warnings that the faults justify. */
const outageWarning = /; retrying$|timed out|unreachable|no leader|ECONN|ETIMEDOUT/i;

export class MirrorHost {
  readonly #setup: MirrorSetup;
  readonly #running = new Map<ClientProcess, AbortController>();
  readonly #onSent: (process: ClientProcess, event: RequestEvent) => void;

  constructor(setup: MirrorSetup, onSent: (process: ClientProcess, event: RequestEvent) => void) {
    this.#setup = setup;
    this.#onSent = onSent;
  }

  get processes(): ClientProcess[] {
    return [...this.#running.keys()];
  }

  optionsOf(source: Kafka, target: Kafka): MirrorOptions {
    const { merge, intervalMs } = this.#setup.scenario;
    const headers = merge ? [{ name: 'site', value: this.#setup.history.name }] : [];
    const logger = { ...silentLogger, warn: (_: unknown, message: string) => this.#onWarning(message) };
    return { source, target, name: 'default', merge, headers, intervalMs, logger };
  }

  /** Starts `tidelog mirror`. A process that was taken over is not restarted, so its successor must finish the copy. */
  start(): void {
    const { source, target, history, random } = this.#setup;
    const process = new ClientProcess(target, `mirror-${history.name}`, random.fork());
    const requestListener = {
      onSent: (event: RequestEvent) => this.#onSent(process, event),
      onCompleted: (event: RequestEvent) => this.#onCompleted(process, event),
    };
    const connect = (cluster: SimCluster): Kafka => process.connect(cluster, { ...timeouts, requestListener });
    const stop = new AbortController();
    this.#running.set(process, stop);
    void runMirror(this.optionsOf(connect(source), connect(target)), stop.signal)
      .catch((error: unknown) => {
        if (error instanceof TakenOverError) target.note(`a process on ${process.host} was taken over`);
        else target.fail(error, process.owner);
      })
      .then(() => this.kill(process));
  }

  /** Simulates SIGTERM. */
  stop(process: ClientProcess): void {
    this.#setup.target.scheduler.after(0, process.owner, 'stop', () => this.#running.get(process)?.abort());
  }

  kill(process: ClientProcess): void {
    process.kill();
    this.#running.delete(process);
  }

  #onCompleted({ host: from, sockets }: ClientProcess, { api, host, error }: RequestEvent): void {
    const { scenario, target } = this.#setup;
    target.trace(`${from}: ${api.name} to ${host} ${error instanceof Error ? error.message : 'completed'}`);
    if (error === undefined || scenario.hasLateRequests) return;
    // An outage or a slow link would otherwise deliver the abandoned request later.
    target.scheduler.after(0, undefined, 'discard', () => {
      for (const socket of sockets) if (socket.isClosed) socket.out.break();
    });
  }

  #onWarning(message: string): void {
    const { target, history } = this.#setup;
    target.note(`mirror-${history.name} warns: ${message}`);
    const [, partition, first, last] = lossWarning.exec(message) ?? [];
    // The mirror would catch a violation that its logger throws.
    target.scheduler.after(0, undefined, 'warning', () => {
      if (partition !== undefined) history.onReportedLoss(partition, Number(first), Number(last));
      else if (!outageWarning.test(message)) throw new Violation('false problem', message);
    });
  }
}
