/** Lists configuration keys with their documentation, overrides first. Each key can be edited inline. */
import { shellWord } from '@tidelog/base/shell-word';
import type { ConfigChanges, ConfigPreview, ConfigView } from '@tidelog/operations/views';
import { Fragment, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import { textFact } from '../../core/conditions.ts';
import { settingText, typedSetting } from '../../core/setting-text.ts';
import { fetchJson } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';
import { useChange, type ChangeRequest } from '../data/use-change.ts';
import { useResource } from '../data/use-resource.ts';
import { Command, CommandFooter } from './command.tsx';
import { ConfirmLoss, settingLoss } from './confirm-loss.tsx';
import { Loaded } from './loaded.tsx';
import { ProblemNote } from './problem-note.tsx';

interface SettingsProps {
  /** The admin API path of the configuration. */
  readonly path: string;
  /** The CLI option that selects the resource, such as `--topic orders`. */
  readonly option: string;
}

/**
 * If a resource has more keys than this, as a broker does, the keys with default values are hidden until the user
 * expands the list.
 */
const collapseThreshold = 100;

export function SettingsTable({ path, option }: SettingsProps): JSX.Element {
  const settings = useResource<ConfigView[]>(path, { everyMs: 15_000 });
  const [search, setSearch] = useState('');
  const [open, setOpen] = useState<string | undefined>();
  const [isAll, setAll] = useState(false);
  return (
    <Loaded resource={settings}>
      {(data) => {
        const own = data.filter(({ source }) => source === 'here');
        const found = search === '' ? data : data.filter((one) => contains(one, search));
        const isShort = !isAll && search === '' && data.length > collapseThreshold;
        const shown = isShort ? found.filter(({ source }) => source !== 'default') : found;
        const sorted = [...shown].sort((a, b) => Number(b.source === 'here') - Number(a.source === 'here'));
        return (
          <>
            <div class="tools">
              <input
                type="search"
                placeholder="Search keys, values and descriptions"
                aria-label="Search configuration"
                value={search}
                onInput={({ currentTarget }) => setSearch(currentTarget.value)}
              />
              <span class="quiet">{own.length === 0 ? 'No overrides' : `${own.length} overridden`}</span>
            </div>
            <ul class="settings">
              {sorted.map((setting) => (
                <Setting
                  key={setting.name}
                  setting={setting}
                  path={path}
                  option={option}
                  isOpen={open === setting.name}
                  toggle={() => setOpen(open === setting.name ? undefined : setting.name)}
                />
              ))}
            </ul>
            {isShort && (
              <p class="after">
                <button type="button" onClick={() => setAll(true)}>
                  Show {data.length - shown.length} keys with default values
                </button>
              </p>
            )}
            <CommandFooter text={`tidelog configs describe ${option}`} />
          </>
        );
      }}
    </Loaded>
  );
}

function contains({ name, documentation, value }: ConfigView, text: string): boolean {
  return `${name} ${documentation} ${value ?? ''}`.toLowerCase().includes(text.toLowerCase());
}

interface SettingProps extends SettingsProps {
  readonly setting: ConfigView;
  readonly isOpen: boolean;
  readonly toggle: () => void;
}

const origins = {
  here: 'override',
  broker: 'broker config',
  cluster: 'cluster default',
  // The protocol does not distinguish the file from the environment, or from the values derived from either.
  file: 'set at startup',
  default: '',
};

function Setting({ setting, path, option, isOpen, toggle }: SettingProps): JSX.Element {
  const { name, value, source, documentation, isSensitive } = setting;
  const meaning = isSensitive ? undefined : settingText(name, value);
  const valueText = value === '' ? 'empty' : (value ?? 'not set');
  return (
    <li class={source === 'here' ? 'own' : ''}>
      <button type="button" class="row" aria-expanded={isOpen} onClick={toggle}>
        <span class="mono name">
          {/* Allow a long key to wrap after each dot. */}
          {name.split(/(?<=\.)/).map((part) => (
            <Fragment key={part}>
              {part}
              <wbr />
            </Fragment>
          ))}
        </span>
        <span class="value">
          <span class="mono">{isSensitive ? 'hidden' : valueText}</span>
          {meaning !== undefined && <small> {meaning}</small>}
        </span>
        <span class="quiet origin">{origins[source]}</span>
        <span class="quiet doc">{documentation}</span>
      </button>
      {isOpen && <ChangeSetting setting={setting} path={path} option={option} onDone={toggle} />}
    </li>
  );
}

const allBrokers = { path: '/brokers/default/configs', option: '--entity-type brokers --entity-default' };

/** Saves a change after its preview: at once if that has no warnings, and otherwise when `confirm` is called. */
function useSaving({ path, expected }: Pick<ChangeRequest, 'path' | 'expected'>, onDone: () => void) {
  const change = useChange(onDone);
  const save = (body: ConfigChanges): void => change.run({ path, method: 'PATCH', body, expected });
  const preview = useAction(
    async (changes: ConfigChanges) => {
      const { warnings } = await fetchJson<ConfigPreview>(`${path}/preview`, { method: 'POST', body: changes });
      return { changes, warnings };
    },
    ({ changes, warnings }) => {
      if (warnings.length === 0) save(changes);
    },
  );
  const confirm = (): void => {
    const { changes = {} } = preview.outcome ?? {};
    preview.reset();
    save(changes);
  };
  return {
    preview,
    confirm,
    isBusy: preview.isRunning || change.isRunning,
    problem: preview.problem ?? change.problem,
  };
}

function ChangeSetting({
  setting: current,
  onDone,
  ...resource
}: SettingsProps & { setting: ConfigView; onDone: () => void }) {
  // The change applies to the value that the form started with.
  const [setting] = useState(current);
  const { name, value, inherited, source, isReadOnly, isSensitive, isClusterWide } = setting;
  // An override on this broker would hide a new default, so it must be removed first.
  const isOverridden = isClusterWide && source === 'here';
  const isForCluster = isClusterWide && !isOverridden;
  const { path, option } = isForCluster ? allBrokers : resource;
  const isOwn = source === (isForCluster ? 'cluster' : 'here');
  const [text, setText] = useState(value ?? '');
  const expected = { overrides: { [name]: isOwn ? textFact(value) : null } };
  const { preview, confirm, isBusy, problem } = useSaving({ path, expected }, onDone);
  const typed = typedSetting(name, text);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (typed.value !== undefined && !isOverridden) preview.run({ [name]: typed.value });
  };
  if (isReadOnly) {
    return <p class="change quiet">This key is read-only. Set it in server.properties and restart the broker.</p>;
  }
  const hasInherited = inherited !== null && inherited !== '' && !isForCluster;
  return (
    <form class="change" onSubmit={submit}>
      {isForCluster && <p>This setting is cluster-wide. A change applies to all brokers without an override.</p>}
      {isOverridden && (
        <p>This setting is cluster-wide, but this broker overrides it. Reset it to change it for all.</p>
      )}
      <div class="fields">
        {!isOverridden && <ValueField setting={setting} text={text} onChange={setText} />}
        <button
          class="primary"
          hidden={isOverridden}
          disabled={isBusy || typed.value === undefined || typed.value === value}
        >
          {isForCluster ? 'Save for all brokers' : 'Save'}
        </button>
        {isOwn && (
          <button type="button" onClick={() => preview.run({ [name]: null })} disabled={isBusy}>
            Reset to {hasInherited ? (settingText(name, inherited) ?? inherited) : 'default'}
          </button>
        )}
        {!isOwn && <span class="quiet">Inherited value: {inherited ?? 'not set'}</span>}
      </div>
      {!isSensitive && typed.meaning !== '' && <p role="status">{typed.meaning}</p>}
      {problem !== undefined && <ProblemNote problem={problem} />}
      <ConfirmLoss
        {...settingLoss(name, 'records', preview.outcome?.warnings ?? [])}
        onConfirm={confirm}
        onCancel={preview.reset}
      />
      {!isOverridden && (
        <Command text={`tidelog configs alter ${option} --add-config ${assignmentOf(name, typed.value ?? text)}`} />
      )}
    </form>
  );
}

function ValueField({
  setting,
  text,
  onChange,
}: {
  setting: ConfigView;
  text: string;
  onChange: (text: string) => void;
}) {
  const field = { 'aria-label': setting.name, value: text, class: 'mono', autofocus: true } as const;
  if (setting.type === 'boolean') {
    return (
      <select {...field} onChange={({ currentTarget }) => onChange(currentTarget.value)}>
        <option>true</option>
        <option>false</option>
      </select>
    );
  }
  // Pass the attribute as an untyped object, because Preact's typings reject a `type` attribute that is a union of
  // several input types.
  const kind: object = { type: setting.isSensitive ? 'password' : 'text' };
  return (
    <input
      {...field}
      {...kind}
      autocomplete="off"
      spellcheck={false}
      onInput={({ currentTarget }) => onChange(currentTarget.value)}
    />
  );
}

/** Formats a value of `--add-config`, in which a list needs brackets. */
function assignmentOf(name: string, value: string): string {
  return shellWord(value.includes(',') ? `${name}=[${value}]` : `${name}=${value}`);
}
