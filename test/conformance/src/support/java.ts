/** Builds commands for Apache Kafka's Java tools, with JVM flags that minimize startup time. */
import { toolPath } from '@tidelog/harness';

export function java(...args: readonly string[]): { readonly program: 'java'; readonly args: string[] } {
  const flags = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', toolPath('kafka')];
  return { program: 'java', args: [...flags, ...args] };
}
