/** Rejects the `settings` that would have no effect, or that would disconnect the nodes from the kit. */
import { ConfigReader, hasPlaceholder, staticWarnings, toProperties, type Properties } from '@tidelog/config';
import { nodeConfigOf } from '@tidelog/server';
import type { ClusterOptions } from './cluster-options.ts';

const addresses = 'use the options port and advertisedHost';
const topology = 'use the option brokers';

/** The keys that the kit controls, each with the alternative. */
const ownKeys = new Map([
  ['listeners', addresses],
  ['advertised.listeners', addresses],
  ['controller.listener.names', 'the listeners are named PLAINTEXT and CONTROLLER'],
  ['controller.quorum.voters', topology],
  ['controller.quorum.bootstrap.servers', topology],
  ['process.roles', topology],
  ['node.id', topology],
  ['broker.id', topology],
  ['storage.cluster.id', 'read cluster.clusterId'],
  ['log.dir', 'use the option storage'],
  ['log.level', 'the option onLog receives all levels'],
]);

/** `nodeTexts` is the complete configuration of one node. The error names every setting that it rejects. */
export function checkSettings({ settings = {}, schemaRegistry }: ClusterOptions, nodeTexts: Properties): void {
  const given = toProperties(settings);
  if (given.size === 0) return;
  const problems = [...new ConfigReader(given).warnings];
  for (const [key, text] of given) {
    const alternative = ownKeys.get(key);
    if (alternative !== undefined) problems.push(`the kit sets ${key} itself: ${alternative}`);
    if (hasPlaceholder(text)) problems.push(`${key} uses a config provider: pass the value itself`);
  }
  if (schemaRegistry === true && given.has('schema.registry.listeners')) {
    problems.push('the option schemaRegistry sets schema.registry.listeners');
  }
  // The listeners decide which settings have an effect, and only a valid configuration has them.
  if (problems.length === 0) problems.push(...staticWarnings(given, nodeConfigOf(nodeTexts).layout));
  if (problems.length === 0) return;
  const lines = problems.map((problem) => `  ${problem}`);
  throw new Error(['the brokers would not apply these settings, so correct or remove them:', ...lines].join('\n'));
}
