/** Generates node configurations for local clusters: `tidelog dev`, the test kit and the test harness. */

/** The keys and values of a `server.properties` file. A key whose value is undefined is omitted. */
export type NodeSettings = Readonly<Record<string, string | number | boolean | undefined>>;

export interface NodeAddress {
  readonly nodeId: number;
  readonly host: string;
  /** Port of the PLAINTEXT listener. */
  readonly port: number;
  /** Port of the CONTROLLER listener. */
  readonly controllerPort: number;
  /** Port for metrics and health checks, or undefined to disable the HTTP listener. */
  readonly httpPort?: number;
}

/** Returns the settings of a combined broker and controller in a static quorum, with the admin listener disabled. */
export function combinedNodeSettings(node: NodeAddress, voters: readonly NodeAddress[], logDir: string): NodeSettings {
  const { nodeId, host, port, controllerPort, httpPort } = node;
  return {
    'process.roles': 'broker,controller',
    'node.id': nodeId,
    'controller.quorum.voters': voters.map((one) => `${one.nodeId}@${one.host}:${one.controllerPort}`).join(','),
    listeners: `PLAINTEXT://${host}:${port},CONTROLLER://${host}:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': logDir,
    'http.listeners': httpPort === undefined ? '' : `http://${host}:${httpPort}`,
    'admin.listeners': '',
  };
}

/**
 * Returns settings that give all topics a replication factor of up to 3. The minimum ISR is one less than that, but at
 * least 1.
 */
export function replicationSettings(brokers: number): NodeSettings {
  const replicas = Math.min(3, brokers);
  const minInSync = Math.max(1, replicas - 1);
  return {
    'default.replication.factor': replicas,
    'min.insync.replicas': minInSync,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minInSync,
  };
}

/** Throws unless `host` is a name or an IPv4 address that a client can connect to. */
export function checkAdvertisedHost(host: string): void {
  if (/^[\w.-]+$/.test(host) && host !== '0.0.0.0') return;
  throw new Error(
    `invalid advertised host "${host}": expected the host name or IPv4 address that clients connect to, ` +
      'such as host.docker.internal',
  );
}

/**
 * Adds the listener EXTERNAL for clients in containers, on all interfaces and with the security settings of the
 * listener PLAINTEXT. It is a separate listener, because the host usually cannot resolve `host.docker.internal`.
 */
export function withAdvertisedListener(
  settings: NodeSettings,
  local: Pick<NodeAddress, 'host' | 'port'>,
  advertised: Pick<NodeAddress, 'host' | 'port'>,
): NodeSettings {
  const protocols = String(settings['listener.security.protocol.map'] ?? 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT');
  const protocol = /\bPLAINTEXT:(\w+)/.exec(protocols)?.[1] ?? 'PLAINTEXT';
  const copies = Object.entries(settings).map(
    ([key, value]) => [key.replace('listener.name.plaintext.', 'listener.name.external.'), value] as const,
  );
  return {
    ...Object.fromEntries(copies),
    ...settings,
    listeners: `${String(settings['listeners'])},EXTERNAL://0.0.0.0:${advertised.port}`,
    'advertised.listeners': `PLAINTEXT://${local.host}:${local.port},EXTERNAL://${advertised.host}:${advertised.port}`,
    'listener.security.protocol.map': `${protocols},EXTERNAL:${protocol}`,
  };
}

/** Converts the values to strings and drops those that are undefined. */
export function toProperties(settings: NodeSettings): Map<string, string> {
  return new Map(Object.entries(settings).flatMap(([key, value]) => (value === undefined ? [] : [[key, `${value}`]])));
}

/** Returns the content of a `.properties` file. Values are not escaped. */
export function formatProperties(settings: NodeSettings): string {
  return [...toProperties(settings)].map(([key, value]) => `${key}=${value}\n`).join('');
}
