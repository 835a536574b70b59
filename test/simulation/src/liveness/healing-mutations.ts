/** Injected bugs (mutations) that each disable one self-healing rule. Only the liveness scenarios detect them. */
import { Controller } from '@tidelog/controller';
import type { ProgressReport } from '@tidelog/protocol';
import { RaftCore } from '@tidelog/raft';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { onceSeen, redefine, together, wrap, type Mutation } from '../mutations/mutating.ts';
import { directedRun, scenarioNamed } from './partial-faults.ts';

const unavailable = ['unavailable during a fault'];

/** Returns the fields of a mutation that runs only the named scenario. */
function during(scenario: string): Pick<Mutation, 'liveness' | 'faults' | 'faultMs' | 'settings'> {
  const { settings, ...run } = directedRun(scenarioNamed(scenario));
  return { ...run, settings: (picked) => ({ ...picked, ...settings }) };
}

/** Falsifies the progress reports that all brokers send to the controller. */
function reporting(falsified: Partial<ProgressReport>): Mutation['apply'] {
  const monitorOf = ({ upNodes }: SimCluster) => upNodes[0]?.node?.broker?.broker.replicas.progress;
  return (cluster) =>
    onceSeen(
      cluster,
      () => monitorOf(cluster),
      (monitor) => {
        const prototype = Object.getPrototypeOf(monitor) as typeof monitor;
        const original = Object.defineProperties({}, Object.getOwnPropertyDescriptors(prototype));
        return redefine(prototype, 'report', function report() {
          return { ...(Reflect.get(original, 'report', this) as ProgressReport), ...falsified };
        });
      },
    );
}

type Sessions = Parameters<Parameters<Controller['write']>[0]>[0]['sessions'];

/** Changes the broker sessions of each active controller before its decisions. The change ends with the process. */
function withSessions(change: (sessions: Sessions) => void): Mutation['apply'] {
  return () =>
    wrap(Controller.prototype, 'write', (original) => {
      return function write(this: Controller, decide, reject) {
        const changed: typeof decide = (context) => {
          change(context.sessions);
          return decide(context);
        };
        return (original<ReturnType<typeof reject>>).call(this, changed, reject);
      };
    });
}

type HealthReport = NonNullable<ReturnType<Sessions['health']['reportOf']>>;

/** Falsifies the reports as the active controller reads them. */
function reading(falsified: Partial<HealthReport>): Mutation['apply'] {
  return withSessions(({ health }) => {
    const prototype = Object.getPrototypeOf(health) as typeof health;
    health.reportOf = (broker, now) => {
      const report = prototype.reportOf.call(health, broker, now);
      return report && { ...report, ...falsified };
    };
  });
}

const blockingFollowerKept: Mutation = {
  name: 'a follower that blocks commits stays in the ISR',
  breaks: unavailable,
  ...during('link to one peer cut on the broker'),
  apply: (cluster) =>
    onceSeen(
      cluster,
      (replica) => replica.core.leader,
      (leader) => wrap(Object.getPrototypeOf(leader) as typeof leader, 'checkProgress', () => () => undefined),
    ),
};

const unreachableLeaderKept: Mutation = {
  name: 'a leader that its followers cannot reach is not demoted',
  breaks: unavailable,
  ...during('broker listener unreachable on the broker'),
  apply: reporting({ unresponsiveLeaders: [] }),
};

const stalledLeaderKept: Mutation = {
  name: 'a leader with a stalled disk is not demoted',
  breaks: unavailable,
  ...during('hung data disk on the broker'),
  apply: reporting({ diskStalled: false, laggingFollowers: [] }),
};

const probesIgnored: Mutation = {
  name: 'a demotion is lifted although the probes fail',
  breaks: ['leadership flaps'],
  ...during('broker listener unreachable on the broker'),
  apply: reporting({ recoveredBrokers: [1, 2, 3] }),
};

const demotionKept: Mutation = {
  name: 'a demotion is never lifted',
  breaks: ['liveness'],
  ...during('broker listener unreachable on the broker'),
  apply: reporting({ recoveredBrokers: [] }),
};

const staleMetadataIgnored: Mutation = {
  name: 'a broker whose metadata has stopped advancing is neither demoted nor fenced',
  breaks: unavailable,
  ...during('election of a broker with stale metadata'),
  // No peer then shows that the missing record could have been applied.
  apply: reading({ metadataOffset: -1 }),
};

const silentBrokersFenced: Mutation = {
  name: 'a controller that receives no heartbeats fences the healthy brokers',
  breaks: unavailable,
  ...during('heartbeat requests lost on the controller'),
  apply: withSessions((sessions) => (sessions.isSilent = () => false)),
};

const stalledControllerKept: Mutation = {
  name: 'a quorum leader with a stalled disk does not resign',
  breaks: unavailable,
  ...during('hung writes on the controller'),
  apply: (cluster) =>
    together(
      // The controller would otherwise resign later, because its node delays the other brokers.
      reading({ onlySlowSince: new Map() })(cluster),
      wrap(RaftCore.prototype, 'step', (original) => {
        return function step(this: RaftCore, input, now, out): void {
          if (input.kind !== 'diskStalled') original.call(this, input, now, out);
        };
      }),
    ),
};

const isolatedLeaderKept: Mutation = {
  name: 'a leader that reaches neither the controller nor its followers keeps serving',
  breaks: ['former leader keeps its clients'],
  ...during('outbound links cut on the broker'),
  apply: (cluster) =>
    onceSeen(
      cluster,
      () => cluster.upNodes[0]?.node?.broker?.broker.replicas,
      (replicas) => wrap(Object.getPrototypeOf(replicas) as typeof replicas, 'inSyncFollowers', () => () => new Set()),
    ),
};

export const healingMutations: readonly Mutation[] = [
  blockingFollowerKept,
  unreachableLeaderKept,
  stalledLeaderKept,
  probesIgnored,
  demotionKept,
  staleMetadataIgnored,
  silentBrokersFenced,
  stalledControllerKept,
  isolatedLeaderKept,
];
