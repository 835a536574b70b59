/** The destination of a request, created with {@link routeTo}. The client resolves it to a broker for each attempt. */
export type RequestTarget =
  /** Any broker. Brokers forward controller requests themselves. */
  | { readonly kind: 'any' }
  | { readonly kind: 'controller' }
  | { readonly kind: 'broker'; readonly nodeId: number }
  | { readonly kind: 'leader'; readonly topic: string; readonly partition: number }
  | { readonly kind: 'coordinator'; readonly type: CoordinatorType; readonly key: string };

export type CoordinatorType = 'group' | 'transaction';

/**
 * Creates the destination for `Cluster.request`.
 *
 * @example
 * ```ts
 * await kafka.cluster.request(routeTo.anyBroker, ListGroups, {});
 * ```
 */
export const routeTo = {
  anyBroker: { kind: 'any' },
  controller: { kind: 'controller' },
  broker: (nodeId: number): RequestTarget => ({ kind: 'broker', nodeId }),
  leader: (topic: string, partition: number): RequestTarget => ({ kind: 'leader', topic, partition }),
  groupCoordinator: (groupId: string): RequestTarget => ({ kind: 'coordinator', type: 'group', key: groupId }),
  transactionCoordinator: (transactionalId: string): RequestTarget => ({
    kind: 'coordinator',
    type: 'transaction',
    key: transactionalId,
  }),
} as const satisfies Record<string, RequestTarget | ((...args: never[]) => RequestTarget)>;

export function describeTarget(target: RequestTarget): string {
  switch (target.kind) {
    case 'any':
      return 'any broker';
    case 'controller':
      return 'the controller';
    case 'broker':
      return `broker ${target.nodeId}`;
    case 'leader':
      return `the leader of ${target.topic}-${target.partition}`;
    default:
      return `the coordinator of ${target.type} ${target.key}`;
  }
}
