/** The agent for requests to outside services, which may pass through a proxy. */
import type { Agent, AgentOptions } from 'node:https';
import type { Duplex } from 'node:stream';

/** The time for a proxy's tunnel and the TLS handshake through it. */
const tunnelTimeoutMs = 15_000;

/**
 * Creates an agent that closes a tunnel if the proxy rejects it or stalls. A request gets its socket only after the TLS
 * handshake, so it cannot close it earlier, and Node.js stops its own timeout when the proxy responds to CONNECT.
 * The request of a stalled tunnel gets no error, so that it fails by the caller's own timeout.
 */
export function createHttpsAgent(options: AgentOptions): Agent {
  const https = process.getBuiltinModule('node:https');
  const agent = new https.Agent(options);
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (target, callback) => {
    const connection = connect(target, (error, socket) => {
      clearTimeout(timer);
      if (error !== null) socket.destroy();
      callback?.(error, socket);
    });
    const timer = setTimeout(() => {
      // Node.js calls back only for a tunnel. A direct connection joins the pool at once, and its request closes it.
      if (connection && !isPooled(agent, connection)) connection.destroy();
    }, tunnelTimeoutMs).unref();
    return connection;
  };
  return agent;
}

function isPooled({ sockets, freeSockets }: Agent, connection: Duplex): boolean {
  const pooled: unknown[] = [...Object.values(sockets), ...Object.values(freeSockets)].flat();
  return pooled.includes(connection);
}
