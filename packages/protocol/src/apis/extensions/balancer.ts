/** The APIs of the balancer, which moves replicas between brokers. They are specific to Tidelog. */
import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, string, struct } from '../../schema/field.ts';

/** Why the balancer moves replicas, with the most urgent cause first. */
export const moveCauses = ['lost-broker', 'replication-factor', 'drain', 'disk-usage', 'rebalance'] as const;
export type MoveCause = (typeof moveCauses)[number];

/** Why a move does not start or complete. docs/operate/balancer.md describes each obstacle. */
export type Obstacle =
  | 'paused'
  | 'settling'
  | 'broker-unavailable'
  | 'too-few-brokers'
  | 'racks'
  | 'disk-space'
  | 'replica-limit'
  | 'no-leader'
  | 'reassignment'
  | 'stalled';

/** The most moves that a response lists. Its totals count all of them. */
export const maxListedMoves = 1000;

const plan = {
  // The remaining work for each MoveCause that has any, including the moves in progress.
  totals: array({ cause: string(), partitions: int32(), inProgress: int32(), newReplicas: int32(), bytes: int64() }),
  // The moves in progress, followed by the planned ones. `bytes` is what remains to be copied.
  moves: array({
    topic: string(),
    partition: int32(),
    cause: string(),
    from: array(int32()),
    to: array(int32()),
    bytes: int64(),
    isStarted: boolean(),
  }),
  waits: array({
    cause: string(),
    // An Obstacle.
    obstacle: string(),
    // Complete sentences that name no topic.
    message: string(),
    // The command that resolves the wait, or empty.
    command: string(),
    // False if the wait ends without an operator.
    needsOperator: boolean(),
    // The number of waiting partitions and the first few of them. It is 0 if the whole cause waits.
    partitionCount: int32(),
    partitions: array({ topic: string(), partition: int32() }),
  }),
};

const load = { replicas: int32(), leaders: int32(), bytes: int64() };

/** Returns the stored intentions, and the plan of the balancer's latest round. It plans nothing, so it is cheap. */
export const DescribeBalancer = api('DescribeBalancer', {
  key: 1019,
  versions: [0, 0],
  flexibleSince: 0,

  request: {},
  response: {
    errorCode: int16(),
    errorMessage: string({ default: '' }),
    // The value of balancer.mode.
    mode: string({ default: '' }),
    // The value of balancer.throttled.rate.
    throttle: int64({ default: -1 }),
    // An intention is listed from the commit of its request until its last move has completed.
    drainingBrokers: array(int32()),
    joiningBrokers: array(int32()),
    isRebalanceRequested: boolean({ default: false }),
    replicationFactors: array({ topic: string(), replicationFactor: int32() }),
    // The value to which min.insync.replicas is raised after the replication factors, or 0.
    minInsyncReplicas: int32({ default: 0 }),
    // Each `cancelAll` increments it. An intention that disappears while it stays the same was fulfilled.
    cancellations: int32({ default: 0 }),
    // The cordoned brokers that have no replicas.
    drainedBrokers: array(int32()),
    // False until a round has planned the current intentions. The plan can be outdated or empty until then.
    isPlanned: boolean({ default: false }),
    ...plan,
  },
});

/** Adds to the balancer's intentions, or cancels them. The request can be repeated. */
export const AlterBalancer = api('AlterBalancer', {
  key: 1020,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    // Returns the plan that would result, and stores nothing. The controller responds with
    // COORDINATOR_LOAD_IN_PROGRESS until the brokers have reported their log sizes, which takes a few seconds.
    validateOnly: boolean({ default: false }),
    // Deletes all intentions, which cancels their moves. Cordons remain. The fields below apply afterward.
    cancelAll: boolean({ default: false }),
    // Cordons these brokers, and moves their replicas to other brokers.
    drainBrokers: array(int32()),
    rebalance: boolean({ default: false }),
    replicationFactors: array({ topic: string(), replicationFactor: int32() }),
    // Unless 0, raises all topics to this replication factor, rebalances, and then raises min.insync.replicas.
    growTo: int32({ default: 0 }),
  },
  response: {
    errorCode: int16(),
    errorMessage: string({ default: '' }),
    // The remaining fields are empty without `validateOnly`.
    ...plan,
    brokers: array({
      brokerId: int32(),
      rack: string({ nullable: true }),
      before: struct(load),
      after: struct(load),
    }),
  },
});
