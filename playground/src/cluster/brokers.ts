/** The three machines, and the faults that a visitor can inflict on them. */
import { must } from '@tidelog/base';
import type { Note } from './core/narration.ts';
import { brokerIds } from './core/settings.ts';
import { isDown } from './core/view.ts';
import { Machine } from './machine.ts';
import type { Simulation } from './simulation.ts';

export class Brokers {
  readonly machines: readonly Machine[];
  readonly #simulation: Simulation;
  readonly #report: (note: Note) => void;
  readonly #isolated = new Set<number>();

  constructor(simulation: Simulation, report: (note: Note) => void) {
    this.machines = brokerIds.map((id) => new Machine(id, simulation));
    this.#simulation = simulation;
    this.#report = report;
  }

  machine(id: number): Machine {
    return must(this.machines.find((machine) => machine.id === id));
  }

  isIsolated(id: number): boolean {
    return this.#isolated.has(id);
  }

  kill(id: number): void {
    this.machine(id).kill();
    this.#report({ tone: 'quiet', text: `You killed broker ${id}` });
  }

  /** Starts those of the brokers that are down. */
  restart(ids: readonly number[] = brokerIds): void {
    for (const machine of ids.map((id) => this.machine(id)).filter(isDown)) {
      void machine.start();
      this.#report({ tone: 'quiet', text: `You restarted broker ${machine.id}` });
    }
  }

  cutPower(): void {
    for (const machine of this.machines) machine.cutPower();
    this.#report({ tone: 'quiet', text: 'You cut all power', reason: 'Only what was flushed to a disk survives.' });
  }

  cutLinks(id: number): void {
    this.#isolated.add(id);
    this.#updateLinks();
    const reason = 'Clients can still reach it, but the other brokers cannot.';
    this.#report({ tone: 'quiet', text: `You cut the links of broker ${id}`, reason });
  }

  restoreLinks(ids: readonly number[] = [...this.#isolated]): void {
    for (const id of ids) {
      this.#isolated.delete(id);
      this.#report({ tone: 'quiet', text: `You restored the links of broker ${id}` });
    }
    this.#updateLinks();
  }

  #updateLinks(): void {
    for (const from of this.machines) {
      for (const to of this.machines.filter((other) => other !== from)) {
        const link = this.#simulation.network.link(from.host, to.host);
        if (this.isIsolated(from.id) || this.isIsolated(to.id)) link.cut();
        else link.heal();
      }
    }
  }
}
