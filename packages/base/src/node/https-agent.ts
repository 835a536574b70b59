/** The agent for requests to outside services, which may pass through a proxy. */
import type { Agent, AgentOptions } from 'node:https';

/** Creates an agent that closes the socket of a rejected CONNECT. Node.js leaves it open until the proxy closes it. */
export function createHttpsAgent(options: AgentOptions): Agent {
  const https = process.getBuiltinModule('node:https');
  const agent = new https.Agent(options);
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (target, callback) =>
    connect(target, (error, socket) => {
      if (error !== null) socket.destroy();
      callback?.(error, socket);
    });
  return agent;
}
