/** Draws the records and acknowledgments that are on the network, between the anchors of their hosts. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { travelMs, type Flight } from '../../cluster/wiretap.ts';
import { useListener } from '../hooks.ts';
import type { Player } from '../player.ts';

interface Point {
  readonly x: number;
  readonly y: number;
}

interface Trajectory {
  readonly flight: Flight;
  /** An SVG path. */
  readonly path: string;
  /** From 0 to 1. */
  readonly progress: number;
}

const maxLabels = 4;
const rowHeightPx = 48;
const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

export function Flights({ player }: { player: Player }): JSX.Element {
  const layer = useRef<HTMLDivElement>(null);
  const [trajectories, setTrajectories] = useState<readonly Trajectory[]>([]);
  const { simulation, view } = player.playground;
  const measure = (): void => {
    const picture = layer.current?.parentElement;
    if (picture)
      setTrajectories(
        simulation.wiretap.flights.flatMap((flight) => trajectoryOf(flight, simulation.now, picture) ?? []),
      );
  };
  useListener(player, 'frame', measure);
  useListener(window, 'resize', measure);
  useLayoutEffect(measure, [view]);
  return (
    <div ref={layer} class="flights" aria-hidden="true">
      <svg>
        {trajectories.map(({ flight, path }, i) => (
          <path key={i} class={lookOf(flight)} d={path} />
        ))}
      </svg>
      {trajectories.map(({ flight, path, progress }, i) => (
        <span
          key={i}
          class={`flight ${lookOf(flight)}`}
          style={{ offsetPath: `path('${path}')`, offsetDistance: `${progress * 100}%` }}
        >
          {flight.labels.length > maxLabels ? `${flight.labels.length} records` : flight.labels.join(' ')}
        </span>
      ))}
    </div>
  );
}

function lookOf({ kind, isBlocked }: Flight): string {
  return isBlocked() ? 'blocked' : kind;
}

function trajectoryOf(flight: Flight, now: number, picture: HTMLElement): Trajectory | undefined {
  const from = anchorOf(picture, flight.from, flight.partition);
  const to = anchorOf(picture, flight.to, flight.partition);
  if (from === undefined || to === undefined) return undefined;
  // A path leaves and enters vertically. Within one row, it dips below the logs so that it does not cover them.
  const bend = Math.abs(to.y - from.y) < rowHeightPx ? from.y + rowHeightPx : (from.y + to.y) / 2;
  const path = `M ${from.x} ${from.y} C ${from.x} ${bend} ${to.x} ${bend} ${to.x} ${to.y}`;
  const traveled = Math.min((now - flight.sentAt) / travelMs, flight.isBlocked() ? 0.5 : 1);
  return { flight, path, progress: reducedMotion.matches ? 0.5 : traveled };
}

/** A client has one anchor, and a broker has one for each of its replicas. */
function anchorOf(picture: HTMLElement, host: string, partition: number): Point | undefined {
  const anchor = picture.querySelector(`[data-anchor="${host}"], [data-anchor="${host}/${partition}"]`);
  if (anchor === null) return undefined;
  const origin = picture.getBoundingClientRect();
  const { x, y } = anchor.getBoundingClientRect();
  return { x: x - origin.x, y: y - origin.y };
}
