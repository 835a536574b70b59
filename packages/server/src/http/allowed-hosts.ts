import type { NodeConfig } from '../config/node-config.ts';
import { localHostName } from '../local-host-name.ts';

/** Returns the names, besides `localhost`, that the Host header of a request to this HTTP listener may have. */
export function allowedHostsOf(config: NodeConfig, listener: { readonly host: string } | undefined): string[] {
  return [
    ...config.settings.current['admin.allowed.hosts'],
    ...config.advertised.map((endpoint) => endpoint.host || localHostName()),
    listener?.host ?? '',
  ];
}
