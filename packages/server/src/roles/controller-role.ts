/** Starts the controller role: the controller, which is active while this node leads the quorum, and its listeners. */
import { Controller, quorumHandlers } from '@tidelog/controller';
import { ConnectionLimiter, Dispatcher, KafkaListener } from '@tidelog/net';
import { readBootstrapUsers } from '@tidelog/security';
import { connectionLimits, listenerConnectionLimits } from '../config/connection-limits.ts';
import { controllerConfig, networkLimits } from '../config/settings.ts';
import { advertisedFeatures } from '../features.ts';
import type { NodeParts } from '../node-parts.ts';

export interface RunningController {
  notReady(): string | undefined;
}

export async function startController(parts: NodeParts): Promise<RunningController> {
  const { world, logger, metrics, raft, config, loader, authorizer, quotas, onFatal } = parts;
  const controller = new Controller({
    world,
    logger,
    metrics,
    raft,
    authorizer,
    quotas,
    onFatal,
    nodeId: config.nodeId,
    clusterId: parts.realClusterId,
    config: { ...controllerConfig(config), bootstrapRecords: readBootstrapUsers(world.disk, config.metadataLogDir) },
  });
  const quorum = quorumHandlers(raft, authorizer);
  const maxRequestElements = config.reader.number('socket.request.max.elements');
  const dispatcher = new Dispatcher({
    world,
    logger,
    metrics,
    listenerKind: 'controller',
    maxRequestElements,
    handlers: [...controller.handlers(quorum, maxRequestElements), ...quorum],
    features: () => advertisedFeatures(loader.image, raft.kraftVersion),
  });
  for (const { listenerName, host, port } of config.controllerListeners) {
    const listener = new KafkaListener({
      world,
      logger,
      metrics,
      dispatcher,
      host,
      port,
      name: listenerName,
      limits: networkLimits(config),
      connectionLimiter: new ConnectionLimiter(
        listenerConnectionLimits(config, listenerName),
        new ConnectionLimiter(connectionLimits(config)),
      ),
      budgets: parts.budgets,
      isPrivileged: true,
      ...parts.security.inbound(listenerName),
    });
    await listener.start();
    parts.onStop(() => listener.stop());
  }
  controller.start();
  parts.onStop(() => controller.stop());
  return { notReady: () => (raft.state().leaderId < 0 ? 'no controller is active' : undefined) };
}
