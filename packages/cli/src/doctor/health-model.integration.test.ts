/** Breaks clusters and checks the cause and the advice in `doctor`, the console, `/readyz` and the alerts. */
import { readFileSync } from 'node:fs';
import { causes, diagnose, type Cause, type Finding } from '@tidelog/operations';
import { expect, test, vi } from 'vitest';
import { BreakableCluster } from '../testing/breakable-cluster.ts';
import { ignoreExisting, situations, type Expected } from '../testing/failure-situations.ts';
import { runCommand } from '../testing/formatted-nodes.ts';
import { examine } from './examine.ts';

// All clusters share one event loop. With more of them, a busy machine makes their requests time out.
vi.setConfig({ maxConcurrency: 5 });

const rules = readFileSync(new URL('../../../../deploy/alerts.yml', import.meta.url), 'utf8');

function checkFindings(findings: readonly Finding[], expected: readonly Expected[]): void {
  for (const { cause, problem, remedy } of expected) {
    const texts = { problem: expect.stringMatching(problem), remedy: expect.stringMatching(remedy) };
    expect(findings).toContainEqual(expect.objectContaining({ cause, ...texts }));
  }
  // The first finding is the console's verdict. A note has no rank, so a slow machine's warnings may precede it.
  const first = expected[0]?.cause;
  if (first !== undefined && causes[first].severity !== 'info') expect(findings[0]?.cause).toBe(first);
  const wrongAdvice = findings.filter(({ remedy }) => remedy.includes('advertised.listeners'));
  if (first !== 'advertised-listener') expect(wrongAdvice).toEqual([]);
}

test.concurrent.for(situations)('$name', async (situation) => {
  await using cluster = await BreakableCluster.start(situation);
  const repeat = await situation.inflict?.(cluster);
  const { port, httpPort } = cluster.node(1);
  const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${httpPort}${path}`);
  const { expected, onConsole = expected, onNode = expected, brokerStates } = situation;
  // /readyz and the alerts omit notes.
  const alerting = onNode.filter(({ cause }) => causes[cause].severity !== 'info');
  const checks = {
    async doctor() {
      checkFindings(diagnose(await examine({ bootstrapServer: `127.0.0.1:${port}`, timeout: '2500' })), expected);
    },
    async console() {
      const view = await cluster.view();
      checkFindings(view.findings, onConsole);
      if (brokerStates !== undefined) expect(view.brokers.map(({ state }) => state)).toEqual(brokerStates);
      expect(view.offline === undefined).toBe(expected[0]?.cause === 'no-quorum');
    },
    async readyz() {
      const response = await get('/readyz');
      const { warnings = [] } = (await response.json()) as { warnings?: string[] };
      for (const { problem, remedy } of alerting) {
        expect(warnings.find((text) => problem.test(text))).toMatch(new RegExp(remedy.source.replace('^', '')));
      }
      // A finding must not take a serving node out of a load balancer. A controller that knows of no quorum leader
      // is not serving, and whether node 1 still remembers one depends on its role before the failure.
      if (expected[0]?.cause !== 'no-quorum') expect(response.status).toBe(200);
    },
    async alerts() {
      const metrics = await (await get('/metrics')).text();
      for (const { cause } of alerting) {
        expect(metrics).toMatch(new RegExp(`^tidelog_health_findings\\{cause="${cause}"\\} [1-9]`, 'm'));
      }
    },
  };
  let repeated: Promise<unknown> | undefined;
  const untilPasses = (check: () => Promise<void>): Promise<void> =>
    vi.waitFor(
      async () => {
        if (typeof repeat === 'function')
          await (repeated ??= Promise.resolve(repeat()).finally(() => (repeated = undefined)));
        await check();
      },
      { timeout: 90_000, interval: 250 },
    );
  await Promise.all(Object.values(checks).map(untilPasses));
});

test('a hung disk is named after its broker is demoted, and "brokers list" shows the demotion', async () => {
  await using cluster = await BreakableCluster.start({
    nodes: 3,
    settings: () => ({ 'self.healing.enable': true, 'self.healing.timeout.ms': 2000 }),
  });
  const bootstrapServer = `127.0.0.1:${cluster.node(1).port}`;
  const findings = async () => diagnose(await examine({ bootstrapServer, timeout: '2500' }));
  const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 90_000, interval: 500 });
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[3, 1, 2]], config: { 'flush.before.ack': true } } });
  const producer = cluster.kafka.producer();
  await producer.send('orders', { value: 'before' });
  await poll(async () => (await findings()).filter(({ severity }) => severity !== 'info')).toEqual([]);

  cluster.node(3).faults.disk = 'hung';
  await producer.send('orders', { value: 'during' });
  await poll(async () => (await findings()).slice(0, 2)).toMatchObject([
    { cause: 'disk-hung', nodeId: 3 },
    { cause: 'broker-demoted', nodeId: 3 },
  ]);
  const reason = 'its file operations stall or fail';
  await poll(() => cluster.view()).toMatchObject({
    brokers: [{ nodeId: 1 }, { nodeId: 2 }, { state: 'degraded', demotion: reason }],
  });
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand('brokers', 'list', '--bootstrap-server', bootstrapServer);
  expect(log.mock.calls.join('\n')).toContain(`demoted: ${reason}`);
});

test('the reports of the other nodes include the disk state that a controller listener returns', async () => {
  await using cluster = await BreakableCluster.start({ nodes: 2 });
  cluster.node(2).faults.createError = 'EACCES';
  const flags = { bootstrapServer: `127.0.0.1:${cluster.node(1).port}`, timeout: '2500' };
  await expect
    .poll(async () => (await examine(flags)).reports[0]?.voters.find(({ id }) => id === 2)?.disks, {
      timeout: 90_000,
      interval: 500,
    })
    .toMatchObject({ directories: [{ writeTest: { error: { code: 'EACCES' } } }] });
});

test('the layout for many cores survives the loss of a host, and a misplaced topic is reported', async () => {
  await using cluster = await BreakableCluster.start({
    nodes: 6,
    controllers: 3,
    settings: ({ nodeId }) => ({
      'broker.rack': `host-${nodeId % 3}`,
      'health.stall.ms': 30_000,
      'self.healing.enable': true,
    }),
  });
  const topics = { orders: { partitions: 6, replicationFactor: 3 }, misplaced: { assignment: [[1, 4, 2]] } };
  await cluster.kafka.admin.createTopics(topics).catch(ignoreExisting);
  const risks = async () => {
    const findings = diagnose(
      await examine({ bootstrapServer: `127.0.0.1:${cluster.node(1).port}`, timeout: '30000' }),
    );
    return findings.filter(({ cause }) => cause === 'low-redundancy').map(({ problem }) => problem);
  };
  await expect
    .poll(risks, { timeout: 90_000, interval: 500 })
    .toEqual([expect.stringMatching(/of rack host-1, .* 1 partition would fall below .*: misplaced-0\.$/)]);

  for (const id of [1, 4]) cluster.node(id).process.kill();
  const producer = cluster.kafka.producer();
  await Promise.all([0, 1, 2, 3, 4, 5].map((partition) => producer.send('orders', { partition, value: 'after' })));
});

test('the alerts select every cause that a node can detect, except notes', () => {
  const selected = Array.from(rules.matchAll(/cause=~?"([\w|-]+)"/g), ([, names = '']) => names.split('|')).flat();
  // Only a client detects the first. The alerts for the others use metrics that name the obstacle, group or error.
  const exempt = [
    'cannot-connect',
    'balancer-blocked',
    'group-slow',
    'records-skipped',
    'requests-rejected',
  ] satisfies Cause[];
  const problems = Object.entries(causes).flatMap(([cause, { severity }]) => (severity === 'info' ? [] : cause));
  // This note becomes a problem if it outlasts a deploy, which only the alert's delay can show.
  expect(new Set([...selected, ...exempt])).toEqual(new Set([...problems, 'frequent-rebalances']));
});
