"""Copies a topic exactly once with librdkafka until it is killed or fails. Usage: copier.py BOOTSTRAP FROM TO"""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition

bootstrap, source, target = sys.argv[1:]
producer = Producer(
    {
        "bootstrap.servers": bootstrap,
        "transactional.id": target,
        "linger.ms": 1,
        # Otherwise the producer may stall for ten minutes after a broker restart; see docs/operate/troubleshooting-clients.md.
        "connections.max.idle.ms": 10000,
    }
)
consumer = Consumer(
    {
        "bootstrap.servers": bootstrap,
        "group.id": target,
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
        "isolation.level": "read_committed",
        "session.timeout.ms": 6000,
    }
)
producer.init_transactions()
consumer.subscribe([source])
while True:
    messages = [message for message in consumer.consume(100, 0.2) if message.error() is None]
    if not messages:
        continue
    producer.begin_transaction()
    next_offsets = {}
    for message in messages:
        producer.produce(target, message.value(), partition=message.partition())
        next_offsets[message.partition()] = message.offset() + 1
    offsets = [TopicPartition(source, partition, offset) for partition, offset in next_offsets.items()]
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.commit_transaction()
