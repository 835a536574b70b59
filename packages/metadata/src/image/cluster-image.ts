/** The registered brokers and controllers in a metadata image. */
import type { Uuid } from '@tidelog/core';
import type { Endpoint, SupportedFeature } from '../metadata-record.ts';
import { PersistentMap } from '../persistent-map.ts';

export interface BrokerImage {
  readonly id: number;
  readonly epoch: number;
  readonly incarnationId: Uuid;
  /** Keyed by listener name. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  readonly features: readonly SupportedFeature[];
  readonly rack: string | null;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly logDirs: readonly Uuid[];
  readonly cordonedLogDirs: readonly Uuid[];
}

export interface ControllerImage {
  readonly id: number;
  readonly incarnationId: Uuid;
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  readonly features: readonly SupportedFeature[];
}

export class ClusterImage {
  static readonly empty = new ClusterImage(PersistentMap.empty(), PersistentMap.empty());

  readonly brokers: PersistentMap<number, BrokerImage>;
  readonly controllers: PersistentMap<number, ControllerImage>;

  constructor(brokers: PersistentMap<number, BrokerImage>, controllers: PersistentMap<number, ControllerImage>) {
    this.brokers = brokers;
    this.controllers = controllers;
  }

  broker(id: number): BrokerImage | undefined {
    return this.brokers.get(id);
  }

  /** Returns the broker's epoch, or -1 if it is not registered. */
  brokerEpoch(id: number): number {
    return this.brokers.get(id)?.epoch ?? -1;
  }

  /** Returns true if the broker may lead or receive replicas: it is registered, unfenced and not shutting down. */
  isActive(id: number): boolean {
    const broker = this.brokers.get(id);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
  }

  /** Yields the unfenced brokers, which are the ones that clients may use. */
  *aliveBrokers(): Generator<BrokerImage> {
    for (const broker of this.brokers.values()) if (!broker.fenced) yield broker;
  }
}
