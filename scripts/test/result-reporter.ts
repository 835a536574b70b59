/** A vitest reporter that writes the results that `npm test` summarizes to the file named by TIDELOG_TEST_RESULTS. */
import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import type { Results } from './summary.ts';

// oxlint-disable-next-line import/no-default-export -- vitest loads a reporter from the default export.
export default class ResultReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = (state: 'passed' | 'failed' | 'skipped'): TestCase[] =>
      modules.flatMap((module) => [...module.children.allTests(state)]);
    const results: Results = {
      passed: tests('passed').length,
      failed: tests('failed').map((test) => `${test.module.relativeModuleId}: ${test.fullName}`),
      skipped: tests('skipped').map((test) => ({ file: test.module.relativeModuleId, reason: skipReasonOf(test) })),
    };
    writeFileSync(process.env['TIDELOG_TEST_RESULTS'] ?? '', JSON.stringify(results));
  }
}

/** Returns the argument of `context.skip()`, or the reason that `requireTools` gave to the test or its suite. */
function skipReasonOf(test: TestCase): string {
  const result = test.result();
  const { skipReason } = test.meta() as { readonly skipReason?: string };
  return (
    (result.state === 'skipped' ? result.note : undefined) ?? skipReason ?? 'a hook failed, or the test is disabled'
  );
}
