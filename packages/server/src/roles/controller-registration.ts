/**
 * Registers this controller with the active controller (KIP-919). The registration lets operators configure the node,
 * and lets the active controller check its supported features before an upgrade.
 */
import { PeriodicTask, RateLimitedLog } from '@tidelog/base';
import { ControllerRegistration, ErrorCode } from '@tidelog/protocol';
import { controllerEndpoints } from '../controller-endpoints.ts';
import { featuresOf } from '../features.ts';
import { ActiveController } from '../links/active-controller.ts';
import type { NodeParts } from '../node-parts.ts';

const retryBackoffMs = 500;

/** Registers once per process, and again if the registration is removed while the controller is running. */
export function keepControllerRegistered(parts: NodeParts): void {
  const { world, config, loader, raft, incarnationId } = parts;
  const { nodeId: controllerId } = config;
  const log = new RateLimitedLog(world, parts.logger);
  const timeoutMs = config.settings.current['controller.socket.timeout.ms'];
  const active = new ActiveController({ world, raft, connections: parts.connectionsFor('registration'), timeoutMs });
  const listeners = controllerEndpoints(config).map((endpoint) => {
    return { ...endpoint, securityProtocol: parts.security.protocolNumber(endpoint.name) };
  });
  const request = {
    controllerId,
    incarnationId,
    zkMigrationReady: false,
    listeners,
    features: [...featuresOf(config)],
  };
  let hasRegistered = false;
  const isRegistered = (): boolean => hasRegistered && loader.image.cluster.controllers.has(controllerId);

  const register = async (): Promise<void> => {
    try {
      const { errorCode, errorMessage } = await active.send(ControllerRegistration, request);
      hasRegistered ||= errorCode === ErrorCode.NONE;
      if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_CONTROLLER) {
        log.write('warn', 'rejected', { errorCode }, `failed to register this controller: ${errorMessage}`);
      }
    } catch (error) {
      parts.logger.debug({ reason: String(error) }, 'failed to register this controller; retrying');
    }
  };
  const task = new PeriodicTask(world, {
    intervalMs: retryBackoffMs,
    run: () => (isRegistered() ? { delayMs: Infinity } : register()),
  });
  const check = (): void => {
    if (!isRegistered()) task.startIfIdle(0);
  };
  loader.addPublisher({ name: 'controller registration', onMetadata: check });
  parts.onControllerChange(() => active.controllerChanged());
  parts.onStop(() => {
    task.stop();
    active.close();
  });
}
