/** An in-process cluster of test brokers that replicate from each other over links that a test can disconnect. */
import type { ControllerChannel, PeerConnections } from '@tidelog/net';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';
import { TestBroker, type TestBrokerOptions } from './test-broker.ts';
import { TestController } from './test-controller.ts';

export type ClusterOptions = Omit<TestBrokerOptions, 'nodeId' | 'controller' | 'peers' | 'directory'> & {
  readonly brokers: number;
};

export class ScriptedCluster {
  readonly controller = new TestController();
  readonly #brokers = new Map<number, TestBroker>();
  readonly #disconnected = new Set<string>();
  readonly #options: ClusterOptions;
  /** The number of inter-broker requests sent so far, which are mostly follower fetches. */
  fetches = 0;
  /** The number of requests that the controller has handled. */
  controllerRequests = 0;
  /** The number of requests that failed because the controller was down. */
  failedControllerRequests = 0;
  /** Called before each inter-broker request, so that a test can disconnect a link at an exact point. */
  beforeRequest: ((from: number, api: Api) => void) | undefined;

  private constructor(options: ClusterOptions) {
    this.#options = options;
  }

  static async start(options: ClusterOptions): Promise<ScriptedCluster> {
    const cluster = new ScriptedCluster(options);
    for (let nodeId = 1; nodeId <= options.brokers; nodeId++) {
      cluster.controller.registerBroker(nodeId, nodeId * 100, `rack-${nodeId}`);
      await cluster.startBroker(nodeId);
    }
    return cluster;
  }

  async startBroker(nodeId: number, previous?: TestBroker): Promise<TestBroker> {
    const broker = await TestBroker.start({
      ...this.#options,
      nodeId,
      controller: this.#controllerChannel(),
      peers: this.#peersOf(nodeId),
      ...(previous !== undefined && { directory: previous.directory }),
    });
    this.#brokers.set(nodeId, broker);
    this.controller.addPublisher(broker.settingsPublisher);
    this.controller.addPublisher(broker.replicas);
    return broker;
  }

  async stopBroker(nodeId: number, how: { readonly clean?: boolean } = {}): Promise<TestBroker> {
    const broker = this.broker(nodeId);
    this.controller.removePublisher(broker.settingsPublisher);
    this.controller.removePublisher(broker.replicas);
    this.#brokers.delete(nodeId);
    await broker.stop(how);
    return broker;
  }

  /** True if every running broker has applied the metadata that it has received. */
  get isSettled(): boolean {
    return [...this.#brokers.values()].every(({ replicas }) => replicas.isSettled);
  }

  broker(nodeId: number): TestBroker {
    const broker = this.#brokers.get(nodeId);
    if (broker === undefined) throw new Error(`broker ${nodeId} is not running`);
    return broker;
  }

  /** Fails all requests from broker `from` to broker `to` until `reconnect` is called. */
  disconnect(from: number, to: number): void {
    this.#disconnected.add(`${from}>${to}`);
  }

  reconnect(from: number, to: number): void {
    this.#disconnected.delete(`${from}>${to}`);
  }

  async stop(): Promise<void> {
    for (const nodeId of Array.from(this.#brokers.keys())) (await this.stopBroker(nodeId)).removeFiles();
  }

  #controllerChannel(): ControllerChannel {
    return {
      send: async <A extends Api>(api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> => {
        await this.controller.available;
        if (this.controller.isDown) {
          this.failedControllerRequests++;
          throw new Error('the controller is down');
        }
        const version = api.latestStable;
        const decoded = api.request.decode(api.request.encode(request, version), version);
        this.controllerRequests++;
        const response = this.controller.handle(api, decoded as never);
        return api.response.decode(api.response.encode(response, version), version) as ResponseOf<A>;
      },
    };
  }

  #peersOf(from: number): PeerConnections {
    const reach = async <A extends Api>(
      to: number,
      api: A,
      request: RequestInputOf<A>,
      version: number | undefined,
    ): Promise<ResponseOf<A>> => {
      await new Promise<void>((resolve) => this.broker(from).world.timers.endOfTurn(resolve));
      this.beforeRequest?.(from, api);
      if (this.#disconnected.has(`${from}>${to}`)) throw new Error('the link is disconnected');
      this.fetches++;
      const response = await this.broker(to).request(api, request, version === undefined ? {} : { version });
      if (this.#disconnected.has(`${from}>${to}`)) throw new Error('the link is disconnected');
      return response;
    };
    return {
      to: (brokerId) => {
        let closed = false;
        return {
          send: async (api, request, options) => {
            if (closed) throw new Error('closed');
            return reach(brokerId, api, request, options?.version);
          },
          close: () => void (closed = true),
        };
      },
    };
  }
}
