/**
 * The faults of a mirror run. Each one begins while a request of the mirror is in flight. At a random time it would
 * nearly always find the mirror idle, and a run would have to be much longer.
 */
import type { RequestEvent } from '@tidelog/client';
import { must, type Millis, type SeededRandom } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { duration } from '../faults/fault.ts';
import { healthyLink, type Link } from '../world/sim-link.ts';
import type { SimSocket } from '../world/sim-socket.ts';
import type { ClientProcess } from './client-process.ts';
import type { MirrorHost, MirrorSetup } from './mirror-host.ts';
import { oneOf } from './scenario.ts';

/** The request that a fault affects: its sender, its connections and its receiver. */
interface Context {
  readonly host: MirrorHost;
  readonly process: ClientProcess;
  readonly sockets: readonly SimSocket[];
  readonly cluster: SimCluster;
  readonly node: SimNode;
  readonly random: SeededRandom;
  /** Runs the callback after a random time, or when the faults end. */
  readonly repair: (longestMs: Millis, run: () => void) => void;
  /** Runs the callback a moment before, during or after the processing of the request. */
  readonly soon: (run: () => void) => void;
}

type Faults = Readonly<Record<string, (context: Context) => void>>;

function linksOf({ network, nodes }: SimCluster, from: string): Link[] {
  const others = nodes.filter(({ hostName }) => hostName !== from);
  return others.flatMap(({ hostName }) => [network.link(from, hostName), network.link(hostName, from)]);
}

function partition({ cluster, repair }: Context, from: string): void {
  const links = linksOf(cluster, from);
  for (const link of links) link.cut();
  repair(10_000, () => links.forEach((link) => link.heal()));
}

const commonFaults: Faults = {
  'mirror kill': ({ host, process, repair, soon }) => {
    soon(() => host.kill(process));
    repair(4000, () => host.start());
  },
  'mirror pause': ({ process: { owner }, cluster, repair }) => {
    owner.paused = true;
    repair(6000, () => cluster.scheduler.resume(owner));
  },
  'lost response': ({ sockets }) => {
    for (const socket of sockets) socket.losesNextResponse = true;
  },
  'link outage': (context) => {
    const { process, sockets, random, soon } = context;
    soon(() => partition(context, process.host));
    if (random.next() < 0.5) soon(() => sockets.forEach((socket) => socket.destroyedByNetwork()));
  },
  'slow link': ({ cluster, process, random, repair }) => {
    const set = (latencyMs: Millis, bytesPerMs: number, loss: number): void => {
      for (const link of linksOf(cluster, process.host)) Object.assign(link.settings, { latencyMs, bytesPerMs, loss });
    };
    set(150 * random.next(), 16 + 200 * random.next(), 0.01);
    repair(15_000, () => set(healthyLink.latencyMs, healthyLink.bytesPerMs, 0));
  },
  'broker kill': ({ node, repair, soon }) => {
    soon(() => node.kill());
    repair(4000, () => node.start());
  },
  'broker restart': ({ node, repair }) => node.stop(5000, () => repair(2000, () => node.start())),
  'broker isolation': (context) => context.soon(() => partition(context, context.node.hostName)),
};

const lateFaults: Faults = {
  'delayed request': ({ cluster: { network }, sockets, random, repair }) => {
    network.hold(sockets);
    if (random.next() < 0.8) for (const socket of sockets) socket.lose();
    repair(40_000, () => network.release(sockets));
  },
  'second mirror': ({ host }) => host.start(),
  'second mirror during a pause': (context) => {
    must(commonFaults['mirror pause'])(context);
    context.host.start();
  },
  'mirror restart': ({ host, process, repair }) => {
    host.stop(process);
    repair(2000, () => host.start());
  },
};

/** By then the client has written a request, and the request has not arrived yet. */
const inFlightMs: Millis = 0.1;
/** The probability that a request triggers a fault, at the average fault rate. */
const probabilities: Readonly<Record<string, number>> = {
  Produce: 0.1,
  OffsetCommit: 0.1,
  InitProducerId: 0.05,
  CreateTopics: 0.1,
  CreatePartitions: 0.2,
  EndTxn: 0.03,
};

export class MirrorNemesis {
  readonly #setup: MirrorSetup;
  readonly #faults: readonly string[];
  readonly #rate: number;
  readonly #injected: Map<string, number>;
  readonly #repairs = new Set<() => void>();
  #isActive = true;

  /** Counts the faults by name in `injected`. */
  constructor(setup: MirrorSetup, injected: Map<string, number>) {
    const { scenario, random } = setup;
    const some = (faults: Faults, length: number) => Array.from({ length }, () => oneOf(random, Object.keys(faults)));
    this.#setup = setup;
    this.#injected = injected;
    const chosen = [...some(commonFaults, 2), ...some(scenario.hasLateRequests ? lateFaults : commonFaults, 2)];
    this.#faults = scenario.fault === undefined ? chosen : [scenario.fault];
    this.#rate = 0.5 + random.next();
  }

  onSent(host: MirrorHost, process: ClientProcess, { api, host: hostName }: RequestEvent): void {
    const { source, target, random } = this.#setup;
    if (random.next() >= this.#rate * (probabilities[api.name] ?? 0.005)) return;
    const cluster = hostName.startsWith(source.settings.hostPrefix) ? source : target;
    const node = must(cluster.nodes.find((one) => one.hostName === hostName));
    const after = (delayMs: Millis, run: () => void): void =>
      void cluster.scheduler.after(delayMs, undefined, 'nemesis', () => this.#isActive && run());
    const soon = (run: () => void): void => after(5 * random.next() ** 4, run);
    const repair = (longestMs: Millis, run: () => void): void => {
      if (!this.#isActive) return run();
      this.#repairs.add(run);
      after(duration(random, longestMs), () => this.#repairs.delete(run) && run());
    };
    after(inFlightMs, () => {
      if (process.owner.dead) return;
      const name = oneOf(random, this.#faults);
      const inject = must(commonFaults[name] ?? lateFaults[name]);
      cluster.note(`${name} at ${api.name} from ${process.host} to ${hostName}`);
      this.#injected.set(name, (this.#injected.get(name) ?? 0) + 1);
      const sockets = process.sockets.filter(
        ({ isClosed, remoteAddress, out }) => !isClosed && remoteAddress === hostName && out.isInFlight,
      );
      inject({ host, process, sockets, cluster, node, random, repair, soon });
    });
  }

  heal(): void {
    this.#setup.target.note('the faults end');
    this.#isActive = false;
    for (const run of this.#repairs) run();
  }
}
