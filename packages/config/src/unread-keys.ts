/**
 * Keys of Kafka's that nothing reads here, and why. Setting one is a warning; where the key would protect something,
 * the node does not start. Every other key is read by the code: a test compares.
 *
 * When a feature arrives that reads keys, take them out.
 */
import { unprefixedKey } from './config-tables.ts';

export interface UnreadKey {
  readonly why: string;
  /** What the key forbids would be allowed, so it must not be taken for done. */
  readonly protects: boolean;
}

interface Reason {
  readonly why: string;
  /** `x.*` stands for all that begin with `x.`, `*.x` for all that end in `.x`. */
  readonly keys: readonly string[];
  readonly protects?: boolean;
}

const reasons: readonly Reason[] = [
  {
    why: 'plug-ins in Java cannot run here, and what this one forbids would be allowed',
    keys: [
      'alter.config.policy.class.name',
      'create.topic.policy.class.name',
      'client.quota.callback.class',
      'ssl.engine.factory.class',
    ],
    protects: true,
  },
  {
    why: 'it is whole batches that are limited here, to 32 times max.message.bytes',
    keys: ['max.decompressed.message.bytes'],
    protects: true,
  },
  {
    why: 'there is one event loop here',
    keys: [
      '*.threads',
      '*consumer.assignor.offload.enable',
      'num.replica.fetchers',
      '*.purgatory.purge.interval.requests',
      '*.cached.buffer.max.bytes',
    ],
  },
  {
    why: "the system's default is used",
    keys: ['*.receive.buffer.bytes', '*.send.buffer.bytes', 'socket.listen.backlog.size'],
  },
  { why: 'metrics are at /metrics', keys: ['kafka.metrics.*', 'metric.reporters', 'metrics.*'] },
  {
    why: 'tiered storage is not there yet',
    keys: ['remote.*', 'log.local.*', 'log.remote.*', 'local.*', 'follower.fetch.last.tiered.offset.enable'],
  },
  {
    why: 'OpenSSL does here what Java leaves to its providers',
    keys: [
      'security.providers',
      'ssl.keymanager.algorithm',
      'ssl.protocol',
      'ssl.provider',
      'ssl.secure.random.implementation',
      'ssl.trustmanager.algorithm',
    ],
  },
  { why: 'Kerberos is not offered', keys: ['sasl.kerberos.*'] },
  {
    why: 'tokens are fetched by client credentials only, and anew when they are due',
    keys: [
      'sasl.oauthbearer.assertion.*',
      'sasl.oauthbearer.jwt.retriever.class',
      'sasl.oauthbearer.jwks.endpoint.retry.*',
      'sasl.oauthbearer.scope.claim.name',
      'sasl.login.*',
    ],
  },
  { why: 'it is code in Java, and does what is done here anyway', keys: ['sasl.client.callback.handler.class'] },
  {
    why: 'two-phase commit (KIP-939) is not there yet',
    keys: ['transaction.two.phase.commit.enable'],
  },
  { why: 'share groups are not there yet', keys: ['group.share.*', 'share.*', 'errors.deadletterqueue.*'] },
  { why: 'streams groups are not there yet', keys: ['group.streams.*', 'streams.*'] },
  {
    why: 'replicas are not moved between directories yet',
    keys: ['alter.log.dirs.*', 'replica.alter.log.dirs.*'],
  },
  { why: "clients' metrics are not there yet", keys: ['telemetry.max.bytes', 'interval.ms', 'match', 'metrics'] },
  { why: 'segment files grow as they are written', keys: ['*preallocate'] },
  {
    why: 'it is fixed, or has no counterpart',
    keys: [
      'early.start.listeners',
      'unstable.*',
      'socket.connection.setup.*',
      'controller.performance.*',
      'initial.broker.registration.timeout.ms',
      'server.max.startup.time.ms',
      'internal.metadata.delete.delay.millis',
      'internal.metadata.log.segment.bytes',
      'metadata.log.segment.*',
      'metadata.max.idle.interval.ms',
      'controller.quorum.append.linger.ms',
      'group.coordinator.append.linger.ms',
      'queued.max.requests',
      'replica.socket.timeout.ms',
      'log.dir.failure.timeout.ms',
      'log.flush.start.offset.checkpoint.interval.ms',
      'log.initial.task.delay.ms',
    ],
  },
];

/** Why nothing reads a key, with or without a listener before it; undefined for one that has an effect. */
export function unreadKey(name: string): UnreadKey | undefined {
  const unprefixed = unprefixedKey(name);
  const reason = reasons.find(({ keys }) => keys.some((key) => matches(key, unprefixed)));
  return reason && { why: reason.why, protects: reason.protects ?? false };
}

function matches(pattern: string, name: string): boolean {
  if (pattern.startsWith('*')) return name.endsWith(pattern.slice(1));
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}
