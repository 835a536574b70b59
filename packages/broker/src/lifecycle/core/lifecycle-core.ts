/**
 * The broker lifecycle state machine. It decides when to register, when to send heartbeats and when to stop.
 *
 *    starting ──register──▶ registering ──registered──▶ fenced ──unfenced by heartbeat───▶ running
 *                               ▲  │ fatal error ─▶ failed             ▲                       │ shutdownRequested
 *                               └──┴──────── stale epoch ──────────────┴───────────────────────┤
 *                                                                                              ▼
 *                                                      stopped ◀──shouldShutDown── leaving (heartbeats: wantShutDown)
 *
 * Heartbeats are sent every broker.heartbeat.interval.ms, and immediately whenever one can change the state: when the
 * broker has applied its own registration or wants to shut down. A cold start therefore never waits for the interval.
 * At most one request is in flight. All times are monotonic.
 *
 * The unfencing invalidates the older epoch on the disks, so the first heartbeat waits until the new one is saved.
 * A hung disk delays it for one session timeout. Continuing is safe, because a crash then counts as a possible loss.
 */
import { assert, type Core, type Millis } from '@tidelog/base';

export type LifecycleState = 'starting' | 'registering' | 'fenced' | 'running' | 'leaving' | 'stopped' | 'failed';

export interface HeartbeatResponse {
  /** True if the broker's metadata is recent enough for it to know which partitions it leads. */
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
}

export type LifecycleInput =
  | { readonly kind: 'started' }
  | { readonly kind: 'registered'; readonly brokerEpoch: number }
  | { readonly kind: 'epochSaved'; readonly brokerEpoch: number }
  | { readonly kind: 'registrationFailed'; readonly retriable: boolean; readonly detail: string }
  /**
   * The broker has applied the metadata log up to `offset`. `brokerEpoch` is the epoch of this broker's registration in
   * that metadata, or -1 if there is none.
   */
  | { readonly kind: 'metadataApplied'; readonly offset: number; readonly brokerEpoch: number }
  | ({ readonly kind: 'heartbeatCompleted' } & HeartbeatResponse)
  | { readonly kind: 'heartbeatFailed'; readonly mustRegister: boolean }
  /** The log directories or the progress report have changed, and the controller needs a heartbeat soon. */
  | { readonly kind: 'statusChanged' }
  /** The active controller has changed and needs a heartbeat soon. */
  | { readonly kind: 'controllerChanged' }
  /** The controller connection was lost. The controller considers the broker failed until the next heartbeat. */
  | { readonly kind: 'controllerLost' }
  | { readonly kind: 'shutdownRequested' }
  | { readonly kind: 'ticked' };

export type LifecycleEffect =
  | { readonly kind: 'sendRegistration' }
  | { readonly kind: 'saveEpoch'; readonly brokerEpoch: number }
  | { readonly kind: 'sendHeartbeat'; readonly wantShutDown: boolean; readonly currentMetadataOffset: number }
  | { readonly kind: 'changed'; readonly state: LifecycleState; readonly detail: string };

export interface LifecycleTimings {
  readonly heartbeatIntervalMs: Millis;
  /** broker.session.timeout.ms */
  readonly sessionTimeoutMs: Millis;
  /** The delay between attempts to register or to become unfenced. */
  readonly retryMs: Millis;
  /** How long a controlled shutdown may take before the broker stops without the controller's approval. */
  readonly shutdownTimeoutMs: Millis;
  /** The shorter shutdown timeout that applies while no controller responds, as during a full cluster shutdown. */
  readonly shutdownWithoutControllerMs: Millis;
}

export class LifecycleCore implements Core<LifecycleInput, LifecycleEffect> {
  readonly #timings: LifecycleTimings;
  #state: LifecycleState = 'starting';
  #brokerEpoch = -1;
  #metadataOffset = -1;
  #epochInImage = -1;
  #wasFenced = false;
  #inFlight = false;
  #nextSendAt: Millis = Infinity;
  #awaitSaveUntil: Millis = -Infinity;
  #leaveSince: Millis = Infinity;
  #leaveUntil: Millis = Infinity;

  constructor(timings: LifecycleTimings) {
    this.#timings = timings;
  }

  get state(): LifecycleState {
    return this.#state;
  }

  /** The epoch of the current registration, or -1 if the broker is not registered. */
  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  /**
   * True from a heartbeat response that fences a running broker until one unfences it. The broker has then lost its
   * leaderships, although its metadata may not show that yet.
   */
  get wasFenced(): boolean {
    return this.#wasFenced;
  }

  nextDeadline(): Millis {
    return Math.min(this.#sendAt, this.#leaveUntil);
  }

  step(input: LifecycleInput, now: Millis, out: LifecycleEffect[]): void {
    if (this.#hasEnded) return;
    this.#take(input, now, out);
    if (now >= this.#leaveUntil) this.#become('stopped', 'controlled shutdown timed out', out);
    else if (now >= this.#sendAt) this.#send(out);
  }

  get #sendAt(): Millis {
    if (this.#inFlight) return Infinity;
    return this.#state === 'fenced' ? Math.max(this.#nextSendAt, this.#awaitSaveUntil) : this.#nextSendAt;
  }

  #take(input: LifecycleInput, now: Millis, out: LifecycleEffect[]): void {
    switch (input.kind) {
      case 'started':
        this.#become('registering', 'registering with the controller', out);
        this.#nextSendAt = now;
        return;
      case 'registered':
        return this.#onRegistered(input.brokerEpoch, now, out);
      case 'epochSaved':
        if (input.brokerEpoch === this.#brokerEpoch) this.#awaitSaveUntil = -Infinity;
        return;
      case 'registrationFailed':
        this.#inFlight = false;
        if (!input.retriable) this.#become('failed', input.detail, out);
        else this.#nextSendAt = now + this.#timings.retryMs;
        return;
      case 'metadataApplied':
        return this.#onMetadata(input, now);
      case 'heartbeatCompleted':
        return this.#onHeartbeatResponse(input, now, out);
      case 'heartbeatFailed':
        return this.#onHeartbeatFailed(input.mustRegister, now, out);
      case 'statusChanged':
        if (this.#brokerEpoch >= 0) this.#nextSendAt = now;
        return;
      case 'controllerChanged':
        // Do not wait for the in-flight request: it went to the previous controller, which may never respond.
        this.#inFlight = false;
        if (this.#state !== 'starting') this.#nextSendAt = now;
        return;
      case 'controllerLost':
        // If a request is in flight, it fails with the connection and is retried, so there is no need to schedule
        // another.
        if (this.#state !== 'starting' && !this.#inFlight) this.#nextSendAt = now;
        return;
      case 'shutdownRequested':
        return this.#onShutdownRequested(now, out);
      case 'ticked':
        return;
    }
  }

  #onRegistered(brokerEpoch: number, now: Millis, out: LifecycleEffect[]): void {
    this.#inFlight = false;
    this.#brokerEpoch = brokerEpoch;
    this.#awaitSaveUntil = now + this.#timings.sessionTimeoutMs;
    out.push({ kind: 'saveEpoch', brokerEpoch });
    // Delay the first heartbeat until the metadata image contains the registration, because an earlier heartbeat cannot
    // unfence the broker.
    this.#nextSendAt = this.#epochInImage === brokerEpoch ? now : Infinity;
    if (this.#state === 'registering') this.#become('fenced', `registered with epoch ${brokerEpoch}`, out);
  }

  #onMetadata(input: { offset: number; brokerEpoch: number }, now: Millis): void {
    this.#metadataOffset = input.offset;
    if (input.brokerEpoch === this.#epochInImage) return;
    this.#epochInImage = input.brokerEpoch;
    if (this.#brokerEpoch >= 0 && this.#epochInImage === this.#brokerEpoch) this.#nextSendAt = now;
  }

  #onHeartbeatResponse(
    { isCaughtUp, isFenced, shouldShutDown }: HeartbeatResponse,
    now: Millis,
    out: LifecycleEffect[],
  ): void {
    this.#inFlight = false;
    const settled = this.#state !== 'leaving' && isCaughtUp && !isFenced;
    // If the next heartbeat is already scheduled for an earlier time, keep that time. An event may have requested it
    // while this heartbeat was in flight.
    const afterMs = settled ? this.#timings.heartbeatIntervalMs : this.#timings.retryMs;
    this.#nextSendAt = Math.min(this.#nextSendAt, now + afterMs);
    if (this.#state === 'leaving') {
      this.#leaveUntil = this.#leaveSince + this.#timings.shutdownTimeoutMs;
      if (shouldShutDown) this.#become('stopped', 'controlled shutdown completed', out);
      return;
    }
    this.#wasFenced = isFenced && (this.#wasFenced || this.#state === 'running');
    if (this.#state === 'fenced' && !isFenced) this.#become('running', 'unfenced', out);
    else if (this.#state === 'running' && isFenced) this.#become('fenced', 'the controller fenced this broker', out);
  }

  #onHeartbeatFailed(mustRegister: boolean, now: Millis, out: LifecycleEffect[]): void {
    this.#inFlight = false;
    this.#nextSendAt = now + this.#timings.retryMs;
    if (this.#state === 'leaving') {
      this.#leaveUntil = Math.min(this.#leaveUntil, now + this.#timings.shutdownWithoutControllerMs);
      return;
    }
    if (!mustRegister) return;
    this.#brokerEpoch = -1;
    this.#become('registering', 'the controller does not recognize this broker epoch; registering again', out);
  }

  #onShutdownRequested(now: Millis, out: LifecycleEffect[]): void {
    if (this.#brokerEpoch < 0) return this.#become('stopped', 'stopped before registration completed', out);
    if (this.#state === 'leaving') return;
    this.#become('leaving', 'starting controlled shutdown: waiting for the controller to move leadership', out);
    this.#leaveSince = now;
    this.#leaveUntil = now + this.#timings.shutdownTimeoutMs;
    this.#nextSendAt = now;
  }

  get #hasEnded(): boolean {
    return this.#state === 'stopped' || this.#state === 'failed';
  }

  #send(out: LifecycleEffect[]): void {
    this.#inFlight = true;
    this.#nextSendAt = Infinity;
    if (this.#state === 'registering') out.push({ kind: 'sendRegistration' });
    else {
      assert(this.#state !== 'starting' && !this.#hasEnded, () => `cannot send a heartbeat while ${this.#state}`);
      const wantShutDown = this.#state === 'leaving';
      out.push({ kind: 'sendHeartbeat', wantShutDown, currentMetadataOffset: this.#metadataOffset });
    }
  }

  #become(state: LifecycleState, detail: string, out: LifecycleEffect[]): void {
    assert(!this.#hasEnded, () => `a ${this.#state} broker cannot become ${state}`);
    assert(state !== 'running' || this.#state === 'fenced', 'only a registered broker can be unfenced');
    this.#state = state;
    if (this.#hasEnded) {
      this.#nextSendAt = Infinity;
      this.#leaveUntil = Infinity;
    }
    out.push({ kind: 'changed', state, detail });
  }
}
