from rocketmq.client import PushConsumer

from cpp import configured
from witness import accepts, group, note, run_until_end_of_input, settings, topic


class RetryWantedError(Exception):
    """It is false, since the client raises any other again inside a callback of C.

    The result of that callback is then undefined, and now and then it means success.
    """

    def __bool__(self):
        return False


def listener(message):
    note("identified", message.body.decode(), message.id, message.commit_log_offset)
    if not accepts(message.body.decode(), message.reconsume_times):
        raise RetryWantedError


consumer = configured(PushConsumer(group))
if "threads" in settings:
    # The first send-back opens a connection, and those of other threads are dropped meanwhile.
    consumer.set_thread_count(int(settings["threads"]))
consumer.subscribe(topic, listener)
consumer.start()
run_until_end_of_input()
consumer.shutdown()
