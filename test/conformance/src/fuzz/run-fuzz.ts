/**
 * One fuzz run. It spends a fifth of its time on the decoders in this process, and the rest on the socket of a real
 * broker that also serves a well-behaved canary client. The run fails if a decoder throws an unexpected error, the
 * broker exits or logs a stack trace, the canary receives a wrong response, memory grows without bound, or the broker's
 * event loop stalls.
 */
import type { NodeProcess } from '@tidelog/harness';
import { fuzzDecoders } from '@tidelog/protocol/testing';
import {
  retainedMebibytes,
  longestIterationMs,
  residentMebibytes,
  unexpectedFiles,
  suspiciousLines,
} from '../support/broker-health.ts';
import { Canary } from '../support/attacks/canary.ts';
import { startCluster } from '../support/start-cluster.ts';
import { SocketWalks } from './socket-walks.ts';

export interface FuzzRun {
  readonly seed: number;
  readonly durationMs: number;
  /** If set, replays only the random request sequence (walk) with this number. See socket-walks.ts. */
  readonly walk?: number;
  readonly onProgress?: (line: string) => void;
}

export interface FuzzRunReport {
  readonly text: string;
  readonly failures: readonly string[];
  /**
   * The number of the first request sequence (walk) that may have caused the failure, or undefined if nothing failed.
   * Walks run concurrently in groups, so any walk of the last group could be the cause.
   */
  readonly failedWalk: number | undefined;
}

const decoderSlice = 1000;
const walksAtOnce = 16;
/**
 * The limit on the growth of retained memory. Growth is measured from the end of the warm-up, by which time the codecs
 * for all API versions have been compiled.
 */
const growthMaxMebibytes = 64;
/**
 * Limit on the growth of resident memory. It is higher than the limit on retained memory, because the server lets V8's
 * heap grow to four times the size that survives a collection. Observed values range from 10 to 90 MiB.
 */
const residentGrowthMaxMebibytes = 256;
const warmUpShare = 1 / 4;
/** Limit on the canary's p99 latency, which must hold even on a slow machine. */
const canaryP99MaxMs = 500;
/** Limit on the CPU time of one event loop iteration, normally under 50 ms. Module loading at startup is excluded. */
const iterationMaxMs = 200;

export async function runFuzz(run: FuzzRun): Promise<FuzzRunReport> {
  const failures: string[] = [];
  const decoders = run.walk === undefined ? await overDecoders(run, failures) : 'decoders: skipped';
  run.onProgress?.(decoders);
  const { text, failedWalk } = await overSocket(run, failures);
  return { text: `${decoders}\n${text}`, failures, failedWalk };
}

async function overDecoders({ seed, durationMs }: FuzzRun, failures: string[]): Promise<string> {
  const end = performance.now() + durationMs / 5;
  let rounds = 0;
  let rejected = 0;
  let slowestMs = 0;
  while (performance.now() < end && failures.length === 0) {
    try {
      const report = await fuzzDecoders({ seed, rounds: decoderSlice, first: rounds });
      rejected += report.messages.rejected + report.batches.rejected;
      slowestMs = Math.max(slowestMs, report.slowestRoundMs);
    } catch (error) {
      failures.push(String(error));
    }
    rounds += decoderSlice;
  }
  const slowest = Math.round(slowestMs);
  return `decoders: ${rounds} mutations, ${rejected} rejected, crashes ${failures.length}, slowest ${slowest} ms`;
}

async function overSocket(run: FuzzRun, failures: string[]): Promise<{ text: string; failedWalk: number | undefined }> {
  await using cluster = await startCluster({ brokers: 1, probe: true });
  const node = cluster.node(1);
  const pid = node.pid;
  const canary = new Canary(node.port);
  const walks = await SocketWalks.over(node.port, run.seed);
  await canary.served();
  const servedAt = Date.now();
  const socketMs = (run.durationMs * 4) / 5;
  const warmAt = performance.now() + socketMs * warmUpShare;
  const end = performance.now() + socketMs;
  let warm: Memory | undefined;
  let next = run.walk ?? 0;
  let suspicious: string[] = [];
  let reportAt = performance.now() + 10_000;
  do {
    const numbers = Array.from({ length: run.walk === undefined ? walksAtOnce : 1 }, () => next++);
    await Promise.all(numbers.map((number) => walks.walk(number)));
    if (!node.isRunning) break;
    if (performance.now() >= warmAt) warm ??= await memoryOf(node);
    if (performance.now() < reportAt) continue;
    reportAt += 10_000;
    suspicious = suspiciousLines(node.output());
    run.onProgress?.(`${walks.summary()}, resident ${Math.round(residentMebibytes(pid))} MiB`);
  } while (performance.now() < end && run.walk === undefined && suspicious.length === 0);
  const ended = !node.isRunning;
  if (ended) failures.push(`the broker exited: ${node.output().slice(-2000)}`);
  const growth = ended || warm === undefined ? { retained: 0, resident: 0 } : growthOf(warm, await memoryOf(node));
  if (growth.retained > growthMaxMebibytes) failures.push(`retained memory grew by ${growth.retained} MiB`);
  if (growth.resident > residentGrowthMaxMebibytes) failures.push(`resident memory grew by ${growth.resident} MiB`);
  const iterationMs = longestIterationMs(node.output(), servedAt);
  if (iterationMs > iterationMaxMs)
    failures.push(`an event loop iteration took ${iterationMs} ms, limit ${iterationMaxMs} ms`);
  const { failures: seen, rounds, p99Ms, maxMs } = await canary.end();
  failures.push(...seen.map((failure) => `canary: ${failure}`));
  if (p99Ms > canaryP99MaxMs) failures.push(`canary: p99 latency ${p99Ms} ms, limit ${canaryP99MaxMs} ms`);
  failures.push(...suspiciousLines(node.output()).map((line) => `suspicious log line: ${line.slice(0, 1500)}`));
  failures.push(
    ...unexpectedFiles(node).map((name) => `unexpected file in the node's directory: ${JSON.stringify(name)}`),
  );
  const text =
    `socket: ${walks.summary()}, crashes ${ended ? 1 : 0}, RSS growth ${growth.resident} MiB since the warm-up ` +
    `(${growth.retained} MiB retained), longest event loop iteration ${iterationMs} ms, canary ${rounds} rounds, p99 ` +
    `${p99Ms} ms, max ${maxMs} ms`;
  return { text, failedWalk: failures.length > 0 ? Math.max(0, next - walksAtOnce) : undefined };
}

interface Memory {
  readonly retained: number;
  readonly resident: number;
}

async function memoryOf(node: NodeProcess): Promise<Memory> {
  const resident = residentMebibytes(node.pid);
  return { retained: await retainedMebibytes(node), resident };
}

function growthOf(before: Memory, after: Memory): Memory {
  return {
    retained: Math.round(after.retained - before.retained),
    resident: Math.round(after.resident - before.resident),
  };
}
