/**
 * Measures the request latency of an established client while 1,000 other clients per second authenticate with SCRAM.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createNodeWorld } from '@tidelog/core';
import { connectTo, firstAcknowledgedRecord } from '@tidelog/harness';
import { Metadata } from '@tidelog/protocol';
import { scramClient } from '@tidelog/security/sasl';
import type { AuthenticationJob, AuthenticationResult } from '../programs/scram-clients.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { atMost, resultOf } from '../support/result.ts';

const credentials = { username: 'admin', password: 'secret' };
const jaasConfig =
  'org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="secret";';
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config': jaasConfig,
};
const seconds = 5;
const perSecond = 1000;
const everyMs = 2;

export const authentication: Benchmark = {
  name: 'authentication',
  description: 'request latency while 1,000 clients per second authenticate with SCRAM',
  async run({ rounds }) {
    await using broker = await prepareBroker(tidelog, settings);
    using clients = new ChildProgram('scram-clients.ts');
    broker.spawn();
    const sasl = scramClient('SCRAM-SHA-256', credentials, createNodeWorld().random);
    const connection = connectTo(broker.port, { sasl });
    await firstAcknowledgedRecord(connection, 'warm');
    const job: AuthenticationJob = { ...credentials, port: broker.port, perSecond, seconds };
    const waits: number[] = [];
    const throughputs: number[] = [];
    for (let round = -1; round < rounds; round++) {
      const pending = clients.run<AuthenticationResult>(job);
      const own: number[] = [];
      const until = performance.now() + seconds * 1000;
      for (let sentAt = performance.now(); sentAt < until; sentAt = performance.now()) {
        await connection.send(Metadata, { topics: [{ name: 'warm' }] });
        own.push(performance.now() - sentAt);
        await sleep(everyMs);
      }
      const { count, failed } = await pending;
      if (failed > 0) throw new Error(`${failed} authentications failed`);
      if (round < 0) continue;
      waits.push(...own);
      throughputs.push(count / seconds);
    }
    connection.close();
    const responses = { part: 'authentication', name: 'latency of other requests, p99', unit: 'ms', quantile: 0.99 };
    return [
      resultOf({
        part: 'authentication',
        name: 'SCRAM-SHA-256 authentication rate',
        unit: 'auth/s',
        values: throughputs,
      }),
      resultOf({ ...responses, values: waits, goals: atMost(20) }),
    ];
  },
};
