"""Writes numbered records and transactions with librdkafka until SIGTERM. Usage: acknowledged-writes.py BOOTSTRAP

For each acknowledgment, it prints the stream, the number, and the time in milliseconds at which the write began.
"""

import itertools
import os
import signal
import sys
import threading
import time
from functools import partial

from confluent_kafka import KafkaException, Producer

EVENT_PARTITIONS = 6
LEDGER_PARTITIONS = 3
settings = {
    "bootstrap.servers": sys.argv[1],
    "log_level": 0,
    "reconnect.backoff.max.ms": 300,
    "retry.backoff.max.ms": 300,
}
stopped = threading.Event()


def report(stream, number, began):
    os.write(1, f"{stream} {number} {int(began * 1000)}\n".encode())


def on_delivery(began, error, message):
    if error:
        raise KafkaException(error)
    report(f"events-{message.partition()}", int(message.value()), began)


def write_events():
    producer = Producer({**settings, "enable.idempotence": True, "message.timeout.ms": 0})
    numbers = itertools.count()
    while not stopped.wait(0.05):
        producer.poll(0)
        if len(producer) >= 200:
            continue
        number = next(numbers)
        # A large record spans several sectors, so that a power cut can tear it.
        value = str(number).ljust(3000 if number % 2 else 20)
        for partition in range(EVENT_PARTITIONS):
            producer.produce("events", value, partition=partition, on_delivery=partial(on_delivery, time.time()))
    producer.flush()


def write_transactions():
    numbers = itertools.count()
    while not stopped.is_set():
        try:
            producer = Producer({**settings, "transactional.id": "ledger"})
            producer.init_transactions(20)
            while not stopped.wait(0.1):
                number, began = next(numbers), time.time()
                producer.begin_transaction()
                for partition in range(LEDGER_PARTITIONS):
                    producer.produce("ledger", str(number), partition=partition)
                producer.commit_transaction(40)
                report("ledger", number, began)
        except KafkaException as error:
            print(f"replacing the transactional producer: {error}", file=sys.stderr)


signal.signal(signal.SIGTERM, lambda *_: stopped.set())
transactions = threading.Thread(target=write_transactions, daemon=True)
transactions.start()
write_events()
transactions.join()
