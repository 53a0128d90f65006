// A push consumer of TOPIC at ENDPOINTS, which fails once for "2". With the argument "lite", it reads the lite topic "chat".
// ClientProcess.java reads its output.
import { ConsumeResult, LitePushConsumerBuilder, PushConsumer } from "rocketmq-client-nodejs";

const { ENDPOINTS, TOPIC } = process.env;
const client = { endpoints: ENDPOINTS, namespace: "", requestTimeout: 30_000 };
const failing = new Set(["2"]);

const messageListener = {
  async consume(view) {
    const key = view.body.toString();
    const fails = failing.delete(key);
    console.log(`${fails ? "retry" : "consumed"} ${key} ${Date.now()}`);
    return fails ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
  },
};

if (process.argv[2] === "lite") {
  const consumer = await new LitePushConsumerBuilder()
    .setClientConfiguration(client)
    .setConsumerGroup(TOPIC)
    .bindTopic(TOPIC)
    .setMessageListener(messageListener)
    .build();
  await consumer.subscribeLite("chat");
} else {
  const subscriptions = new Map([[TOPIC, "*"]]);
  await new PushConsumer({ ...client, consumerGroup: TOPIC, subscriptions, messageListener }).startup();
}
