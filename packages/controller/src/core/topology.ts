/**
 * The failure domains to which self-healing can attribute a fault. Each node is such a domain. A host or rack is one
 * only if the brokers outside it share no domain, because two sides alone cannot show which of them is faulty.
 */
import { failureDomains, getOrCreate, rackOfHost, withRacksOfHosts } from '@tidelog/base';
import type { Settings } from '@tidelog/config';
import { listenerAddress, type BrokerImage, type ClusterImage } from '@tidelog/metadata';

export class Topology {
  readonly cluster: ClusterImage;
  /** The domains of each broker and of this controller. */
  readonly #domains: ReadonlyMap<number, readonly string[]>;
  /** The domains of each broker, without those that have all brokers. */
  readonly #brokerDomains: readonly (readonly string[])[];
  readonly #racks: ReadonlyMap<number, string>;
  readonly #attributable = new Map<number, readonly string[]>();

  constructor(cluster: ClusterImage, { nodeId, current }: Settings) {
    this.cluster = cluster;
    const listener = (current['inter.broker.listener.name'] ?? current['security.inter.broker.protocol']).toUpperCase();
    const brokers = Array.from(cluster.brokers.values(), (one) => ({
      ...one,
      address: listenerAddress(one, listener),
    }));
    const registration = cluster.controllers.get(nodeId);
    const address = registration === undefined ? { host: '' } : listenerAddress(registration);
    const own = { id: nodeId, address, rack: current['broker.rack'] ?? rackOfHost(address.host, brokers) };
    this.#domains = failureDomains(cluster.broker(nodeId) === undefined ? [...brokers, own] : brokers);
    this.#brokerDomains = [...failureDomains(brokers).values()];
    const racks = withRacksOfHosts(brokers).map((one) => [one.id, one.rack ?? `host ${one.address.host}`] as const);
    this.#racks = new Map(racks);
  }

  /**
   * Returns the rack over which replicas are spread for a broker without broker.rack: that of the other brokers on its
   * host, or else its host. Self-healing does not use it, and clients never see it.
   */
  inferredRackOf(brokerId: number): string | undefined {
    return this.cluster.broker(brokerId)?.rack === null ? this.#racks.get(brokerId) : undefined;
  }

  /** Returns the domains that contain all these nodes, or none for an empty list. */
  commonDomains(nodeIds: readonly number[]): string[] {
    return intersection(nodeIds.map((id) => this.#domainsOf(id)));
  }

  /** Returns true if one fault can affect all these nodes. */
  canFailTogether(nodeIds: readonly number[]): boolean {
    return nodeIds.length === 0 || this.commonDomains(nodeIds).length > 0;
  }

  /** Returns those of `brokers` that share no domain with the node. */
  independentOf(nodeId: number, brokers: readonly BrokerImage[]): BrokerImage[] {
    return brokers.filter(({ id }) => !this.canFailTogether([nodeId, id]));
  }

  /** Returns one group for each domain of the node, with those of `brokers` that are outside that domain. */
  peerGroups(nodeId: number, brokers: readonly BrokerImage[]): BrokerImage[][] {
    return this.#domainsOf(nodeId).map((domain) => brokers.filter(({ id }) => !this.#domainsOf(id).includes(domain)));
  }

  #domainsOf(nodeId: number): readonly string[] {
    return getOrCreate(this.#attributable, nodeId, () => {
      const own = `broker ${nodeId}`;
      const wider = this.#domains.get(nodeId)?.filter((domain) => domain !== own && this.#isAttributable(domain));
      return [own, ...(wider ?? [])];
    });
  }

  #isAttributable(domain: string): boolean {
    const outside = this.#brokerDomains.filter((domains) => !domains.includes(domain));
    return outside.length < this.#brokerDomains.length && intersection(outside).length === 0;
  }
}

function intersection(lists: readonly (readonly string[])[]): string[] {
  return lists[0]?.filter((item) => lists.every((list) => list.includes(item))) ?? [];
}
