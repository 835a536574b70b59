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
  'log-recovery-plans': {
    folder: 'packages/log/src/core',
    sources: ['recovery', 'segment-names.ts', 'segment-summary.ts', 'log-segments.ts'],
    tests: ['recovery/!(*.page).test.ts', '*segment*.test.ts'],
  },
  'log-compaction-rules': { folder: 'packages/log/src/core', sources: ['compaction'] },
  'log-admission': {
    folder: 'packages/log/src/core',
    sources: ['admission.ts', 'offset-gaps.ts', 'checked-bytes.ts', 'index-entries.ts'],
    tests: ['admission.test.ts', 'offset-gaps.test.ts', 'checked-bytes.test.ts', 'index-entries.test.ts'],
  },
  'tiering-plans': {
    folder: 'packages/tiering/src/core',
    sources: ['download-core.ts', 'download-plan.ts', 'upload-plan.ts'],
  },
  'backup-rules': {
    folder: 'packages/remote/src/backup/core',
    sources: [
      'checkpoint-draft.ts',
      'deletion-settings.ts',
      'entries.ts',
      'garbage.ts',
      'ownership.ts',
      'partitions.ts',
      'round.ts',
    ],
  },
  'backup-history': {
    folder: 'packages/remote/src/backup',
    sources: ['claims.ts', 'garbage-collector.ts', 'stored-backup.ts', 'tail-reader.ts'],
    tests: ['claims.test.ts', 'garbage-collector.test.ts', 'stored-backup.test.ts', 'tail-reader.test.ts'],
  },
  'raft-leader': {
    folder: 'packages/raft/src/core',
    sources: [
      'leader.ts',
      'leader-append.ts',
      'raft-core.ts',
      'end-quorum.ts',
      'member.ts',
      'snapshot-fetch.ts',
      'voters/replica-key.ts',
      'voters/voter-change.ts',
      'voters/voter-set.ts',
    ],
    tests: ['!(mutations|raft-core).test.ts', 'voters'],
  },
  'raft-storage': {
    folder: 'packages/raft/src/storage',
    sources: [
      '*-codec.ts',
      '*-file.ts',
      'conflict-marker.ts',
      'format.ts',
      '*-log.ts',
      'snapshot-store.ts',
      'snapshot-writer.ts',
    ],
  },
  'log-recovery': {
    folder: 'packages/log/src/partition',
    sources: ['recovery', 'log-markers.ts'],
    tests: ['recovery', 'segment-checkpoint.test.ts', '../store/synced-epoch.test.ts'],
  },
  'log-truncation': {
    folder: 'packages/log/src/partition',
    sources: [
      'log-truncation.ts',
      'log-checkpoint.ts',
      'epoch-file.ts',
      'producer-files.ts',
      'segment-files.ts',
      'segment-checkpoint.ts',
    ],
    tests: [
      'log-truncation*.test.ts',
      'log-checkpoint.test.ts',
      'log-tier.test.ts',
      'partition-log.{test,lifecycle.test}.ts',
      'producer-files.test.ts',
      'segment-checkpoint.test.ts',
    ],
  },
  'log-writes': {
    folder: 'packages/log/src',
    sources: ['partition/write', 'core/roll.ts'],
    tests: ['partition/write', 'core/roll.test.ts'],
  },
  'log-journal': { folder: 'packages/log/src', sources: ['journal'] },
  'log-deletion': {
    folder: 'packages/log/src/partition',
    sources: ['retention/log-retention.ts', 'log-tier.ts', 'tier-state.ts', 'log-maintenance.ts'],
    tests: ['retention', 'log-tier.test.ts', 'log-maintenance.test.ts'],
  },
  'log-cleaner': {
    folder: 'packages/log/src/compaction',
    sources: [
      'batch-payload.ts',
      'clean-points.ts',
      'cleaned-segment.ts',
      'cleaning-run.ts',
      'group-cleaner.ts',
      'log-clean*.ts',
      'map-builder.ts',
      'replace-segments.ts',
      'shared-checkpoints.ts',
      'source-reader.ts',
    ],
    tests: ['!(*-model).test.ts'],
  },
  'log-reads': {
    folder: 'packages/log/src',
    sources: [
      'partition/read',
      'partition/partition-log.ts',
      'partition/log-state.ts',
      'partition/log-status.ts',
      'memory/tail-cache.ts',
      'memory/read-ahead.ts',
    ],
    tests: ['partition/read', 'partition/partition-log.{test,lifecycle.test,interleaving.test}.ts', 'memory'],
  },
  'log-segments': {
    folder: 'packages/log/src',
    sources: ['segment/!(dump|index-cache).ts'],
    tests: ['segment', 'partition/read', 'partition/recovery', 'partition/partition-log.test.ts'],
  },
  'log-store': {
    folder: 'packages/log/src',
    sources: [
      'store/checkpoint*.ts',
      'store/directory-files.ts',
      'store/log-*.ts',
      'store/store-loader.ts',
      'store/synced-epoch.ts',
      'shared/aging-clock.ts',
    ],
    tests: ['store', 'shared/aging-clock.test.ts', 'partition/partition-log.lifecycle.test.ts'],
  },
  'raft-node': {
    folder: 'packages/raft/src',
    sources: ['delivery.ts', 'effect-*.ts', 'history-check.ts', 'raft-node.ts', 'snapshot-manager.ts'],
    tests: ['delivery.test.ts', 'lost-voters.test.ts', 'quorum.test.ts', 'raft-*.test.ts'],
  },
  'tiering-uploads': {
    folder: 'packages/tiering/src',
    sources: ['upload-step.ts', 'uploader.ts', 'remote-retention.ts', 'remote-log-manager.ts', 'object-audit.ts'],
    tests: ['*upload*.test.ts', 'remote-retention.test.ts', 'object-audit.test.ts'],
  },
  'tiering-downloads': {
    folder: 'packages/tiering/src',
    sources: [
      'download-steps.ts',
      'leader-downloads.ts',
      'lost-transactions.ts',
      'read-backed-up.ts',
      'remote-restart.ts',
      'restored-log.ts',
      'transaction-recovery.ts',
    ],
    tests: ['{download-steps,lost-transactions,remote-restart,restored-log,transaction-recovery}.test.ts'],
  },
  'remote-objects': {
    folder: 'packages/remote/src',
    sources: ['format', 'manifests.ts', 'read/remote-*.ts', 'bucket/file-bucket.ts'],
    tests: ['format', 'manifests.test.ts', 'read', 'bucket/{bucket-contract,open-bucket}.test.ts'],
  },
  'backup-writes': {
    folder: 'packages/remote/src/backup',
    sources: ['checkpoint-writer.ts', 'prefix-*.ts', 'round-barrier.ts', 'tail-uploader.ts'],
    tests: ['checkpoint-writer.test.ts', 'prefix-*.test.ts', 'tail-uploader.test.ts'],
  },
  'backup-verification': {
    folder: 'packages/remote/src/backup',
    sources: ['verify-backup.ts'],
    tests: ['verify-backup.test.ts'],
  },
  'node-disk': {
    folder: 'packages/base/src/node',
    sources: ['node-disk.ts', 'node-disk-queue.ts', 'node-file.ts'],
    tests: ['node-disk.test.ts', 'node-disk-queue.test.ts'],
  },
  'log-config': { folder: 'packages/log/src/core', sources: ['log-config.ts'], tests: ['log-config.test.ts'] },
  'server-storage': {
    folder: 'packages/server/src',
    sources: [
      'storage/storage.ts',
      'storage/initial-voters.ts',
      'storage/kafka-metadata.ts',
      'restore',
      'recovery/quorum-recovery.ts',
      'recovery/stray-adoption.ts',
    ],
    tests: ['storage', 'restore', 'recovery'],
  },
  'rolling-update': { folder: 'packages/updater/src', sources: ['core'] },
  'log-producers': { folder: 'packages/log/src/core', sources: ['producers'] },
  'log-offsets': {
    folder: 'packages/log/src/core',
    sources: ['expiry-clock.ts', 'leader-epochs.ts', 'log-offsets.ts', 'remote-log.ts', 'retention.ts'],
    tests: ['leader-epochs.test.ts', 'log-offsets.test.ts', 'remote-log.test.ts', 'retention.test.ts'],
  },
  'raft-election': {
    folder: 'packages/raft/src/core',
    sources: [
      'election.ts',
      'eligibility.ts',
      'epoch-cache.ts',
      'fetch.ts',
      'follower.ts',
      'voters/fresh-voter.ts',
      'leader-progress.ts',
      'log-conflict.ts',
      'log-view.ts',
      'transitions.ts',
      'in-flight-requests.ts',
    ],
    tests: [
      'election.test.ts',
      'follower.test.ts',
      'voters/fresh-voter.test.ts',
      'leader.test.ts',
      'log-*.test.ts',
      'scenarios.test.ts',
    ],
  },

  // Replication and coordination
  replication: {
    folder: 'packages/broker/src/replication/core',
    sources: [
      '{leader-state,partition-core,in-sync-set,follower-progress,blocking-followers,parked-appends}.ts',
      '{fetcher-core,followed-partition,full-copy,partial-batch,replaced-log,sequence-gaps,truncation}.ts',
    ],
    tests: ['!(invariants).test.ts'],
  },
  'follower-log': {
    folder: 'packages/broker/src/replication',
    sources: ['follower-append.ts', 'accept-loss.ts'],
    tests: ['follower-append*.test.ts', 'replica-races.test.ts', 'accept-loss.test.ts'],
  },
  'visible-batches': {
    folder: 'packages/protocol/src/records',
    sources: ['visible-batches.ts'],
    tests: ['visible-batches.test.ts'],
  },
  'record-batches': {
    folder: 'packages/protocol/src/records',
    sources: ['{batch-header,batches-of,control-records,offset-gaps,patch-batch,validate-header,validate-records}.ts'],
    tests: ['{batch-header,golden,hostile-records,offset-gaps,round-trip}.test.ts'],
  },
  'metadata-replay': {
    folder: 'packages/metadata/src',
    sources: ['delta', 'image-records.ts', 'metadata-loader.ts'],
    tests: ['delta', 'metadata-loader.test.ts'],
  },
  'request-order': {
    folder: 'packages/net/src',
    sources: ['inbound/pipeline.ts', 'outbound/batch-sender.ts'],
    tests: ['inbound/{kafka-listener,long-requests,pipeline}.test.ts', 'outbound/batch-sender.test.ts'],
  },
  'share-partitions': {
    folder: 'packages/broker/src/share/core',
    sources: ['!(waiting-limit).ts'],
    tests: ['!(*-model).test.ts'],
  },
  'share-state': { folder: 'packages/coordinator/src', sources: ['share/core', 'restore/core'] },
  'group-offsets': {
    folder: 'packages/coordinator/src/group/core',
    sources: ['offsets', '*/*-offset-rules.ts'],
    tests: ['offsets', '*/*-offset-rules.test.ts', 'group-limits.test.ts'],
  },
  'coordinator-runtime': {
    folder: 'packages/coordinator/src/runtime',
    sources: ['shard{,-loader,-writer}.ts', 'coordinator-runtime.ts', 'core/{record-format,step-context,timeline}.ts'],
  },
  'recovery-plans': {
    folder: 'packages/controller/src/core',
    sources: ['{recovery,restore}-plan.ts', 'decisions/{commit-loss,restore-topic,allocate-producer-ids}.ts'],
    tests: ['{recovery,restore}-plan.test.ts', 'decisions/{commit-loss,restore-topic,cluster-settings}.test.ts'],
  },
  'replica-moves': {
    folder: 'packages/controller/src/core',
    sources: ['balancer/moves.ts', 'decisions/{alter-partition-reassignments,assign-replicas-to-dirs}.ts'],
    tests: ['balancer/moves.test.ts', 'decisions/{reassignments,assign-replicas-to-dirs}.test.ts'],
  },
  'replica-placement': {
    folder: 'packages/controller/src/core',
    sources: ['placement.ts', 'decisions/create-partitions.ts', 'decisions/nodes/heal-brokers.ts'],
    tests: ['placement.test.ts', 'decisions/create-partitions.test.ts', 'decisions/nodes/heal-brokers.test.ts'],
  },
  'broker-registration': {
    folder: 'packages/controller/src/core',
    sources: [
      'broker-epoch.ts',
      'decisions/nodes/{register-broker,unregister-broker,broker-heartbeat,fence-stale-brokers}.ts',
    ],
    tests: ['decisions/nodes/!(heal-brokers).test.ts', '../large-broker.test.ts'],
  },
  'topic-rules': {
    folder: 'packages/controller/src/core',
    sources: ['decisions/delete-topics.ts', 'topics/{job-queue,offset-gap,schema-registry,tiering}-rules.ts'],
    tests: ['decisions/delete-topics.test.ts', 'topics/*-rules.test.ts'],
  },
  'cluster-settings': {
    folder: 'packages/controller/src/core',
    sources: ['config-changes.ts', 'decisions/{alter-configs,update-features}.ts'],
    tests: ['decisions/{alter-configs,cluster-settings}.test.ts', 'topics'],
  },
  'transaction-markers': {
    folder: 'packages/coordinator/src/transaction',
    sources: ['{commit-hold,marker-writer,partition-markers,producer-ids,transaction-verifier}.ts'],
    tests: ['*.test.ts'],
  },
  'consumer-groups': {
    folder: 'packages/coordinator/src/group/core',
    sources: [
      'consumer/{reconciliation,consumer-epochs,consumer-group,consumer-heartbeat}.ts',
      'modern/{assignment,modern-epochs}.ts',
    ],
    tests: ['consumer', 'modern', 'group-events.test.ts'],
  },
  'classic-groups': {
    folder: 'packages/coordinator/src/group/core/classic',
    sources: ['classic-{join,membership,rebalance,records,groups}.ts'],
    tests: ['!(*-random).test.ts', '../group-events.test.ts', '../offsets/offsets.test.ts'],
  },
  'share-groups': {
    folder: 'packages/coordinator/src/group',
    sources: ['core/share/share-{state-changes,group-type,records}.ts', 'share-group-state-manager.ts'],
    tests: ['core/share', 'share-*.test.ts'],
  },
  'broker-lifecycle': {
    folder: 'packages/broker/src',
    sources: ['lifecycle/core/{lifecycle-core,stall-detector}.ts', 'retention/core'],
  },
  transactions: { folder: 'packages/coordinator/src/transaction', sources: ['core'] },
  'leader-elections': {
    folder: 'packages/controller/src/core',
    sources: ['partition-change{,s}.ts', 'decisions/{alter-partition,alter-log-pointers,elect-leaders}.ts'],
    tests: [
      'partition-change{,s}.test.ts',
      'decisions/{alter-partition,alter-log-pointers,elect-leaders}.test.ts',
      'decisions/nodes/*-{broker,heartbeat}.test.ts',
    ],
  },
  'group-state': {
    folder: 'packages/coordinator/src/group/core',
    sources: [
      'group-{core,record-codec}.ts',
      'consumer/{consumer-groups,consumer-members,classic-bridge,migration,range-assignor,uniform-assignor}.ts',
      'classic/classic-group.ts',
      'modern/member-sessions.ts',
    ],
    tests: ['consumer', 'modern', 'classic/!(*-random).test.ts', 'offsets', 'group-{limits,record-codec}.test.ts'],
  },
  'controller-writes': {
    folder: 'packages/controller/src',
    sources: [
      'controller.ts',
      'write-queue.ts',
      'core/{controller-state,broker-sessions,partition-index,new-partition}.ts',
    ],
    tests: ['controller.test.ts', 'write-queue.test.ts', 'core/decisions/nodes', 'core/decisions/create-*.test.ts'],
  },
  'broker-replicas': {
    folder: 'packages/broker/src/replication',
    sources: ['{replica,replicas,replica-logs,broker-fetcher,isr-sender,degraded-replicas,directory-assignments}.ts'],
    tests: ['*.test.ts'],
  },
  'broker-produce': {
    folder: 'packages/broker/src/produce',
    sources: [
      'produce{,-admission,-checks}.ts',
      '{batch-validator,conditional-append,keyed-queues,pending-produce,rejected-batches}.ts',
    ],
    tests: ['*.test.ts', '../api/denied-requests.test.ts'],
  },
  'broker-fetch': {
    folder: 'packages/broker/src/fetch',
    sources: [
      'fetch{,-partition,-response,-session}.ts',
      '{partition-reader,open-fetch,remote-reads,list-offsets,offset-for-leader-epoch,offset-gaps}.ts',
    ],
    tests: ['*.test.ts', '../api/denied-requests.test.ts', '../replication/lost-segment.test.ts'],
  },
  'broker-deletion': {
    folder: 'packages/broker/src',
    sources: ['api/admin/delete-records.ts', 'retention/group-retention.ts'],
    tests: ['api/admin/delete-records.test.ts', 'api/denied-requests.test.ts', 'retention'],
  },
  'broker-transactions': {
    folder: 'packages/broker/src',
    sources: [
      'coordination',
      'api/transactions/{add-*,end-txn,init-producer-id,txn-offset-commit,write-txn-markers}.ts',
      'api/groups/offset-{commit,fetch}.ts',
    ],
    tests: ['coordination/*transaction*.test.ts', 'api/{groups,transactions}', 'api/denied-requests.test.ts'],
  },
  'share-delivery': {
    folder: 'packages/broker/src/share',
    sources: [
      'share-{state-sync,partition,partition-manager,partition-reader,log,fetch,request,sessions}.ts',
      'dead-letter-{source,writer}.ts',
      'indexed-batch{,-cache}.ts',
    ],
    tests: ['*.test.ts'],
  },
  'coordinator-services': {
    folder: 'packages/coordinator/src',
    sources: [
      'share/share-{coordinator,state-client,state-persister}.ts',
      'transaction/transaction-coordinator.ts',
      'group/group-coordinator.ts',
    ],
    tests: ['{group,share,transaction}/*.test.ts'],
  },

  // Clients, queues, the mirror and security
  producer: { folder: 'packages/client/src/producer/core', sources: ['*.ts'], tests: ['!(*-model).test.ts'] },
  'consumer-offsets': {
    folder: 'packages/client/src',
    sources: [
      'consumer/core/{commit-state,fetch-session,fetch-state,finished-ranges,lazy-subset,progress}.ts',
      'cluster/core/cluster-image.ts',
      'queue/core/{await-session,due-time,retry-policy}.ts',
      'table/core',
    ],
    tests: ['consumer/core/{commit,fetch,finished,lazy,progress}*', '{cluster,queue,table}/core'],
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
  'queue-tables': {
    folder: 'packages/queues/src/core',
    sources: ['{hash-index,job-lists,job-table,schedules}.ts'],
    // The tests of the index and the table, which check their growth, take over a minute in instrumented code.
    tests: ['{job-lists,queue-core.jobs,schedules}.test.ts'],
  },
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
  'controller-access': {
    folder: 'packages/controller/src',
    sources: [
      'api/{delegation-tokens,envelope}.ts',
      'core/decisions/security/{alter-user-scram-credentials,create-acls,delegation-tokens,delete-acls}.ts',
    ],
    tests: ['api', 'controller.test.ts', 'core/decisions/security'],
  },
  registry: {
    folder: 'packages/registry/src',
    sources: ['core/{api-request,decisions,queries,registry-state}.ts', 'registry-log.ts'],
    tests: ['{registry-log,routes,schema-registry-api}.test.ts', 'core'],
  },
  operations: {
    folder: 'packages/operations/src',
    sources: ['cluster/core', 'configs/core', 'records/core/dead-letters.ts'],
  },
  // Unit tests guard the main rules of the following groups, and integration tests and the simulator the others.
  'broker-access': {
    folder: 'packages/broker/src',
    sources: [
      'api/groups/{classic-groups,consumer-groups,group-admin,heartbeat-check}.ts',
      'api/transactions/transaction-authorization.ts',
      'api/share-groups/share-group-offsets.ts',
      'api/share-state',
      'forwarding',
      'groups/group-authorization.ts',
    ],
    tests: ['api/denied-requests.test.ts', 'api/{groups,transactions}', 'forwarding', 'share/share-state-sync.test.ts'],
  },
  'queue-requests': {
    folder: 'packages/queues/src',
    sources: ['job-delivery.ts', 'queue-{handlers,log,manager,partition,request}.ts'],
    tests: ['*.test.ts'],
  },
  'producer-requests': {
    folder: 'packages/client/src/producer',
    sources: ['{produce-sender,producer,topic-appender,transaction*}.ts'],
    tests: ['{producer,transaction*}.test.ts'],
  },
  'consumer-requests': {
    folder: 'packages/client/src/consumer',
    sources: ['{consumer-runtime,fetcher,leader-confirmation,positions}.ts', 'group/{committer,rebalancer}.ts'],
    tests: ['{consumer,positions}.test.ts', 'group'],
  },
  'consumer-handlers': {
    folder: 'packages/client/src/consumer',
    sources: [
      'handlers/{batch-collector,batch-run,dead-letters,failure-policy,handler-run,key-lanes,read-ahead,run-loop}.ts',
      'consumer.ts',
      'record-decoder.ts',
      '../serde/invalid-record.ts',
      'message-{batch,loop,stream}.ts',
      'transform',
    ],
    tests: ['consumer.test.ts', 'handlers', 'transform'],
  },
  kafkajs: {
    folder: 'packages/kafkajs/src',
    sources: ['consumer/{batch-work,commits,group-run}.ts', 'producer/{partitioners,send-queue,transaction}.ts'],
  },
  'workers-and-tables': {
    folder: 'packages/client/src',
    sources: [
      'queue/{job-runner,queue,queue-change,queue-sender,replacement-order,shared-adds,worker}.ts',
      'share/share-{consumer,fetcher}.ts',
      'table/{log-reader,table}.ts',
    ],
    tests: ['{queue,share,table}/*.test.ts'],
  },
  // Only integration tests run the ACL and topic syncs, the cutovers and `verify`, so their mutants are not covered.
  'mirror-requests': {
    folder: 'packages/mirror/src',
    sources: [
      '{acl-sync,copier,copy-round,cutover,group-sync,journal,kept-offsets,standby,topic-planner,topic-sync}.ts',
      'verify.ts',
    ],
    tests: ['*.test.ts'],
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
      'console/src/{admin/viewer,core/record-export}.ts',
      'console/src/records/core',
      'operations/src/cluster/{accept-loss,reset-offsets}.ts',
      'operations/src/records/{record-filter,core/filter-expression,core/json-path}.ts',
    ],
    tests: ['cli/src/schemas/core', 'console/src/{core/record-export.test.ts,records/core}', 'operations/src/records'],
  },
};
