/** Changes of configuration that belong to what a verb does. */
import { IncrementalAlterConfigs, type RequestInputOf } from '@tidelog/protocol';
import { check, type Asking } from './admin.ts';

export const ResourceType = { TOPIC: 2, BROKER: 4 } as const;
export const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

export type ConfigChange = RequestInputOf<typeof IncrementalAlterConfigs>['resources'][number];

export async function alterConfigs(admin: Asking, resources: ConfigChange[]): Promise<void> {
  const { responses } = await admin.send(IncrementalAlterConfigs, { resources, validateOnly: false });
  for (const { errorCode, errorMessage, resourceName } of responses) {
    check(errorCode, errorMessage, `cannot configure ${resourceName || 'the brokers'}`);
  }
}

export const cordonedKey = 'cordoned.log.dirs';

/** Whether the brokers get no new replicas, in any of their directories. */
export async function cordonBrokers(admin: Asking, ids: Iterable<number>, isCordoned: boolean): Promise<void> {
  const change = isCordoned
    ? { name: cordonedKey, configOperation: Operation.SET, value: '*' }
    : { name: cordonedKey, configOperation: Operation.DELETE, value: null };
  const resources = Array.from(ids, (id) => {
    return { resourceType: ResourceType.BROKER, resourceName: String(id), configs: [change] };
  });
  await alterConfigs(admin, resources);
}
