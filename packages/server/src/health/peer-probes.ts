/** Probes other nodes over dedicated connections, so that a probe never waits behind another request. */
import { addressText, silentLogger, type Millis, type World } from '@tidelog/base';
import { Connection, type ConnectionSecurity } from '@tidelog/net';
import { probeResultOf, type Address, type BrokerPeer, type DiskReport } from '@tidelog/operations';
import { ApiVersions, DescribeNode, ErrorCode } from '@tidelog/protocol';

export interface PeerProbesOptions {
  readonly world: World;
  readonly nodeId: number;
  readonly security: ConnectionSecurity;
}

type Outcome = Required<Pick<BrokerPeer, 'probe'>> & Pick<BrokerPeer, 'clockLeadMs' | 'wasReachable' | 'disks'>;

/** Shorter than the time for which `tidelog doctor` and the console wait for a report. */
const timeoutMs: Millis = 1500;
/** On a busy node, the TLS and SASL handshakes can outlast a probe. They then continue for the next one. */
const setup = { connectTimeoutMs: 3 * timeoutMs, reconnectBackoffMs: 0, logger: silentLogger };
/** Larger than a jumbo frame. Idle partitions exchange only small packets, so they show no MTU or bandwidth fault. */
const padding = Buffer.alloc(12_288);
/** Every broker probes every other node, so padding each probe would dominate the traffic of a quiet cluster. */
const paddingIntervalMs: Millis = 300_000;
const software = { clientSoftwareName: 'tidelog', clientSoftwareVersion: '1' };

export class PeerProbes {
  readonly #options: PeerProbesOptions;
  readonly #connections = new Map<string, Connection>();
  /** The addresses at which a probe has succeeded. */
  readonly #reached = new Set<string>();
  /** The time of the latest padded probe of each address, unless a probe has failed since. */
  readonly #paddedAt = new Map<string, Millis>();
  /** True once a broker has denied DescribeNode. Repeating the request would fill the audit logs. */
  #isDenied = false;
  #isClosed = false;

  constructor(options: PeerProbesOptions) {
    this.#options = options;
  }

  /** Never rejects. If `peerId` is given, also checks the peer's identity and reads its clock and disk state. */
  async probe(address: Address, peerId?: number): Promise<Outcome> {
    const { world, nodeId, security } = this.#options;
    if (this.#isClosed) return { probe: undefined };
    const key = addressText(address);
    const reused = this.#connections.get(key);
    const clientId = `node-${nodeId}-health`;
    const connection = reused ?? new Connection({ ...address, ...setup, world, clientId, security });
    this.#connections.set(key, connection);
    const now = world.clock.monotonic();
    const identifies = peerId !== undefined && !this.#isDenied;
    const isPadded = identifies && now - (this.#paddedAt.get(key) ?? -Infinity) >= paddingIntervalMs;
    if (isPadded) this.#paddedAt.set(key, now);
    let isLargeRequest = false;
    try {
      // A request quota can delay each request until the peer recognizes a node, so each has its own timeout.
      await connection.versions(timeoutMs);
      // Each probe has one small request, which distinguishes an unreachable peer from a link that loses large packets.
      if (reused !== undefined && (isPadded || !identifies)) {
        await connection.send(ApiVersions, software, { timeoutMs, maxVersion: 3 });
      }
      isLargeRequest = isPadded;
      const outcome: Outcome = identifies
        ? await this.#identify(connection, peerId, { isPadded })
        : { probe: { kind: 'ok' } };
      if (outcome.probe?.kind === 'ok') this.#reached.add(key);
      return outcome;
    } catch (error) {
      this.#paddedAt.delete(key);
      const result = probeResultOf(error);
      if (result.kind !== 'timeout') {
        connection.close();
        this.#connections.delete(key);
      }
      const probe = result.kind === 'timeout' && isLargeRequest ? { ...result, isLargeRequest } : result;
      // An old connection can fail although the peer has restarted. Only a new one shows the peer's state.
      if (reused !== undefined && probe.kind === 'failed') return await this.probe(address, peerId);
      return this.#reached.has(key) ? { probe, wasReachable: true } : { probe };
    }
  }

  /** Makes the next probe of each peer test large packets too. */
  padNext(): void {
    this.#paddedAt.clear();
  }

  /** Closes the connections to addresses that are no longer probed. */
  retain(addresses: readonly Address[]): void {
    const wanted = new Set(addresses.map(addressText));
    for (const key of this.#reached) if (!wanted.has(key)) this.#reached.delete(key);
    for (const key of this.#paddedAt.keys()) if (!wanted.has(key)) this.#paddedAt.delete(key);
    for (const [key, connection] of this.#connections) {
      if (!wanted.has(key) && this.#connections.delete(key)) connection.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.retain([]);
  }

  async #identify(connection: Connection, peerId: number, { isPadded }: { isPadded: boolean }): Promise<Outcome> {
    const { clock } = this.#options.world;
    // The process at this address is not a Tidelog broker.
    if (!(await connection.versions(timeoutMs)).has(DescribeNode.key)) return { probe: { kind: 'otherBroker' } };
    const sentAt = clock.monotonic();
    const { errorCode, nodeId, wallClockMs, diskReport } = await connection.send(
      DescribeNode,
      { includeDiskReport: true, ...(isPadded && { padding }) },
      { timeoutMs },
    );
    const roundTripMs = clock.monotonic() - sentAt;
    if (nodeId !== peerId) return { probe: { kind: 'otherBroker' } };
    this.#isDenied ||= errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    const hasTime = errorCode === ErrorCode.NONE && roundTripMs <= timeoutMs;
    return {
      probe: { kind: 'ok' },
      clockLeadMs: hasTime ? wallClockMs - clock.wall() + roundTripMs / 2 : undefined,
      disks: diskReport === null ? undefined : (JSON.parse(diskReport.toString()) as DiskReport),
    };
  }
}
