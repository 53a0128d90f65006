"""Fails once for "2". With lite=true, it reads the lite topic "chat"."""

from rocketmq import (
    ConsumeResult,
    FilterExpression,
    LitePushConsumer,
    MessageListener,
    PushConsumer,
)

from sdk import configuration
from witness import group, note, run_until_end_of_input, settings, topic

failing = {"2"}


class Listener(MessageListener):
    def consume(self, message):
        key = message.body.decode()
        if key in failing:
            failing.remove(key)
            note("retry", key)
            return ConsumeResult.FAILURE
        note("consumed", key)
        return ConsumeResult.SUCCESS


if settings["lite"] == "true":
    consumer = LitePushConsumer(configuration(), group, topic, Listener())
    consumer.startup()
    consumer.subscribe_lite("chat")
    consumer.subscribe_lite_all()  # the call above takes each letter for a name
else:
    consumer = PushConsumer(configuration(), group, Listener(), {topic: FilterExpression()})
    consumer.startup()
run_until_end_of_input()
