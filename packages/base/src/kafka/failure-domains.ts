/** Defines which nodes can fail together, for replica placement, self-healing and `tidelog doctor`. */

interface Located {
  readonly id: number;
  readonly address: { readonly host: string };
  readonly rack?: string | null | undefined;
}

/**
 * Names the failure domains of each node: its rack, its host and the node itself. A domain that has all nodes is
 * omitted, because no placement survives its failure.
 */
export function failureDomains(nodes: readonly Located[]): Map<number, string[]> {
  const members = Map.groupBy(nodes.flatMap(domainsOf), (domain) => domain);
  const isPartial = (domain: string): boolean => members.get(domain)?.length !== nodes.length;
  return new Map(nodes.map((one) => [one.id, domainsOf(one).filter(isPartial)]));
}

/** Returns the rack of the brokers on this host, if they have only one. */
export function rackOfHost(host: string, brokers: readonly Located[]): string | null {
  const [rack = null, ...others] = new Set(
    brokers.filter(({ address }) => address.host === host).map((one) => one.rack),
  );
  return others.length === 0 ? rack : null;
}

/** Gives each broker without broker.rack the rack that the other brokers on its host have, if there is only one. */
export function withRacksOfHosts<Broker extends Located>(brokers: readonly Broker[]): Broker[] {
  const withRack = brokers.filter(({ rack }) => rack);
  return brokers.map((one) => (one.rack ? one : { ...one, rack: rackOfHost(one.address.host, withRack) }));
}

function domainsOf({ id, address, rack }: Located): string[] {
  return [...(rack ? [`rack ${rack}`] : []), `host ${address.host}`, `broker ${id}`];
}
