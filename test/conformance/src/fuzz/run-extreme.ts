/**
 * Sends valid but extreme requests as authenticated users to a broker with a 512 MiB heap. The run fails if the broker
 * exits, logs a stack trace, or spends more than 250 ms of CPU time in one event loop iteration.
 */
import { peakMebibytes, retainedMebibytes } from '../support/broker-health.ts';
import { servedApis, type ServedApi } from '../support/attacks/request-shapes.ts';
import { extremeRequest, type ExtremeRequest } from './extreme-requests.ts';
import { ExtremeTarget, type Listener } from './extreme-target.ts';

export interface ExtremeRun {
  readonly seed: number;
  readonly durationMs: number;
  /** Replays only the request with this number. */
  readonly request?: number | undefined;
  readonly onProgress?: ((line: string) => void) | undefined;
}

/** How long to wait for a response. Some requests legitimately wait longer, or have no response. */
const responseWaitMs = 3000;

/** Runs until the time is up or the broker exits. Adds each problem to `failures` and returns a summary. */
export async function runExtreme(run: ExtremeRun, failures: string[]): Promise<string> {
  await using target = await ExtremeTarget.start();
  const served = { port: await apisOf(target, 'port'), controllerPort: await apisOf(target, 'controllerPort') };
  const end = performance.now() + run.durationMs;
  let reportAt = performance.now() + 10_000;
  let sent = 0;
  let responses = 0;
  const summary = (): string =>
    `extreme: ${sent} requests, ${responses} with a response, longest event loop iteration ${target.longestMs} ms`;
  do {
    const number = run.request ?? sent;
    const request = extremeRequest({ served, topicIds: target.topicIds }, run.seed, number);
    sent++;
    if (await send(target, request)) responses++;
    const problems = await target.check();
    failures.push(...problems.map((problem) => `--request ${number} (${request.description}): ${problem}`));
    for (const problem of problems) run.onProgress?.(`request ${number} (${request.description}): ${problem}`);
    if (problems.some((problem) => problem.startsWith('the broker exited'))) return summary();
    if (performance.now() < reportAt) continue;
    reportAt += 10_000;
    run.onProgress?.(summary());
  } while (performance.now() < end && run.request === undefined);
  const retained = Math.round(await retainedMebibytes(target.node));
  return `${summary()}, peak RSS ${Math.round(peakMebibytes(target.node.pid))} MiB, ${retained} MiB retained`;
}

async function apisOf(target: ExtremeTarget, listener: Listener): Promise<ServedApi[]> {
  const client = await target.connect('admin', listener);
  return await servedApis(client).finally(() => client.destroy());
}

/** Returns true if the broker responds in time. */
async function send(target: ExtremeTarget, { user, listener, frame, connections }: ExtremeRequest): Promise<boolean> {
  const clients = await Promise.all(Array.from({ length: connections }, () => target.connect(user, listener)));
  for (const client of clients) client.send(frame);
  const frames = await Promise.all(clients.map((client) => client.nextFrame(responseWaitMs).catch(() => undefined)));
  for (const client of clients) client.destroy();
  return !frames.includes(undefined);
}
