/**
 * Chooses the bind address of the listeners that are not configured. It is the loopback address, unless other settings
 * show that the node serves other machines.
 */
import { isLoopback } from '@tidelog/base';
import { splitList } from './endpoints.ts';
import type { Properties } from './properties.ts';

/** Returns `texts` with defaults for `listeners` and `http.listeners`. `isSingleNode` means no quorum is configured. */
export function withDefaultListeners(texts: Properties, { isSingleNode }: { isSingleNode: boolean }): Properties {
  const addressesOf = (key: string): string[] => splitList(texts.get(key) ?? '');
  const isRemote = (address: string): boolean => !isLoopback(hostOf(address));
  const bindsAll = texts.get('listeners.default.all.interfaces')?.toLowerCase() === 'true';
  const quorum = [...addressesOf('controller.quorum.voters'), ...addressesOf('controller.quorum.bootstrap.servers')];
  const controllerNames = addressesOf('controller.listener.names').map((name) => name.toUpperCase());
  const isOfController = (address: string): boolean =>
    controllerNames.includes(address.toUpperCase().split(':')[0] ?? '');
  const isDistributed = [...quorum, ...addressesOf('advertised.listeners').filter(isOfController)].some(isRemote);
  const defaults = new Map<string, string>();
  if (bindsAll || isDistributed) defaults.set('http.listeners', 'http://0.0.0.0:8080');
  if (texts.has('listeners')) return new Map([...defaults, ...texts]);
  const isReachable = bindsAll || isDistributed || addressesOf('advertised.listeners').some(isRemote);
  defaults.set('listeners', isReachable ? 'PLAINTEXT://:9092' : 'PLAINTEXT://localhost:9092');
  if (isSingleNode) defaults.set('advertised.listeners', 'PLAINTEXT://localhost:9092');
  return new Map([...defaults, ...texts]);
}

/** Returns the host of `NAME://host:port`, `id@host:port` or `host:port`. */
function hostOf(address: string): string {
  return address.toLowerCase().replaceAll(/^.*(:\/\/|@)|:\d+$|[[\]]/g, '');
}
