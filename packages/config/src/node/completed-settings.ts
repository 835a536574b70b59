/**
 * What settings mean that they do not say: `broker.id` is the older name of `node.id`; and a node whose settings say
 * nothing of a cluster is one of its own, so that `tidelog server`, or a container with no more than an address to
 * advertise, serves.
 */
import { parse } from 'dot-properties';
import type { Properties } from './properties.ts';

/** Any of these is about a cluster: what is missing beside them is an error, not a wish for another cluster. */
const aboutCluster = /^(process\.roles|controller\..+|node\.id|broker\.id|zookeeper\.connect)$/;
/** A ZooKeeper on the broker's own machine served only that one, mostly in tests. Now the broker needs none. */
const ownZookeeper = /^(localhost|127\.0\.0\.1)(:\d+)?$/;

const alone = parse(`
process.roles = broker,controller
node.id = 1
controller.listener.names = CONTROLLER
offsets.topic.replication.factor = 1
transaction.state.log.replication.factor = 1
transaction.state.log.min.isr = 1
share.coordinator.state.topic.replication.factor = 1
share.coordinator.state.topic.min.isr = 1
`) as Readonly<Record<string, string>>;

export function completed(texts: Properties): Properties {
  const older = texts.get('broker.id');
  const named = older === undefined ? texts : new Map([['node.id', older], ...texts]);
  return isAlone(texts) ? withController(named) : named;
}

function isAlone(texts: Properties): boolean {
  const about = [...texts.keys()].filter((key) => aboutCluster.test(key));
  if (!ownZookeeper.test(texts.get('zookeeper.connect') ?? '')) return about.length === 0;
  return about.every((key) => !key.startsWith('controller.') && key !== 'process.roles');
}

/** A controller beside the broker: on the listener named CONTROLLER, or else on a port that the others leave free. */
function withController(texts: Properties): Properties {
  const listeners = texts.get('listeners') ?? 'PLAINTEXT://:9092';
  const protocols = texts.get('listener.security.protocol.map');
  const settings = new Map([...Object.entries(alone), ...texts]);
  let [, host = '', port = ''] = /(?:^|,)\s*CONTROLLER:\/\/([^,]*):(\d+)/.exec(listeners) ?? [];
  if (port === '') {
    port = ['9093', '9094', '9095', '9096'].find((port) => !listeners.includes(`:${port}`)) ?? '0';
    settings.set('listeners', `${listeners},CONTROLLER://localhost:${port}`);
  }
  if (host === '' || host === '0.0.0.0') host = 'localhost';
  settings.set('controller.quorum.voters', `${settings.get('node.id')}@${host}:${port}`);
  if (protocols !== undefined && !/(^|,)\s*CONTROLLER:/.test(protocols)) {
    settings.set('listener.security.protocol.map', `${protocols},CONTROLLER:PLAINTEXT`);
  }
  if (!texts.has('listeners') && !texts.has('advertised.listeners')) {
    settings.set('advertised.listeners', 'PLAINTEXT://localhost:9092');
  }
  return settings;
}
