import { Pause, Play, RotateCcw, StepForward } from 'lucide-preact';
import type { JSX } from 'preact';
import { useRenderOn } from './hooks.ts';
import type { Player } from './player.ts';
import { clockText } from './timeline.tsx';

export interface TimeControlsProps {
  readonly player: Player;
  /** True while a lesson has stopped the clock between two steps. */
  readonly isHeld: boolean;
  readonly speed: number;
  readonly onSpeed: (speed: number) => void;
  readonly onReset: (options: { startsPaused: boolean }) => void;
}

const speeds = [0.1, 0.25, 0.5, 1, 2, 5, 100];

export function TimeControls({ player, isHeld, speed, onSpeed, onReset }: TimeControlsProps): JSX.Element {
  const { isPlaying } = player;
  return (
    <div class="time-controls" role="group" aria-label="Virtual time">
      <Clock player={player} />
      <button
        type="button"
        class="labeled"
        disabled={isHeld}
        onClick={() => (isPlaying ? player.pause() : player.play())}
      >
        {isPlaying ? <Pause size={14} /> : <Play size={14} />}
        {isPlaying ? 'Pause' : 'Play'}
      </button>
      <button type="button" class="labeled" disabled={isHeld} onClick={() => player.step()}>
        <StepForward size={14} />
        Step
      </button>
      <select aria-label="Speed" value={speed} onInput={({ currentTarget }) => onSpeed(Number(currentTarget.value))}>
        {speeds.map((option) => (
          <option key={option} value={option}>
            {option}×
          </option>
        ))}
      </select>
      <button
        type="button"
        class="icon"
        aria-label="Reset"
        title="Reset"
        onClick={() => onReset({ startsPaused: !isPlaying })}
      >
        <RotateCcw size={14} />
      </button>
    </div>
  );
}

function Clock({ player }: { player: Player }): JSX.Element {
  useRenderOn(player, 'frame');
  return (
    <span role="timer" class="quiet" aria-busy={player.isAdvancing}>
      {clockText(player.playground.elapsedMs)}
    </span>
  );
}
