/** A client's request to a broker, with the topics and groups that it names. */
import type { MetadataImage } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import type { Api } from '@tidelog/protocol';
import type { Struct } from './error-response.ts';

export interface ClientRequest {
  readonly api: Api;
  readonly body: Struct;
  readonly context: RequestContext;
  readonly nodeId: number;
  /** The receiving broker's metadata, which resolves topic IDs. Undefined while the broker is starting or stopping. */
  readonly image: MetadataImage | undefined;
}

/** Returns the topic that one entry of a request's or response's topic list refers to. */
export function topicOf(item: unknown, image: MetadataImage | undefined): string | undefined {
  if (typeof item === 'string') return item;
  const { name, topic, topicName, topicId } = item as Partial<Record<string, string | null>>;
  return name || topic || topicName || image?.topics.getById(topicId ?? '')?.name;
}

export function topicsOf({ body, image }: Pick<ClientRequest, 'body' | 'image'>): string[] {
  return Object.entries(body).flatMap(([name, items]) => {
    if (name === 'queue') return String(items);
    if (!Array.isArray(items)) return [];
    if (/^(topics|topicData|topicNames|subscribedTopicNames|v3AndBelowTopics)$/.test(name)) {
      return items.flatMap((item) => topicOf(item, image) ?? []);
    }
    return name === 'groups' ? items.flatMap((group: Struct) => topicsOf({ body: group, image })) : [];
  });
}

export function groupsOf({ api, body }: ClientRequest): unknown[] {
  if (api.name === 'FindCoordinator') return body['keyType'] === 0 ? [body['key'], body['coordinatorKeys']].flat() : [];
  const groups = [body['groupId'], body['groups'], body['groupIds'], body['groupsNames']].flat();
  return groups.map((group) => (typeof group === 'object' ? (group as Struct | null)?.['groupId'] : group));
}
