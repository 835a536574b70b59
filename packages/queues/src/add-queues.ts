import type { Broker, BrokerOptions } from '@tidelog/broker';
import { acknowledgeAsMember, fetchAsMember } from './job-delivery.ts';
import { queueHandlers } from './queue-handlers.ts';
import { isJobQueue, QueueManager } from './queue-manager.ts';

/** Makes a broker that has not started yet serve the topics with `job.queue.enable=true` as job queues. */
export function addQueues(broker: Broker, options: BrokerOptions): QueueManager {
  const { replicas, shares } = broker;
  const queues = new QueueManager({ ...options, replicas });
  const deps = { ...options, replicas, shares, queues };
  broker.setTopicService({
    owns: (topic) => isJobQueue(replicas.image, topic),
    append: (replica, batch, append) => queues.append(replica, batch, append),
    fetch: (scope) => fetchAsMember(deps, scope),
    acknowledge: (acknowledgements, member) => acknowledgeAsMember(deps, acknowledgements, member),
    releaseMember: (groupId, memberId) => queues.releaseMember(groupId, memberId),
    handlers: () => queueHandlers(deps),
    close: () => queues.close(),
  });
  return queues;
}
