/**
 * The Kafka settings that Tidelog ignores, with the reason for each. Setting an ignored key logs a warning. If the key
 * is a protective setting (a policy or a limit), it is rejected instead. A test verifies that every key not
 * listed here is used by the code.
 *
 * Remove keys from this list when you implement their feature.
 */
import { unprefixedKey } from './config-tables.ts';

export interface IgnoredKey {
  readonly why: string;
  /** True if ignoring the key would allow something that it is meant to prevent, so setting it must be an error. */
  readonly protects: boolean;
}

interface Reason {
  readonly why: string;
  /** Key names or patterns: `x.*` matches by prefix and `*.x` by suffix. */
  readonly keys: readonly string[];
  readonly protects?: boolean;
}

const reasons: readonly Reason[] = [
  {
    why: 'Java plugins are not supported, so this restriction would not be enforced. Use the topic.policy.* settings',
    keys: ['alter.config.policy.class.name', 'create.topic.policy.class.name'],
    protects: true,
  },
  {
    why: 'Java plugins are not supported, so this restriction would not be enforced',
    keys: ['client.quota.callback.class', 'ssl.engine.factory.class'],
    protects: true,
  },
  {
    why: 'Tidelog runs on a single event loop',
    keys: [
      '*.threads',
      '*consumer.assignor.offload.enable',
      '*share.assignor.offload.enable',
      'num.replica.fetchers',
      '*.purgatory.purge.interval.requests',
      '*.cached.buffer.max.bytes',
    ],
  },
  {
    why: "the operating system's default is used",
    keys: ['*.receive.buffer.bytes', '*.send.buffer.bytes'],
  },
  { why: 'metrics are served at /metrics', keys: ['kafka.metrics.*', 'metric.reporters', 'metrics.*'] },
  {
    why: 'tiered storage is built in, and remote.storage.url enables it',
    keys: ['remote.log.storage.*', 'remote.log.metadata.*'],
  },
  {
    why: "Tidelog's tiered storage has no equivalent",
    keys: [
      '*remote.copy.lag.bytes',
      '*remote.copy.lag.ms',
      'follower.fetch.last.tiered.offset.enable',
      'remote.fetch.max.wait.ms',
      'remote.log.index.*',
      'remote.log.manager.copy.quota.*',
      'remote.log.manager.expiration.*',
      'remote.log.manager.fetch.quota.*',
      'remote.log.manager.follower.*',
      'remote.log.manager.task.*',
      'remote.log.manager.thread.pool.size',
      'remote.log.reader.*',
    ],
  },
  {
    why: 'Tidelog uses OpenSSL instead of Java security providers',
    keys: [
      'security.providers',
      'ssl.keymanager.algorithm',
      'ssl.protocol',
      'ssl.provider',
      'ssl.secure.random.implementation',
      'ssl.trustmanager.algorithm',
    ],
  },
  { why: 'Kerberos is not supported', keys: ['sasl.kerberos.*'] },
  {
    why: 'OAuth tokens come from client credentials or a file: URL, and are refreshed automatically',
    keys: [
      'sasl.oauthbearer.assertion.*',
      'sasl.oauthbearer.jwt.retriever.class',
      'sasl.oauthbearer.jwks.endpoint.retry.*',
      'sasl.oauthbearer.scope.claim.name',
      'sasl.login.*',
    ],
  },
  {
    why: 'Tidelog has a built-in equivalent of this Java class',
    keys: [
      'sasl.client.callback.handler.class',
      'group.share.dlq.manager.class.name',
      'group.share.persister.class.name',
    ],
  },
  {
    why: 'two-phase commit (KIP-939) is not supported',
    keys: ['transaction.two.phase.commit.enable'],
  },
  { why: 'streams groups are not supported', keys: ['group.streams.*', 'streams.*'] },
  {
    why: 'moves between log directories are throttled continuously, without sample windows',
    keys: ['alter.log.dirs.*'],
  },
  {
    why: 'client metrics (KIP-714) are not supported',
    keys: ['telemetry.max.bytes', 'interval.ms', 'match', 'metrics'],
  },
  { why: 'segment files are not preallocated', keys: ['*preallocate'] },
  {
    why: 'Tidelog uses a fixed value or has no equivalent',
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
      '*.coordinator.append.linger.ms',
      'share.coordinator.cold.partition.snapshot.interval.ms',
      'group.share.assignors',
      'group.share.initialize.retry.interval.ms',
      'queued.max.requests',
      'replica.socket.timeout.ms',
      'log.dir.failure.timeout.ms',
      'log.flush.start.offset.checkpoint.interval.ms',
      'log.initial.task.delay.ms',
    ],
  },
];

/** A node looks up the keys of every topic when it loads the metadata. */
const cache = new Map<string, IgnoredKey | undefined>();

/**
 * Returns the reason why a key (with or without a listener prefix) is ignored, or undefined if it has an effect. The
 * result is cached, so do not pass unvalidated keys from a client.
 */
export function ignoredKey(name: string): IgnoredKey | undefined {
  const unprefixed = unprefixedKey(name);
  if (!cache.has(unprefixed)) {
    const reason = reasons.find(({ keys }) => keys.some((key) => matches(key, unprefixed)));
    cache.set(unprefixed, reason && { why: reason.why, protects: reason.protects ?? false });
  }
  return cache.get(unprefixed);
}

function matches(pattern: string, name: string): boolean {
  if (pattern.startsWith('*')) return name.endsWith(pattern.slice(1));
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}
