/**
 * Child process that creates the TUN devices named in its arguments, and forwards IP packets between them. Device 0
 * belongs to the clients and the others to the brokers. The address of device `i` is `x.x.i.1`. A `Links` message sets
 * the delays and rates.
 */
import { dlopen } from 'node:ffi';
import { openSync, readSync, writeSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { LinkQueue, type Link } from '../support/link-queue.ts';
import { serveJobs } from '../support/serve-jobs.ts';

export interface Links {
  /** The link between the clients and each broker. */
  readonly clients: Link;
  /** The link between each pair of brokers. */
  readonly brokers: Link;
}

const libc = dlopen(null, {
  ioctl: { arguments: ['i32', 'u64', 'pointer'], return: 'i32' },
  ppoll: { arguments: ['pointer', 'u64', 'pointer', 'pointer'], return: 'i32' },
}).functions;

// From <linux/if_tun.h> and <poll.h>.
const TUNSETIFF = 0x400454can;
const TUNSETOFFLOAD = 0x400454d0n;
const IFF_TUN = 0x1;
const IFF_NO_PI = 0x1000;
const IFF_VNET_HDR = 0x4000;
const TUN_F_CSUM = 0x1n;
const TUN_F_TSO4 = 0x2n;
const POLLIN = 0x1;
/** A `virtio_net_hdr` precedes each packet. */
const ipHeaderOffset = 10;
/** How often the forwarding loop yields to receive messages. */
const yieldIntervalMs = 50;

const devices = process.argv.slice(2).map(openDevice);
/** Each destination has one queue per source. */
const destinations = devices.map((device) => ({ device, queues: devices.map(() => new LinkQueue()) }));
/** An array of `struct pollfd`, whose four 16-bit words hold `fd` (two words), `events` and `revents`. */
const polled = new Uint16Array(devices.flatMap((device) => [device, 0, POLLIN, 0]));
const buffer = Buffer.alloc(1 << 17);
let links: Links = { clients: { roundTripMs: 0 }, brokers: { roundTripMs: 0 } };

// Waiting for a core would add to the delay.
setPriority(constants.priority.PRIORITY_HIGH);
serveJobs((job: Links) => Promise.resolve((links = job)));
for (;;) {
  const yieldAt = performance.now() + yieldIntervalMs;
  while (performance.now() < yieldAt) readPackets(Math.min(yieldAt, deliverPackets()));
  await setImmediate();
}

function openDevice(name: string): number {
  const device = openSync('/dev/net/tun', 'r+');
  const ifreq = Buffer.alloc(40);
  ifreq.write(name);
  ifreq.writeUInt16LE(IFF_TUN | IFF_NO_PI | IFF_VNET_HDR, 16);
  // With segmentation offload, a fast connection sends fewer and larger packets, which take less CPU time to forward.
  if (libc.ioctl(device, TUNSETIFF, ifreq) !== 0 || libc.ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) !== 0)
    throw new Error(`cannot create the TUN device ${name}: check that no other network benchmark is running`);
  return device;
}

/** Writes the packets that have arrived to their devices, and returns the time of the next arrival. */
function deliverPackets(): number {
  const now = performance.now();
  let nextArrivalAt = Infinity;
  for (const { device, queues } of destinations) {
    for (const queue of queues) {
      for (let packet = queue.receive(now); packet; packet = queue.receive(now)) writeSync(device, packet);
      nextArrivalAt = Math.min(nextArrivalAt, queue.nextArrivalAt);
    }
  }
  return nextArrivalAt;
}

/** Waits for packets until the deadline, and queues them. Node's timers are too coarse for a delay of 1 ms. */
function readPackets(deadline: number): void {
  const timeoutNs = BigInt(Math.max(0, Math.ceil(1e6 * (deadline - performance.now()))));
  if (libc.ppoll(polled, BigInt(devices.length), BigInt64Array.of(0n, timeoutNs), null) <= 0) return;
  for (const [from, device] of devices.entries()) {
    if (polled[4 * from + 3] !== POLLIN) continue;
    const packet = Buffer.from(buffer.subarray(0, readSync(device, buffer)));
    const ipVersion = packet.readUInt8(ipHeaderOffset) >> 4;
    const to = packet.readUInt8(ipHeaderOffset + 18);
    const link = from === 0 || to === 0 ? links.clients : links.brokers;
    if (ipVersion === 4) destinations[to]?.queues[from]?.send(packet, performance.now(), link);
  }
}
