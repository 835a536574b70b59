/** Formats an address as `host:port`. An IPv6 host is enclosed in brackets, as in `bootstrap.servers`. */
export function addressText({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
