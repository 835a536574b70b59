// Writes a label of the pod's Kubernetes node to the file from which the broker reads broker.rack.
import { readFileSync, writeFileSync } from 'node:fs';

const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, NODE_NAME: name, LABEL: label } = process.env;
const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}/api/v1/nodes/${name}`;
const headers = { authorization: `Bearer ${readFileSync('/var/run/kubernetes/token', 'utf8')}` };
const response = await fetch(url, { headers, signal: AbortSignal.timeout(30_000) });
if (!response.ok) throw new Error(`cannot read the Kubernetes node ${name}: ${await response.text()}`);
const rack = (await response.json()).metadata.labels[label];
if (!rack) throw new Error(`the Kubernetes node ${name} has no label ${label}: add it, or set rackAwareness.nodeLabel`);
writeFileSync('/etc/tidelog/rack/name', rack);
