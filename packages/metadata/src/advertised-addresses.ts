/**
 * Detects advertised listener addresses that are evidently misconfigured. It inspects only the addresses. Reachability
 * depends on the client's network, so `tidelog doctor` tests it from the machine where it runs.
 */
import { addressText, isLoopback } from '@tidelog/base';

/** The address that one broker advertises. All addresses in one check must belong to the same listener. */
export interface AdvertisedAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

interface AddressFinding {
  readonly nodeId: number;
  readonly problem: string;
  readonly remedy: string;
}

export function addressFindings(addresses: readonly AdvertisedAddress[]): AddressFinding[] {
  return addresses.flatMap((one) => {
    const why = describeProblem(one, addresses);
    if (why === undefined) return [];
    const { nodeId, host, port } = one;
    const subject = `Broker ${nodeId} advertises ${addressText({ host, port })}`;
    const setting = `advertised.listeners of broker ${nodeId} (KAFKA_ADVERTISED_LISTENERS in a container)`;
    const remedy = `Set ${setting} to the host and port that clients use to reach the broker, and restart it.`;
    return [{ nodeId, problem: `${subject}, ${why}.`, remedy }];
  });
}

/** Returns a clause that describes the problem with the address, or undefined if there is none. */
function describeProblem(one: AdvertisedAddress, all: readonly AdvertisedAddress[]): string | undefined {
  const { nodeId, host, port } = one;
  const twin = all.find((other) => other.nodeId < nodeId && other.host === host && other.port === port);
  if (twin !== undefined) return `the same address as broker ${twin.nodeId}, so requests may reach the wrong broker`;
  if (isLoopback(host) && all.some((other) => !isLoopback(other.host))) {
    return 'a loopback address that remote clients cannot reach, while other brokers advertise remote addresses';
  }
  // Docker's default host name for a container.
  if (/^[0-9a-f]{12}$/.test(host)) return 'a container ID that cannot be resolved outside the container network';
  return undefined;
}
