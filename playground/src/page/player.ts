/**
 * Plays a playground in real time. Only animation frames advance virtual time, so a paused or hidden page does no work.
 */
import type { Millis } from '@tidelog/base';
import type { Playground } from '../cluster/playground.ts';
import { travelMs } from '../cluster/wiretap.ts';

/** `change` means that the view or the player's state has changed, and `frame` that only time may have passed. */
export type PlayerEvent = 'change' | 'frame';

/** A frame makes up for at most this much real time, so virtual time does not jump when a hidden tab returns. */
const maxFrameMs: Millis = 100;
const stepMs: Millis = travelMs / 2;

export class Player extends EventTarget {
  readonly playground: Playground;
  #speed = 1;
  #isPlaying = false;
  #isLooping = false;
  /** The virtual time up to which the visitor has stepped. */
  #steppedTo: Millis = 0;

  constructor(playground: Playground) {
    super();
    this.playground = playground;
  }

  get isPlaying(): boolean {
    return this.#isPlaying;
  }

  /** Sets the ratio of virtual time to real time. */
  setSpeed(speed: number): void {
    this.#speed = speed;
  }

  play(): void {
    this.#isPlaying = true;
    void this.#loop();
    this.refresh();
  }

  /** Stops before the next simulated event. */
  pause(): void {
    this.#isPlaying = false;
    this.#steppedTo = 0;
    this.refresh();
  }

  /** Plays half of a record's trip between two hosts, and then pauses. */
  step(): void {
    this.#isPlaying = false;
    this.#steppedTo = Math.max(this.#steppedTo, this.playground.simulation.now) + stepMs;
    this.#emit('change');
    void this.#loop();
  }

  /** Shows the effect of an action at once, even while time is paused. */
  refresh(): void {
    this.playground.refresh();
    this.#emit('change');
  }

  get isAdvancing(): boolean {
    return this.#isPlaying || this.playground.simulation.now < this.#steppedTo;
  }

  async #loop(): Promise<void> {
    if (this.#isLooping) return;
    this.#isLooping = true;
    let previousStart = performance.now();
    while (this.isAdvancing) {
      await new Promise(requestAnimationFrame);
      const start = performance.now();
      await this.#playFrame(Math.min(start - previousStart, maxFrameMs));
      previousStart = start;
    }
    this.#isLooping = false;
    this.refresh();
  }

  async #playFrame(realMs: Millis): Promise<void> {
    const { simulation, view, timeline } = this.playground;
    const deadline = Math.min(simulation.now + realMs * this.#speed, this.#isPlaying ? Infinity : this.#steppedTo);
    await simulation.advance(deadline, () => !this.isAdvancing);
    if (this.playground.view !== view || this.playground.timeline !== timeline) this.#emit('change');
    this.#emit('frame');
  }

  #emit(event: PlayerEvent): void {
    this.dispatchEvent(new Event(event));
  }
}
