/**
 * The files in which a mistake could lose, repeat, misroute or expose a record, a job or an offset. `npm run mutate`
 * without a path mutates them, one group at a time. Add a file here when you add such a rule.
 */
export interface SafetyGroup {
  /** The folder to which the other paths are relative. */
  readonly folder: string;
  /** Files, folders or globs. */
  readonly sources: readonly string[];
  /** The unit tests of the same package that guard the sources. By default, those in the sources' folders. */
  readonly tests?: readonly string[];
}

/** The groups by name. `npm run mutate -- <name>` runs one of them. */
export const safetyGroups: Readonly<Record<string, SafetyGroup>> = {
  // Storage and consensus
  'log-producers': { folder: 'packages/log/src/core', sources: ['producers'] },

  // Replication and coordination
  replication: { folder: 'packages/broker/src/replication', sources: ['core'] },

  // Clients, queues, the mirror and security
  producer: { folder: 'packages/client/src/producer/core', sources: ['*.ts'], tests: ['!(*-model).test.ts'] },
  'consumer-offsets': {
    folder: 'packages/client/src',
    sources: [
      'consumer/core/{commit-state,fetch-session,fetch-state,lazy-subset,progress}.ts',
      'cluster/core/cluster-image.ts',
      'queue/core/{await-session,due-time,retry-policy}.ts',
      'table/core',
    ],
    tests: ['consumer/core/{commit,fetch,lazy,progress}*', '{cluster,queue,table}/core'],
  },
  'consumer-buffers': {
    folder: 'packages/client/src/consumer',
    sources: ['{assigned-partitions,batch-queue,batch-range,partition-buffer}.ts'],
    tests: ['{assigned-partitions,partition-buffer}.*'],
  },
  'consumer-membership': {
    folder: 'packages/client/src/consumer/core',
    sources: ['{assignment,classic-member,consumer-member,subscription-bytes}.ts', 'assignors'],
    tests: ['*-member.*', 'subscription-bytes.test.ts', 'assignors'],
  },
  'share-consumer': {
    folder: 'packages/client/src/share/core',
    sources: ['{acknowledgements,acquired-records,partition-locks,share-session}.ts'],
  },
  queues: {
    folder: 'packages/queues/src/core',
    sources: ['{interruptions,queue-core,queue-records,receipts,retention}.ts'],
  },
  'queue-tables': { folder: 'packages/queues/src/core', sources: ['{hash-index,job-lists,job-table,schedules}.ts'] },
  'mirror-copy': {
    folder: 'packages/mirror/src/core',
    sources: ['{batch-builder,batch-encoder,checkpoint,fetched-batches,locator,mirrored-partition,offset-map}.ts'],
  },
  'mirror-cutover': {
    folder: 'packages/mirror/src/core',
    sources: ['{offset-commits,partition-start,record-comparison,topic-settings}.ts'],
  },
  authorization: {
    folder: 'packages/security/src/authorizer',
    sources: ['core', '{dead-letter-access,standard-authorizer}.ts'],
  },
  authentication: {
    folder: 'packages',
    sources: [
      'net/src/sasl/core',
      'security/src/{authentication,tls}/core',
      'security/src/sasl/core/{oauthbearer,plain,scram-*}.ts',
    ],
  },
  registry: {
    folder: 'packages/registry/src',
    sources: ['core/{decisions,registry-state}.ts', 'registry-log.ts'],
    tests: ['{registry-log,routes}.test.ts'],
  },
  operations: {
    folder: 'packages/operations/src',
    sources: ['cluster/core', 'configs/core', 'records/core/dead-letters.ts'],
  },
  // Mostly integration tests and the simulator guard the following groups, so their scores are low.
  'queue-requests': {
    folder: 'packages/queues/src',
    sources: ['job-delivery.ts', 'queue-{handlers,log,manager,partition,request}.ts'],
    tests: ['*.test.ts'],
  },
  'producer-requests': {
    folder: 'packages/client/src/producer',
    sources: ['{produce-sender,producer,topic-appender,transaction*}.ts'],
    tests: ['*.test.ts'],
  },
  'consumer-requests': {
    folder: 'packages/client/src/consumer',
    sources: ['{consumer-runtime,fetcher,leader-confirmation,positions}.ts', 'group/{committer,rebalancer}.ts'],
    tests: ['*.test.ts'],
  },
  'consumer-handlers': {
    folder: 'packages/client/src/consumer',
    sources: [
      'handlers/{batch-collector,batch-run,dead-letters,failure-policy,handler-run}.ts',
      'message-{batch,loop,stream}.ts',
      'transform',
    ],
    tests: ['transform'],
  },
  'workers-and-tables': {
    folder: 'packages/client/src',
    sources: [
      'queue/{job-runner,replacement-order,shared-adds,worker}.ts',
      'share/share-{consumer,fetcher}.ts',
      'table/{log-reader,table}.ts',
    ],
  },
  'mirror-requests': {
    folder: 'packages/mirror/src',
    sources: [
      '{acl-sync,copier,copy-round,cutover,group-sync,journal,kept-offsets,standby,topic-planner,topic-sync}.ts',
    ],
  },
  credentials: {
    folder: 'packages',
    sources: [
      'net/src/sasl/server-authenticator.ts',
      'security/src/authentication/{authenticator,bearer-tokens,user-authenticator}.ts',
      'security/src/sasl/{delegation-tokens,server-mechanisms}.ts',
    ],
  },
  'admin-tools': {
    folder: 'packages',
    sources: [
      'cli/src/schemas/core',
      'console/src/records/core',
      'operations/src/cluster/{accept-loss,reset-offsets}.ts',
      'operations/src/records/{record-filter,core/filter-expression,core/json-path}.ts',
    ],
    tests: ['operations/src/records'],
  },
};
