/** The views of the balancer: its state, and the preview of a request. See docs/operate/balancer.md. */
import { Type } from 'typebox';
import { count, textOrNull, type Shape } from './shape.ts';

const brokers = (description: string) => Type.Array(count(), { description });
const cause = Type.String({ description: 'lost-broker, replication-factor, drain, disk-usage or rebalance' });

const BalancerWait = Type.Object({
  cause,
  obstacle: Type.String({ description: 'A stable identifier such as disk-space. See docs/operate/balancer.md' }),
  message: Type.String(),
  command: Type.String({ description: 'The command that resolves the wait, or empty' }),
  needsOperator: Type.Boolean({ description: 'False if the wait ends without an operator' }),
  partitionCount: count('The number of waiting partitions, or 0 if the whole cause waits'),
  partitions: Type.Array(Type.Object({ topic: Type.String(), partition: count() }), { description: 'The first few' }),
});
export type BalancerWait = Shape<typeof BalancerWait>;

const BalancerWork = Type.Object({
  cause,
  partitions: count('The partitions that remain, including those in progress'),
  inProgress: count(),
  newReplicas: count(),
  bytes: count('The bytes that remain to be copied'),
});
export type BalancerWork = Shape<typeof BalancerWork>;

export const BalancerView = Type.Object({
  mode: Type.String({ description: 'The value of balancer.mode' }),
  throttle: count('The bytes per second at which each broker sends and receives new replicas'),
  drainingBrokers: brokers('The brokers whose drain is requested and incomplete'),
  drainedBrokers: brokers('The cordoned brokers that have no replicas'),
  joiningBrokers: brokers('The brokers that cause a rebalance once they are active, if balancer.mode is auto'),
  isRebalanceRequested: Type.Boolean(),
  replicationFactors: Type.Array(Type.Object({ topic: Type.String(), replicationFactor: count() })),
  minInsyncReplicas: count('The value to which min.insync.replicas is raised after the replication factors, or 0'),
  isPlanned: Type.Boolean({ description: 'False while the totals and waits can be outdated' }),
  totals: Type.Array(BalancerWork),
  waits: Type.Array(BalancerWait),
});
export type BalancerView = Shape<typeof BalancerView>;

const BrokerLoad = Type.Object({
  replicas: count(),
  leaders: count('The partitions that prefer the broker as leader'),
  bytes: count(),
});

export const PlanPreview = Type.Object({
  partitions: count('The partitions whose replicas or preferred leader would change'),
  inProgress: count('The reassignments that have already started'),
  newReplicas: count('The replicas that would be copied to another broker'),
  bytes: count('The total size of the new replicas'),
  brokers: Type.Array(
    Type.Object({
      nodeId: count(),
      rack: textOrNull(),
      leading: Type.Optional(count('The partitions that the broker leads now')),
      before: BrokerLoad,
      after: BrokerLoad,
    }),
  ),
  totals: Type.Array(BalancerWork),
  waits: Type.Array(BalancerWait),
});
export type PlanPreview = Shape<typeof PlanPreview>;
