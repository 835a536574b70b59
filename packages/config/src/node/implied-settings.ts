/**
 * Adds the settings that follow from others. `broker.id` sets `node.id`, of which it is a legacy alias. A node without
 * any cluster settings is configured as a single-node cluster, so that `tidelog server` works without configuration and
 * a container needs only an advertised address.
 */
import { parse } from 'dot-properties';
import { ConfigError } from '../config-value.ts';
import { withDefaultListeners } from './default-listeners.ts';
import { withMemoryBudgets } from './memory-budgets.ts';
import type { Properties } from './properties.ts';

/** If any of these keys is set, missing cluster settings are errors and the single-node defaults do not apply. */
const clusterKeys = /^(process\.roles|controller\..+|node\.id|broker\.id|zookeeper\.connect)$/;
/** A ZooKeeper on localhost indicates a single broker, usually in tests. It is treated as a single-node cluster. */
const localZookeeper = /^(localhost|127\.0\.0\.1)(:\d+)?$/;

const singleNodeDefaults = parse(`
process.roles = broker,controller
node.id = 1
controller.listener.names = CONTROLLER
offsets.topic.replication.factor = 1
transaction.state.log.replication.factor = 1
transaction.state.log.min.isr = 1
`) as Readonly<Record<string, string>>;

export function withImpliedSettings(texts: Properties): Properties {
  const older = texts.get('broker.id');
  const named = older === undefined ? texts : new Map([['node.id', older], ...texts]);
  const listening = withDefaultListeners(named, { isSingleNode: isSingleNode(texts) });
  const complete = isSingleNode(texts) ? withController(listening) : listening;
  return withMemoryBudgets(withShareStateReplicas(complete));
}

/**
 * Lowers the defaults for `__share_group_state` if `__consumer_offsets` has fewer than three replicas. Most
 * configurations of small clusters predate share groups, and the topic could never be created with Kafka's defaults.
 */
function withShareStateReplicas(texts: Properties): Properties {
  const key = 'share.coordinator.state.topic.replication.factor';
  const replicas = texts.get(key) ?? texts.get('offsets.topic.replication.factor') ?? '';
  if (!['1', '2'].includes(replicas.trim())) return texts;
  return new Map([...texts, [key, replicas], [minIsrKey, texts.get(minIsrKey) ?? '1']]);
}

const minIsrKey = 'share.coordinator.state.topic.min.isr';

const controllerAddress = /(?:^|,)\s*CONTROLLER:\/\/([^,]*):(\d+)/;

/** Returns the name of the listener that `withImpliedSettings` adds for the controller, if it adds one. */
export function impliedListenerOf(texts: Properties): string | undefined {
  return isSingleNode(texts) && !controllerAddress.test(texts.get('listeners') ?? '') ? 'CONTROLLER' : undefined;
}

/**
 * Explains how to convert a configuration for ZooKeeper mode.
 * @throws {ConfigError} if the node has a ZooKeeper address instead of roles.
 */
export function rejectZookeeperMode(texts: Properties): void {
  if (!texts.has('zookeeper.connect') || texts.has('process.roles') || isSingleNode(texts)) return;
  // Confluent's image derives missing listeners from the advertised ones.
  const derived = texts.has('listeners') ? undefined : texts.get('advertised.listeners');
  const listeners = derived?.replaceAll(/:\/\/[^,]*:/g, '://:');
  throw new ConfigError(
    'zookeeper.connect',
    'ZooKeeper mode is not supported. For a single broker, remove zookeeper.connect and broker.id ' +
      "(KAFKA_ZOOKEEPER_CONNECT and KAFKA_BROKER_ID, or KAFKA_CFG_* in a service for Bitnami's image). " +
      (listeners === undefined ? '' : `Also set KAFKA_LISTENERS=${listeners} for the advertised listeners. `) +
      'For a cluster, replace them with KAFKA_PROCESS_ROLES, KAFKA_NODE_ID, KAFKA_CONTROLLER_QUORUM_VOTERS and ' +
      'KAFKA_CONTROLLER_LISTENER_NAMES, and add the controller listener to KAFKA_LISTENERS',
  );
}

function isSingleNode(texts: Properties): boolean {
  const clusterSettings = [...texts.keys()].filter((key) => clusterKeys.test(key));
  if (!localZookeeper.test(texts.get('zookeeper.connect') ?? '')) return clusterSettings.length === 0;
  return clusterSettings.every((key) => !key.startsWith('controller.') && key !== 'process.roles');
}

/**
 * Adds the controller role. The controller uses the listener named CONTROLLER or, if there is none, a port that no
 * other listener uses.
 */
function withController(texts: Properties): Properties {
  const listeners = texts.get('listeners') ?? '';
  const protocols = texts.get('listener.security.protocol.map');
  const settings = new Map([...Object.entries(singleNodeDefaults), ...texts]);
  let [, host = '', port = ''] = controllerAddress.exec(listeners) ?? [];
  if (port === '') {
    port = ['9093', '9094', '9095', '9096'].find((port) => !listeners.includes(`:${port}`)) ?? '0';
    settings.set('listeners', `${listeners},CONTROLLER://localhost:${port}`);
  }
  if (['', '0.0.0.0', '[::]'].includes(host)) host = 'localhost';
  settings.set('controller.quorum.voters', `${settings.get('node.id')}@${host}:${port}`);
  if (protocols !== undefined && !/(^|,)\s*CONTROLLER:/.test(protocols)) {
    settings.set('listener.security.protocol.map', `${protocols},CONTROLLER:PLAINTEXT`);
  }
  return settings;
}
