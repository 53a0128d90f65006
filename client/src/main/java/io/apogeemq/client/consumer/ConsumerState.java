package io.apogeemq.client.consumer;

/** Whether a consumer can get its messages. A pause does not change it. */
public enum ConsumerState {
    /** It waits for the first answers of its servers. */
    STARTING,
    /** Its brokers have accepted it. It may have no queue, if the group has more members than queues. */
    READY,
    /** It can't get some or all of its messages, and keeps trying. {@link GroupConsumer#problem} says why. */
    FAILING,
    CLOSED
}
