"""Copies orders to receipts with confluent-kafka for Python, and prints each delivery's result.

Usage: confluent_orders.py BOOTSTRAP COUNT. It ends when it has committed COUNT orders.
"""
import sys

from confluent_kafka import Consumer, Producer

servers, count = sys.argv[1], int(sys.argv[2])
shared = {"bootstrap.servers": servers, "client.id": "python", "log_level": 0}
producer = Producer({**shared, "reconnect.backoff.max.ms": 100})
consumer = Consumer(
    {**shared, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False,
     "reconnect.backoff.max.ms": 100})
consumer.subscribe(["orders"])
while count > 0:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    results = []
    while not results or results[-1] is not None:
        producer.produce("receipts", order.value(), on_delivery=lambda error, _: results.append(error))
        producer.flush()
        print("delivered" if results[-1] is None else results[-1].name(), flush=True)
    consumer.commit(order, asynchronous=False)
    count -= 1
consumer.close()
