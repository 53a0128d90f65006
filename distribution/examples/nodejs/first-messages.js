// Sends an order, and consumes until it has arrived. Run it with: npm start
import { Producer, SimpleConsumer } from "rocketmq-client-nodejs";

const { ROCKETMQ_ACCESS_KEY: accessKey, ROCKETMQ_SECRET_KEY: accessSecret = "" } = process.env;
/** @type {import("rocketmq-client-nodejs").BaseClientOptions} */
const client = {
  endpoints: process.env.ENDPOINTS ?? "localhost:8081", // TLS needs a name
  namespace: "",
  requestTimeout: 30_000,
  sslEnabled: Boolean(accessKey),
  sessionCredentials: accessKey ? { accessKey, accessSecret } : undefined,
};

const producer = new Producer(client);
await producer.startup();
const sent = await producer.send({ topic: "orders", body: Buffer.from("order from Node.js") });

const subscriptions = new Map([["orders", "*"]]);
const consumer = new SimpleConsumer({ ...client, consumerGroup: "billing", subscriptions });
await consumer.startup();
let arrived = false;
while (!arrived) {
  for (const order of await consumer.receive(16, 30_000)) {
    console.log(`got ${order.body}`);
    await consumer.ack(order);
    arrived ||= order.messageId === sent.messageId;
  }
}

await Promise.all([producer.shutdown(), consumer.shutdown()]);
