"""The librdkafka version of round-trip.ts. Usage: round-trip.py BOOTSTRAP TOPIC"""

import itertools
import sys
import time

from confluent_kafka import Consumer, Producer

bootstrap, topic = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic})
consumer.subscribe([topic])
for count in itertools.count():
    producer.produce(topic, str(int(time.time() * 1000)), partition=count % 3)
    producer.poll(0)
    for message in consumer.consume(1000, 0.2):
        if message.error() is None:
            print(f"received {message.partition()} {message.value().decode()}", flush=True)
