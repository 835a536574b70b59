/**
 * Assigns ports to the brokers of `tidelog dev`. The assignment is deterministic as long as the same ports are free.
 * Each broker gets five ports. The Kafka and controller ports count up from the configured first port, and the console
 * ports from 8090. The HTTP ports are 8080, 8082 and so on, and those of the schema registry 8081, 8181 and so on,
 * which leaves 8083 to Kafka Connect. Ports that are in use are skipped.
 */

export interface BrokerPorts {
  readonly kafka: number;
  readonly controller: number;
  readonly http: number;
  readonly admin: number;
  readonly registry: number;
}

export interface PortPlan {
  readonly brokers: readonly BrokerPorts[];
  /**
   * The Kafka and controller ports that were skipped because they are in use. They are reported to the user, who
   * expects the well-known port numbers.
   */
  readonly skipped: readonly number[];
}

export const defaultPort = 9092;
const firstHttpPort = 8080;
const firstRegistryPort = 8081;
const firstAdminPort = 8090;
const highestPort = 65_535;

export interface PortRequest {
  readonly count: number;
  readonly first: number;
  readonly taken: ReadonlySet<number>;
}

export function planPorts({ count, first, taken }: PortRequest): PortPlan {
  const given = new Set<number>();
  const skipped = new Set<number>();
  const next = (from: number, onTaken?: (port: number) => void): number => {
    for (let port = from; port <= highestPort; port++) {
      if (given.has(port)) continue;
      if (!taken.has(port)) {
        given.add(port);
        return port;
      }
      onTaken?.(port);
    }
    throw new Error(`no free port found from ${from} to ${highestPort}`);
  };
  const nextKafkaPort = (): number => next(first, (port) => skipped.add(port));
  const brokers = Array.from({ length: count }, () => ({ kafka: nextKafkaPort(), controller: nextKafkaPort() }));
  return {
    brokers: brokers
      .map((ports, i) => ({ ...ports, registry: next(firstRegistryPort + 100 * i) }))
      .map((ports, i) => ({ ...ports, http: next(firstHttpPort + 2 * i), admin: next(firstAdminPort) })),
    skipped: [...skipped],
  };
}
