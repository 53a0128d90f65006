import { Producer, SimpleConsumer } from "rocketmq-client-nodejs";

const endpoints = process.env.ENDPOINTS ?? "127.0.0.1:8081";

const producer = new Producer({ endpoints, namespace: "" });
await producer.startup();
await producer.send({ topic: "orders", tag: "paid", body: Buffer.from("order 1") });

const consumer = new SimpleConsumer({
  endpoints,
  namespace: "",
  consumerGroup: "billing",
  subscriptions: new Map([["orders", "paid"]]),
});
await consumer.startup();
for (const message of await consumer.receive(16, 30_000)) {
  console.log(message.body.toString());
  await consumer.ack(message);
}

await Promise.all([producer.shutdown(), consumer.shutdown()]);
