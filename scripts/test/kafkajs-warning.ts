/**
 * A vitest setup file that hides one expected warning. kafkajs 2.2.4 passes a negative delay to `setTimeout` whenever
 * a broker has not throttled it, and Node reports that. The same warning from any other code is still printed.
 */
const emitWarning = process.emitWarning.bind(process) as (...args: unknown[]) => void;

process.emitWarning = (...args: unknown[]): void => {
  const isExpected =
    args[1] === 'TimeoutNegativeWarning' && /node_modules.kafkajs/.test(new Error('caller').stack ?? '');
  if (!isExpected) emitWarning(...args);
};
