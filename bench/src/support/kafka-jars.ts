/** Locates Apache Kafka's jars and provides the JVM flags of its start script. */
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findTool } from '@tidelog/harness';

export interface KafkaJars {
  readonly classPath: string;
}

/** Returns Kafka's jars, or the reason why they are unavailable. Benchmarks that need them are then skipped. */
export function findKafka(): KafkaJars | { readonly missing: string } {
  const classPath = findTool('kafka');
  return typeof classPath === 'string' ? { classPath } : classPath;
}

/** Returns the JVM arguments that bin/kafka-run-class.sh and kafka-server-start.sh use. */
export function javaArguments({ classPath }: KafkaJars, heap = '1G'): string[] {
  const logging = join(tmpdir(), 'tidelog-bench-log4j2.properties');
  writeFileSync(logging, 'rootLogger.level=warn\n');
  return [
    `-Xmx${heap}`,
    `-Xms${heap}`,
    '-server',
    '-XX:+UseG1GC',
    '-XX:MaxGCPauseMillis=20',
    '-XX:InitiatingHeapOccupancyPercent=35',
    '-XX:+ExplicitGCInvokesConcurrent',
    // An idle compiler thread must not exit, because its CPU time would disappear from `jitSeconds`.
    '-XX:-UseDynamicNumberOfCompilerThreads',
    '-Djava.awt.headless=true',
    `-Dlog4j2.configurationFile=${logging}`,
    '-cp',
    classPath,
  ];
}
