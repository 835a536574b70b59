/**
 * `tidelog demo`: runs three brokers with the traffic of a small shop. The user can kill a broker and watch a counter
 * that is computed by reading the orders back.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { NodeRandom, randomUuid } from '@tidelog/base';
import type { Command } from 'commander';
import { Shop, type AuditResult } from '../demo/shop.ts';
import { BrokerProcess } from '../dev/broker-process.ts';
import type { BrokerPorts } from '../dev/core/port-plan.ts';
import { createDirectories } from '../dev/data-directory.ts';
import { findPorts, skippedPortMessages } from '../dev/port-probe.ts';
import { wholeNumber } from '../support/common-options.ts';
import { invocation } from '../support/invocation.ts';
import { StatusLine } from '../support/status-line.ts';

interface Demo {
  readonly cluster: DemoCluster;
  readonly shop: Shop;
  readonly status: StatusLine;
  /** Aborts when the user quits. */
  readonly signal: AbortSignal;
}

const downtimeMs = 5000;
const ctrlC = '\u0003';

export function addDemo(program: Command): void {
  program
    .command('demo')
    .description('run three brokers with live traffic, and kill one to see that no record is lost')
    .option('--port <n>', 'first port to use (default: 9092, or the next free port)', wholeNumber)
    .addHelpText(
      'after',
      `\nAll data is temporary. Press k to kill a broker and q to quit.\n\nExample:\n  ${invocation('demo')}`,
    )
    .action(runDemo);
}

async function runDemo({ port }: { readonly port?: string }): Promise<void> {
  const plan = await findPorts(3, port === undefined ? undefined : Number(port));
  for (const line of skippedPortMessages(plan)) console.log(line);
  const quit = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => quit.abort());
  const status = new StatusLine(process.stdout);
  status.show('Starting three brokers...');
  const bootstrap = plan.brokers.map(({ kafka }) => `localhost:${kafka}`).join(',');
  await using cluster = new DemoCluster(plan.brokers);
  await using shop = new Shop(bootstrap);
  await Promise.all([1, 2, 3].map((nodeId) => cluster.start(nodeId)));
  await shop.createTopics();
  status.clear();
  console.log(`Three brokers are running, and a small shop is writing orders to them.
Bootstrap: ${bootstrap}
Console:   http://localhost:${plan.brokers[0]?.admin}

Press k to kill a broker with SIGKILL, or q to quit.
The counter reads all orders back and compares them with the acknowledged ones.
`);
  const demo = { cluster, shop, status, signal: quit.signal };
  using _ = handleKeys(demo, quit);
  const traffic = shop.run(quit.signal).finally(() => quit.abort());
  // A signal from the terminal may have stopped the brokers too, so the last audit must not wait for them forever.
  const deadline = new Promise<undefined>((resolve) => {
    quit.signal.addEventListener('abort', () => void setTimeout(() => resolve(undefined), 30_000).unref());
  });
  const result = await Promise.race([Promise.all([traffic, showAudits(demo)]).then(() => shop.audit()), deadline]);
  status.clear();
  if (result === undefined) throw new Error('cannot read the orders back: the brokers do not respond');
  console.log(`Final count: ${summaryOf(result)}`);
  if (result.lost + result.duplicated > 0) process.exitCode = 1;
}

async function showAudits({ shop, status, signal }: Demo): Promise<void> {
  while (!signal.aborted) {
    const startedAt = performance.now();
    status.show(summaryOf(await shop.audit()));
    // Each audit reads the whole topic, so it runs less often as the topic grows.
    await sleep(Math.min(5000, 200 + performance.now() - startedAt), undefined, { signal }).catch(() => undefined);
  }
}

function summaryOf({ acknowledged, lost, duplicated }: AuditResult): string {
  return `${acknowledged.toLocaleString('en-US')} acknowledged, ${lost} lost, ${duplicated} duplicated`;
}

function handleKeys(demo: Demo, quit: AbortController): Disposable {
  const { stdin } = process;
  let isBrokerDown = false;
  const onKey = (key: string): void => {
    if (key === 'q' || key === ctrlC) return quit.abort();
    if (key !== 'k') return;
    if (isBrokerDown)
      return demo.status.printAbove('Wait for the restart. A cluster of three survives the loss of one broker.');
    isBrokerDown = true;
    killAndRestart(demo).then(
      () => (isBrokerDown = false),
      (error: unknown) => quit.signal.aborted || demo.status.printAbove(String(error)),
    );
  };
  if (stdin.isTTY) stdin.setRawMode(true);
  stdin.setEncoding('utf8').on('data', (keys: string) => keys.split('').forEach(onKey));
  return { [Symbol.dispose]: () => void (stdin.isTTY ? stdin.setRawMode(false) : stdin).destroy() };
}

/** Kills broker 2 or 3, whichever leads more partitions. Broker 1 is spared because it serves the console. */
async function killAndRestart({ cluster, shop, status, signal }: Demo): Promise<void> {
  const leaders = await shop.leaders();
  const ledBy = (nodeId: number): number => leaders.filter((id) => id === nodeId).length;
  const nodeId = ledBy(3) > ledBy(2) ? 3 : 2;
  await cluster.kill(nodeId);
  status.printAbove(
    `Killed broker ${nodeId}, the leader of ${ledBy(nodeId)} of the ${leaders.length} partitions of "orders".`,
  );
  await sleep(downtimeMs, undefined, { signal });
  await cluster.start(nodeId);
  status.printAbove(`Restarted broker ${nodeId}.`);
}

/** The three broker processes of `tidelog demo`, with their data in a temporary directory. */
class DemoCluster implements AsyncDisposable {
  readonly #ports: readonly BrokerPorts[];
  readonly #data = mkdtempSync(join(tmpdir(), 'tidelog-demo-'));
  readonly #clusterId = randomUuid(new NodeRandom());
  readonly #brokers = new Map<number, BrokerProcess>();

  constructor(ports: readonly BrokerPorts[]) {
    this.#ports = ports;
    createDirectories(this.#data, ports.length);
  }

  /** Starts or restarts a broker. Resolves when it is ready, and rejects if it exits first. */
  async start(nodeId: number): Promise<void> {
    let lastProblem = 'it logged no error';
    const broker = new BrokerProcess({
      nodeId,
      ports: this.#ports,
      data: this.#data,
      clusterId: this.#clusterId,
      // Return the leadership to a restarted broker quickly, so that the next kill has an effect too.
      overrides: ['leader.imbalance.check.interval.seconds=2'],
      onLine: (line) => (lastProblem = line),
    });
    this.#brokers.set(nodeId, broker);
    await Promise.race([broker.ready, broker.ended]);
    if (!broker.isRunning) throw new Error(`broker ${nodeId} exited during startup: ${lastProblem}`);
  }

  async kill(nodeId: number): Promise<void> {
    const broker = this.#brokers.get(nodeId);
    broker?.stop({ now: true });
    await broker?.ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(Array.from(this.#brokers.keys(), (nodeId) => this.kill(nodeId)));
    rmSync(this.#data, { recursive: true, force: true });
  }
}
