/** Whom a request is for. The cluster finds out which broker that is, and finds out again when it has changed. */
export type RequestTarget =
  /** Any broker: each of them answers, or passes it on to the controller. */
  | { readonly kind: 'any' }
  | { readonly kind: 'controller' }
  | { readonly kind: 'broker'; readonly nodeId: number }
  | { readonly kind: 'leader'; readonly topic: string; readonly partition: number }
  | { readonly kind: 'coordinator'; readonly type: CoordinatorType; readonly key: string };

export type CoordinatorType = 'group' | 'transaction';

/** The targets by name: `cluster.ask(to.group('billing'), Heartbeat, {...})`. */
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
