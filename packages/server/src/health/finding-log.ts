/** Logs when each finding appears and clears, so that the log explains an alert after it has resolved. */
import type { Logger } from '@tidelog/base';
import type { Finding } from '@tidelog/operations';

/** Limits a burst, such as all groups stalling at once. The other changes are logged by later updates. */
const maxChangesPerUpdate = 10;

export class FindingLog {
  readonly #logger: Logger;
  readonly #logged = new Map<string, Finding>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Logs at level info, because a logged warning would itself become a finding. */
  update(findings: readonly Finding[]): void {
    const problems = findings.filter(({ severity, cause }) => severity !== 'info' && cause !== 'logged-error');
    const current = new Map(problems.map((one) => [`${one.cause} ${one.nodeId} ${one.group}`, one]));
    const changes = [...current, ...this.#logged].filter(([key]) => current.has(key) !== this.#logged.has(key));
    for (const [key, found] of changes.slice(0, maxChangesPerUpdate)) {
      const { cause, severity, group, problem } = found;
      const isCleared = this.#logged.delete(key);
      if (!isCleared) this.#logged.set(key, found);
      this.#logger.info({ cause, severity, group }, `health finding ${isCleared ? 'cleared' : 'raised'}: ${problem}`);
    }
  }
}
