/** Shows the progress of a measurement on the terminal, updated once per second. */
import type { StatusLine } from '../support/status-line.ts';
import type { Tally } from './core/tally.ts';

const everyMs = 1000;

export class ProgressLine {
  readonly #status: StatusLine;
  readonly #wanted: number;
  #shownAt = performance.now();
  #countThen = 0;

  /** `wanted` is the expected number of records, or Infinity if it is unknown. */
  constructor(status: StatusLine, wanted: number) {
    this.#status = status;
    this.#wanted = wanted;
  }

  at(total: Tally, withPercentiles: boolean): void {
    const now = performance.now();
    if (now - this.#shownAt < everyMs) return;
    const perSecond = Math.round(((total.count - this.#countThen) * 1000) / (now - this.#shownAt));
    this.#shownAt = now;
    this.#countThen = total.count;
    const of = this.#wanted === Infinity ? '' : ` of ${this.#wanted.toLocaleString('en')}`;
    const [p50 = 0, p99 = 0] = withPercentiles ? total.percentiles(50, 99) : [];
    const latency = withPercentiles ? `   p50 ${p50} ms   p99 ${p99} ms` : '';
    const rate = `${perSecond.toLocaleString('en')} records/s`;
    this.#status.show(`${total.count.toLocaleString('en')}${of} records   ${rate}${latency}`);
  }
}
