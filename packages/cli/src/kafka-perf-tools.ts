/** Translates the arguments of Kafka's performance tools to `tidelog debug perf`. */

const olderNames: Readonly<Record<string, string>> = {
  '--broker-list': '--bootstrap-server',
  '--command-property': '--producer-props',
  '--consumer.config': '--command-config',
  '--messages': '--num-records',
  '--producer.config': '--command-config',
};

const renamed = (args: readonly string[]): string[] => args.map((one) => olderNames[one] ?? one);

/**
 * Translates the arguments of kafka-producer-perf-test. That tool takes the cluster address as a producer property
 * (`--producer-props bootstrap.servers=...`), which becomes `--bootstrap-server`.
 */
export function producerPerfArguments(args: readonly string[]): string[] {
  const bootstrap = args.find((one) => one.startsWith('bootstrap.servers='));
  const others = renamed(args).filter((one) => !/^(bootstrap\.servers|client\.id)=/.test(one));
  // Drop --producer-props if none of its values remain.
  const kept = others.filter((one, i) => one !== '--producer-props' || (others[i + 1] ?? '--').includes('='));
  return bootstrap === undefined ? kept : [...kept, '--bootstrap-server', bootstrap.slice(bootstrap.indexOf('=') + 1)];
}

/**
 * Translates the arguments of kafka-consumer-perf-test. Drops the socket, fetch size and thread options, which only
 * tune the Java consumer.
 */
export function consumerPerfArguments(args: readonly string[]): string[] {
  const ignored = new Set(['--fetch-size', '--socket-buffer-size', '--threads', '--num-fetch-threads']);
  return renamed(args).filter((one, i, all) => !ignored.has(one) && !ignored.has(all[i - 1] ?? ''));
}

/** Translates the arguments of kafka-share-consumer-perf-test, whose default group is `perf-share-consumer`. */
export function shareConsumerPerfArguments(args: readonly string[]): string[] {
  const translated = consumerPerfArguments(args).map((one) => (one === '--group' ? '--share-group' : one));
  return translated.includes('--share-group') ? translated : [...translated, '--share-group', 'perf-share-consumer'];
}

/**
 * Translates the arguments of kafka-e2e-latency. Up to Kafka 4.1, they are positional: brokers, topic, count, acks,
 * size and properties file.
 */
export function latencyArguments(args: readonly string[]): string[] {
  if (args[0]?.startsWith('--') !== false) return renamed(args);
  const options = [
    '--bootstrap-server',
    '--topic',
    '--num-records',
    '--producer-acks',
    '--record-size',
    '--command-config',
  ];
  return args.flatMap((value, i) => [options[i] ?? value, value]);
}
