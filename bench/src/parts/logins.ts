/**
 * Measures the request latency of an established client while 1,000 other clients per second authenticate with SCRAM.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createNodeWorld } from '@tidelog/core';
import { connectTo, firstAcknowledgedRecord } from '@tidelog/harness';
import { Metadata } from '@tidelog/protocol';
import { scramClient } from '@tidelog/security/sasl';
import type { LoginOrder, LoginResult } from '../programs/logins.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { atMost, figureOf } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part } from '../support/part.ts';

const credentials = { username: 'admin', password: 'secret' };
const login = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="secret";';
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config': login,
};
const seconds = 5;
const perSecond = 1000;
const everyMs = 2;

export const logins: Part = {
  name: 'logins',
  about: 'request latency while 1,000 clients per second authenticate with SCRAM',
  async run({ rounds }) {
    await using broker = await prepareBroker(tidelog, settings);
    using clients = new Forked('logins.ts');
    broker.spawn();
    const sasl = scramClient('SCRAM-SHA-256', credentials, createNodeWorld().random);
    const connection = connectTo(broker.port, { sasl });
    await firstAcknowledgedRecord(connection, 'warm');
    const order: LoginOrder = { ...credentials, port: broker.port, perSecond, seconds };
    const waits: number[] = [];
    const paces: number[] = [];
    for (let round = -1; round < rounds; round++) {
      const told = clients.ask<LoginResult>(order);
      const own: number[] = [];
      const until = performance.now() + seconds * 1000;
      for (let askedAt = performance.now(); askedAt < until; askedAt = performance.now()) {
        await connection.send(Metadata, { topics: [{ name: 'warm' }] });
        own.push(performance.now() - askedAt);
        await sleep(everyMs);
      }
      const { count, failed } = await told;
      if (failed > 0) throw new Error(`${failed} authentications failed`);
      if (round < 0) continue;
      waits.push(...own);
      paces.push(count / seconds);
    }
    connection.close();
    const answers = { part: 'logins', name: 'latency of other requests, p99', unit: 'ms', quantile: 0.99 };
    return [
      figureOf({ part: 'logins', name: 'SCRAM-SHA-256 authentication rate', unit: 'logins/s', values: paces }),
      figureOf({ ...answers, values: waits, goals: atMost(20) }),
    ];
  },
};
