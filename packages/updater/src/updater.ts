/** Reads a StatefulSet and its pods from the Kubernetes API, and carries out the next step of their update. */
import {
  ApiException,
  AppsV1Api,
  CoreV1Api,
  createConfiguration,
  ServerConfiguration,
  type Configuration,
  type KubeConfig,
  type Middleware,
} from '@kubernetes/client-node';
import { must } from '@tidelog/base';
import { controllersOf, podOf, templateChangeOf } from './core/observed-state.ts';
import { planUpdate, type Pod, type PresentPod } from './core/update-plan.ts';

export interface UpdaterOptions {
  readonly namespace: string;
  /** The name of the StatefulSet. */
  readonly name: string;
  /** The updater acts only while the StatefulSet's annotation `tidelog/values-hash` has this value. */
  readonly valuesHash: string;
}

export interface UpdateStatus {
  readonly isDone: boolean;
  /** What the updater has done, or what it waits for. */
  readonly message: string;
}

const requestTimeoutMs = 10_000;
const forbidden = 403;
const notFound = 404;

export class Updater {
  readonly #options: UpdaterOptions;
  readonly #apps: AppsV1Api;
  readonly #core: CoreV1Api;

  constructor(config: KubeConfig, options: UpdaterOptions) {
    this.#options = options;
    this.#apps = new AppsV1Api(withTimeout(config));
    this.#core = new CoreV1Api(withTimeout(config));
  }

  /** Keeps no state between steps. Rejects if a request fails, or if the disruption budget forbids an eviction. */
  async step(): Promise<UpdateStatus> {
    const { namespace, name, valuesHash } = this.#options;
    const { metadata, spec, status } = await this.#apps.readNamespacedStatefulSet({ namespace, name });
    // Helm applies the updater before the StatefulSet, and the previous updater runs until this one is ready.
    if (metadata?.annotations?.['tidelog/values-hash'] !== valuesHash) {
      return inProgress(`waiting for the StatefulSet ${name} to have the same Helm values as this updater`);
    }
    if (status?.updateRevision === undefined || status.observedGeneration !== metadata.generation) {
      return inProgress(`waiting for Kubernetes to process the change of the StatefulSet ${name}`);
    }
    const { updateRevision } = status;
    const names = Array.from({ length: must(spec?.replicas) }, (_, ordinal) => `${name}-${ordinal}`);
    const pods = await Promise.all(names.map((podName) => this.#readPod(podName, updateRevision)));
    // An operator's own Role may lack this permission, which only an update without a quorum needs.
    const request = this.#apps.readNamespacedControllerRevision({ namespace, name: updateRevision });
    const templateChangedAt = templateChangeOf(await unlessStatus([forbidden, notFound], request));

    const plan = planUpdate({ pods, controllers: controllersOf(spec), templateChangedAt }, Date.now());
    if (plan.kind === 'done') return { isDone: true, message: 'all pods are up to date and ready' };
    if (plan.kind === 'wait') return inProgress(`waiting for ${plan.reason}`);
    if (plan.kind === 'delete') {
      await Promise.all(plan.pods.map((pod) => this.#delete(pod)));
      return inProgress(`deleted outdated pods that were down: ${plan.pods.map((pod) => pod.name).join(', ')}`);
    }
    await this.#evict(plan.pod);
    return inProgress(`evicted the outdated pod ${plan.pod.name}`);
  }

  /** Reads each pod by name, because a Role cannot limit a list request to the pods of one StatefulSet. */
  async #readPod(name: string, updateRevision: string): Promise<Pod> {
    const request = this.#core.readNamespacedPod({ namespace: this.#options.namespace, name });
    return podOf(name, await unlessStatus([notFound], request), updateRevision);
  }

  /** The precondition protects a replacement, which has the same name. */
  async #delete({ name, uid }: PresentPod): Promise<void> {
    const { namespace } = this.#options;
    await this.#core.deleteNamespacedPod({ namespace, name, body: { preconditions: { uid } } });
  }

  async #evict({ name, uid }: PresentPod): Promise<void> {
    const { namespace } = this.#options;
    const body = { metadata: { name }, deleteOptions: { preconditions: { uid } } };
    await this.#core.createNamespacedPodEviction({ namespace, name, body });
  }
}

/** By default, a request to an unresponsive API server would stall the update for minutes. */
function withTimeout(config: KubeConfig): Configuration {
  const timeout: Middleware = {
    pre: (request) => {
      request.setSignal(AbortSignal.timeout(requestTimeoutMs));
      return Promise.resolve(request);
    },
    post: (response) => Promise.resolve(response),
  };
  return createConfiguration({
    baseServer: new ServerConfiguration(must(config.getCurrentCluster()).server, {}),
    authMethods: { default: config },
    promiseMiddleware: [timeout],
  });
}

/** Resolves with undefined if the request fails with one of these HTTP status codes. */
async function unlessStatus<Result>(codes: readonly number[], request: Promise<Result>): Promise<Result | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof ApiException && codes.includes(error.code)) return undefined;
    throw error;
  }
}

function inProgress(message: string): UpdateStatus {
  return { isDone: false, message };
}
