/** The controls in the picture. During a lesson, actions are hidden and settings are plain text. */
import { must } from '@tidelog/base';
import type { LucideIcon } from 'lucide-preact';
import { createContext, type JSX } from 'preact';
import { useContext } from 'preact/hooks';
import type { Playground } from '../cluster/playground.ts';
import type { Player } from './player.ts';

/** The player that the controls act on, or undefined while a lesson is in control. */
export const ActiveControls = createContext<Player | undefined>(undefined);

interface ActionProps {
  readonly label: string;
  readonly icon: LucideIcon;
  readonly look?: 'primary' | 'danger';
  readonly isDisabled?: boolean;
  readonly run: (playground: Playground) => void;
}

export function Action({ label, icon: Icon, look, isDisabled = false, run }: ActionProps): JSX.Element | null {
  const player = useContext(ActiveControls);
  if (player === undefined) return null;
  const onClick = (): void => {
    run(player.playground);
    player.refresh();
  };
  return (
    <button type="button" class={`small ${look ?? ''}`} disabled={isDisabled} onClick={onClick}>
      <Icon size={13} />
      {label}
    </button>
  );
}

interface SettingProps<Value> {
  readonly name: string;
  readonly hint: string;
  readonly value: Value;
  readonly options: readonly Value[];
  readonly apply: (playground: Playground, value: Value) => void;
}

export function Setting<const Value extends string | number | boolean>(props: SettingProps<Value>): JSX.Element {
  const { name, hint, value, options, apply } = props;
  const player = useContext(ActiveControls);
  if (player === undefined) {
    return (
      <span class="setting" title={hint}>
        {name} <b>{String(value)}</b>
      </span>
    );
  }
  const choose = (index: number): void => {
    apply(player.playground, must(options[index]));
    player.refresh();
  };
  return (
    <label class="setting" title={hint}>
      {name}
      <select name={name} value={String(value)} onInput={({ currentTarget }) => choose(currentTarget.selectedIndex)}>
        {options.map(String).map((option) => (
          <option key={option}>{option}</option>
        ))}
      </select>
    </label>
  );
}
