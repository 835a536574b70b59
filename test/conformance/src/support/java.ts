/** Builds commands for Apache Kafka's Java tools, with JVM flags that minimize startup time. */
import { findKafka } from '@tidelog/harness';

const found = findKafka();
if (typeof found !== 'string' && process.env['CI'] === 'true') throw new Error(found.missing);

export const hasKafka = typeof found === 'string';
export const classPath = typeof found === 'string' ? found : '';

export function java(...args: readonly string[]): { readonly program: 'java'; readonly args: string[] } {
  const flags = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath];
  return { program: 'java', args: [...flags, ...args] };
}
