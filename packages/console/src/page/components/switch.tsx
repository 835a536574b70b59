/** A switch whose state is stored in a URL parameter. */
import type { JSX } from 'preact';

interface SwitchProps {
  readonly label: string;
  readonly isOn: boolean;
  /** Receives the value of the URL parameter. */
  readonly onChange: (value: 'on' | undefined) => void;
}

export function Switch({ label, isOn, onChange }: SwitchProps): JSX.Element {
  return (
    <label class="switch">
      <input
        type="checkbox"
        role="switch"
        checked={isOn}
        onChange={({ currentTarget }) => onChange(currentTarget.checked ? 'on' : undefined)}
      />
      {label}
    </label>
  );
}
