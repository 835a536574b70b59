/**
 * Implements the kafkajs admin client on top of the `Admin` class of `@tidelog/client`. The methods for topics,
 * offsets, groups, configs, ACLs and reassignments are in separate files in this folder.
 */
import { ClientHandle } from '../client-handle.ts';
import { Events, type Listen } from '../events.ts';
import { withNormalizedRequests } from '../inputs.ts';
import type { Logger } from '../logger.ts';
import { networkListener, type NetworkEvents, type NetworkPayloads } from '../network-events.ts';
import type { ClientSettings, RetryOptions } from '../settings.ts';
import { withKafkaJSErrors } from '../translate-error.ts';
import { aclAdmin, type AclAdmin } from './acls.ts';
import { configAdmin, type ConfigAdmin } from './configs.ts';
import {
  deleteGroups,
  describeGroups,
  listGroups,
  type DeleteGroupsResult,
  type GroupDescriptions,
  type GroupOverview,
} from './groups.ts';
import { offsetAdmin, type OffsetAdmin } from './offsets.ts';
import type { OpenClient } from './open-client.ts';
import { reassignmentAdmin, type ReassignmentAdmin } from './reassignments.ts';
import { topicAdmin, type TopicAdmin } from './topics.ts';

/** Options for `kafka.admin()`. */
export interface AdminConfig {
  /** Overrides the client's retry options. */
  retry?: RetryOptions;
}

/** The event names for `admin.on()`. */
export type AdminEvents = NetworkEvents<'admin'> & {
  /** `connect()` completed. */
  CONNECT: 'admin.connect';
  /** `disconnect()` completed. */
  DISCONNECT: 'admin.disconnect';
};

interface AdminPayloads extends NetworkPayloads<'admin'> {
  'admin.connect': null;
  'admin.disconnect': null;
}

const adminEvents: AdminEvents = {
  CONNECT: 'admin.connect',
  DISCONNECT: 'admin.disconnect',
  REQUEST: 'admin.network.request',
  REQUEST_TIMEOUT: 'admin.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'admin.network.request_queue_size',
};

/** kafkajs's admin client, as returned by `kafka.admin()`. Every method connects first if necessary. */
export type Admin = TopicAdmin &
  OffsetAdmin &
  ConfigAdmin &
  AclAdmin &
  ReassignmentAdmin & {
    /** Connects to the cluster. Optional, because the other methods connect on demand. */
    connect(): Promise<void>;
    /** Closes the connections. */
    disconnect(): Promise<void>;
    /**
     * Returns the brokers and the cluster ID. In KRaft mode, `controller` is a broker that forwards to the controller.
     */
    describeCluster(): Promise<{
      brokers: { nodeId: number; host: string; port: number }[];
      controller: number | null;
      clusterId: string;
    }>;
    /** Lists the groups of all brokers. */
    listGroups(): Promise<{ groups: GroupOverview[] }>;
    /** Describes classic groups. A group that does not exist has the state `Dead`. */
    describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
    /** Deletes groups without members. Throws `KafkaJSDeleteGroupsError` with the groups that could not be deleted. */
    deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;
    /** Returns the logger with the `Admin` namespace. */
    logger(): Logger;
    /** Subscribes to an instrumentation event and returns a function that unsubscribes. */
    on: Listen<AdminPayloads>;
    /** The event names for {@link on}. */
    readonly events: AdminEvents;
  };

export function createAdmin(settings: ClientSettings): Admin {
  const logger = settings.logger.namespace('Admin');
  const events = new Events<AdminPayloads>(adminEvents, logger);
  const link = new ClientHandle({ ...settings, logger }, [networkListener('admin', events, settings.config.clientId)]);
  let calls = 0;
  const open: OpenClient = () => {
    calls++;
    return link.connect();
  };
  return {
    async connect() {
      await link.connect();
      events.emit('admin.connect', null);
    },
    async disconnect() {
      calls = 0;
      await link.disconnect();
      events.emit('admin.disconnect', null);
    },
    async describeCluster() {
      const { admin, cluster } = await open();
      const { brokers, clusterId } = await withKafkaJSErrors(() => admin.describeCluster());
      const { controllerId } = cluster.metadata.image;
      return {
        brokers: brokers.map(({ nodeId, host, port }) => ({ nodeId, host, port })),
        controller: controllerId < 0 ? null : controllerId,
        clusterId: clusterId as string,
      };
    },
    listGroups: async () => await listGroups(await open()),
    describeGroups: async (groupIds) => await describeGroups(await open(), groupIds),
    deleteGroups: async (groupIds) => await deleteGroups(await open(), groupIds),
    ...withNormalizedRequests(topicAdmin(open)),
    ...withNormalizedRequests(offsetAdmin(open, () => calls > 0)),
    ...withNormalizedRequests(configAdmin(open)),
    ...aclAdmin(open),
    ...withNormalizedRequests(reassignmentAdmin(open)),
    logger: () => logger,
    on: events.on,
    events: adminEvents,
  };
}
