/**
 * Authorizes the use of a share group's dead-letter topic (KIP-1191). The brokers write to that topic, and may create
 * it, with their own credentials. A principal that configures the topic or consumes with the group causes those writes,
 * so it needs the permissions that it would need to perform them itself.
 */
import type { Settings } from '@tidelog/config';
import type { MetadataImage } from '@tidelog/metadata';
import { clusterResource, type AuthorizationContext, type Authorizer } from './authorizer.ts';

export interface DeadLetterUse {
  /** The group's errors.deadletterqueue.topic.name, which is empty if the group has no dead-letter topic. */
  readonly topic: string;
  readonly image: MetadataImage;
  readonly settings: Settings;
}

/** Returns the message for TOPIC_AUTHORIZATION_FAILED, or undefined if the principal is authorized. */
export function checkDeadLetterAccess(
  authorizer: Authorizer,
  context: AuthorizationContext,
  { topic: name, image, settings }: DeadLetterUse,
): string | undefined {
  if (authorizer.allowsAll || name === '') return undefined;
  const topic = { type: 'TOPIC', name } as const;
  const denied = (operation: string): string =>
    `${context.principal} needs the ${operation} permission on the group's dead-letter topic ${name} ` +
    '(errors.deadletterqueue.topic.name).';
  if (!authorizer.authorize(context, 'WRITE', topic)) return denied('WRITE');
  const isCreated =
    settings.current['errors.deadletterqueue.auto.create.topics.enable'] && image.topics.get(name) === undefined;
  if (!isCreated || authorizer.authorize(context, 'CREATE', clusterResource, 'filter')) return undefined;
  return authorizer.authorize(context, 'CREATE', topic) ? undefined : denied('CREATE');
}
