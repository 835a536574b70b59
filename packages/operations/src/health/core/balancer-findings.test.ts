import { expect, test } from 'vitest';
import type { BalancerView, BalancerWait } from '../../views/balancer.ts';
import { balancerFindings, withDrainAdvice } from './balancer-findings.ts';
import { finding, redacted } from './causes.ts';
import type { NodeReport } from './node-report.ts';

const idle: BalancerView = {
  mode: 'auto',
  throttle: 1000,
  drainingBrokers: [],
  drainedBrokers: [],
  joiningBrokers: [],
  isRebalanceRequested: false,
  replicationFactors: [],
  minInsyncReplicas: 0,
  isPlanned: true,
  totals: [],
  waits: [],
};
const settling: BalancerWait = {
  cause: 'rebalance',
  obstacle: 'settling',
  message: 'A broker has just stopped.',
  command: '',
  needsOperator: false,
  partitionCount: 0,
  partitions: [],
};

const findingsOf = (wait: Partial<BalancerWait>) =>
  balancerFindings({
    bootstrap: [],
    brokers: [],
    reports: [],
    balancer: { ...idle, waits: [{ ...settling, ...wait }] },
  });

test('the wait of a rebalance for new brokers is not reported', () => {
  expect(findingsOf({})).toEqual([]);
});

test("the wait for a lost broker's delay is a note that offers its command", () => {
  expect(findingsOf({ cause: 'lost-broker', command: 'tidelog balancer drain 3' })).toMatchObject([
    { severity: 'info', remedy: 'If you do not want to wait, run "tidelog balancer drain 3".' },
  ]);
});

test('a wait that needs an operator is a warning, whose partitions are redacted', () => {
  const partitions = [{ topic: 'orders', partition: 0 }];
  const findings = findingsOf({ obstacle: 'no-leader', needsOperator: true, partitionCount: 4, partitions });
  expect(findings).toMatchObject([{ severity: 'warning', problem: expect.stringContaining('orders-0 and 3 more') }]);
  expect(JSON.stringify(findings.map(redacted))).not.toContain('orders');
});

test.for([
  [3, 'tidelog cluster unregister --id 3'],
  [2, 'start it'],
] as const)('with broker 3 drained, the advice for broker %i, which is down, is "%s"', ([nodeId, advice]) => {
  const examination = { bootstrap: [], brokers: [], reports: [], balancer: { ...idle, drainedBrokers: [3] } };
  expect(withDrainAdvice(finding('node-down', 'It is down.', { nodeId }), examination).remedy).toContain(advice);
});

test.each([
  { name: 'is not fenced', nodeId: 1, isFenced: false, isAdvised: false },
  { name: 'has sent its report', nodeId: 3, isFenced: true, isAdvised: false },
  { name: 'is fenced and silent', nodeId: 1, isFenced: true, isAdvised: true },
])('an unresponsive drained broker that $name may be unregistered: $isAdvised', ({ nodeId, isFenced, isAdvised }) => {
  const brokers = [{ id: 3, address: { host: 'kafka-3', port: 9092 }, isFenced }];
  const reports = [{ nodeId, brokers, voters: [] } as Partial<NodeReport> as NodeReport];
  const examination = { bootstrap: [], brokers: [], reports, balancer: { ...idle, drainedBrokers: [3] } };
  const { remedy } = withDrainAdvice(finding('node-unresponsive', 'It is slow.', { nodeId: 3 }), examination);
  expect(remedy.includes('unregister')).toBe(isAdvised);
});
