/** Decides which tests may be skipped in CI. Outside CI any test may be skipped, and each one is reported. */

/** One test in vitest's JSON report. */
export interface TestResult {
  readonly fullName: string;
  readonly status: string;
}

/** Maps a test name prefix to the reason why those tests may be skipped. */
const maySkip: Readonly<Record<string, string>> = {
  'a full disk': 'only root may mount a small tmpfs',
  'a docker compose cluster': 'they need a Docker engine and run only with --all',
};

export interface SkippedTests {
  /** One line of output per skipped test. */
  readonly lines: readonly string[];
  readonly skipped: number;
  /** The number of skipped tests that count as failures. */
  readonly rejected: number;
}

export function judgeSkipped(results: readonly TestResult[], { isCi }: { readonly isCi: boolean }): SkippedTests {
  const names = results.filter(({ status }) => status !== 'passed' && status !== 'failed').map((one) => one.fullName);
  const judged = names.map((name) => {
    const reason = Object.entries(maySkip).find(([beginning]) => name.trimStart().startsWith(beginning))?.[1];
    return {
      name,
      reason: reason ?? (isCi ? 'not allowed in CI' : undefined),
      rejected: isCi && reason === undefined,
    };
  });
  const lines = judged.map(({ name, reason }) => `skipped: ${name}${reason === undefined ? '' : ` (${reason})`}`);
  return { lines, skipped: names.length, rejected: judged.filter(({ rejected }) => rejected).length };
}
