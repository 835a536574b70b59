/** Describes the work of the width benchmark: the features, and the steps that use each through an interface. */
import type { Kafka } from '@tidelog/client';

/** A new broker, on which the steps of one feature run in order. */
export interface Site {
  /** The number of the feature's items, such as records or topics. */
  readonly size: number;
  readonly bootstrap: string;
  readonly apiUrl: string;
  readonly registryUrl: string;
}

export interface CommandStep {
  /** The arguments of `tidelog`, separated by spaces. */
  readonly command: string;
  /** The lines of standard input. */
  readonly input?: (size: number) => Iterable<string>;
}

interface RouteStep {
  /** A path of the console's API, which is read with GET. */
  readonly route: string;
}

/** Runs in a process of its own, so that the CPU time and the memory are those of the library. */
export interface LibraryStep {
  readonly name: string;
  readonly run: (kafka: Kafka, site: Site) => Promise<unknown>;
}

export type Step = CommandStep | RouteStep | LibraryStep;

export interface Feature {
  readonly name: string;
  /** The usual size. The benchmark also runs ten times that. */
  readonly size: number;
  /** True if the broker backs up its topics. */
  readonly hasBucket?: boolean;
  readonly steps: readonly Step[];
}

export function nameOf(step: Step): string {
  if ('command' in step) return `tidelog ${step.command}`;
  return 'route' in step ? `GET /api/${step.route}` : step.name;
}
