/**
 * A vitest setup file that hides Node's warnings about the timers of kafkajs 2.2.4. kafkajs uses a negative delay
 * whenever a broker has not throttled it, and does not validate the timeouts that the differential tests give it. The
 * same warnings from any other code are still printed.
 */
const emitWarning = process.emitWarning.bind(process) as (...args: unknown[]) => void;

process.emitWarning = (...args: unknown[]): void => {
  const isExpected =
    /^Timeout(Negative|NaN)Warning$/.test(String(args[1])) &&
    /node_modules.kafkajs/.test(new Error('caller').stack ?? '');
  if (!isExpected) emitWarning(...args);
};
