/**
 * Runs Apache Kafka's perf tools and parses their summary lines. Payloads are read from a file, because generating
 * random ones costs ProducerPerformance more than sending them.
 */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { javaArguments, type KafkaJars } from './kafka-jars.ts';

export interface PerfLoad {
  readonly recordBytes: number;
  readonly records: number;
}

export interface PerfTarget {
  readonly bootstrap: string;
  readonly topic: string;
  readonly jars: KafkaJars;
}

/** Runs ProducerPerformance and returns the records per second that it reports. */
export async function producePerf(to: PerfTarget, load: PerfLoad, settings: readonly string[]): Promise<number> {
  const properties = ['--command-property', `bootstrap.servers=${to.bootstrap}`, ...settings];
  const payload = ['--payload-file', payloadFile(load.recordBytes)];
  const args = ['--topic', to.topic, '--num-records', `${load.records}`, '--throughput', '-1', ...payload];
  const output = await runTool(to.jars, ['org.apache.kafka.tools.ProducerPerformance', ...args, ...properties]);
  // The last line has the form "500000 records sent, 251509.1 records/sec (24.0 MB/sec), ...".
  const last = [...output.matchAll(/^(\d+) records sent, ([\d.]+) records\/sec/gm)].at(-1);
  if (last === undefined || Number(last[1]) !== load.records)
    throw new Error(`unexpected ProducerPerformance output: ${output}`);
  return Number(last[2]);
}

/** Runs ConsumerPerformance and returns its fetch rate in records per second, which excludes joining the group. */
export async function consumePerf(from: PerfTarget, records: number): Promise<number> {
  const where = ['--bootstrap-server', from.bootstrap, '--topic', from.topic];
  const limits = ['--num-records', `${records}`, '--hide-header', '--timeout', '15000'];
  const output = await runTool(from.jars, ['org.apache.kafka.tools.ConsumerPerformance', ...where, ...limits]);
  const fields = output
    .split('\n')
    .map((line) => line.split(',').map((field) => field.trim()))
    .findLast((line) => line.length >= 10);
  if (Number(fields?.[4]) >= records) return Number(fields?.[9]);
  throw new Error(`ConsumerPerformance did not receive all ${records} records: ${output}`);
}

/** Writes 100 random payloads of the given size to a file, one per line, and returns its path. */
function payloadFile(recordBytes: number): string {
  const file = join(tmpdir(), `payload-${recordBytes}`);
  const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
  const letter = (): string => letters[Math.floor(Math.random() * letters.length)] ?? '';
  const line = (): string => `${Array.from({ length: recordBytes }, letter).join('')}\n`;
  writeFileSync(file, Array.from({ length: 100 }, line).join(''));
  return file;
}

function runTool(jars: KafkaJars, args: readonly string[]): Promise<string> {
  const child = spawn('java', [...javaArguments(jars, '512M'), ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const keep = (chunk: Buffer): void => void (output += chunk.toString('utf8'));
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', () => resolve(output));
  });
}
