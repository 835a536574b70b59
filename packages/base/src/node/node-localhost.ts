/**
 * Serves both addresses of `localhost`. macOS, Windows and many Linux distributions resolve that name to ::1 first,
 * and librdkafka reports an error for each address that rejects its connection.
 */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type ServerOpts } from 'node:net';

/**
 * Makes a server that listens on 127.0.0.1 also receive the connections to its port on ::1, until it has closed.
 * Returns the additional listening socket, or undefined if this machine has no IPv6.
 *
 * @param options The options of the accepted sockets.
 * @param backlog The number of connections that may wait to be accepted on ::1.
 * @throws Error with the code EADDRINUSE, after closing `server`, if the port is in use on ::1. Some clients would
 *   otherwise reach the other program.
 */
export async function addIpv6Loopback(
  server: Server,
  options: ServerOpts,
  backlog?: number,
): Promise<Server | undefined> {
  const { port } = server.address() as AddressInfo;
  const ipv6 = createServer(options, (socket) => {
    if (server.listening) server.emit('connection', socket);
    else socket.destroy();
  });
  server.once('close', () => ipv6.close());
  try {
    await once(ipv6.listen({ host: '::1', port, backlog }), 'listening');
  } catch (error) {
    // The error for a missing or disabled IPv6 stack differs between systems.
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') return undefined;
    server.close();
    throw error;
  }
  return ipv6.on('error', (error) => server.emit('error', error));
}
