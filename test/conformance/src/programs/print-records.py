"""The aiokafka version of print-records.ts. Usage: print-records.py BOOTSTRAP TOPIC"""

import asyncio
import sys

from aiokafka import AIOKafkaConsumer


async def print_records(bootstrap, topic):
    consumer = AIOKafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=topic, isolation_level="read_committed")
    await consumer.start()
    async for record in consumer:
        print(f"Offset:{record.offset}\t{record.value.decode()}", flush=True)


asyncio.run(print_records(*sys.argv[1:]))
