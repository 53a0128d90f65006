//! An application with Apache's SDK for Rust. `Program.java` describes its variables and its diary.

use std::env;
use std::error::Error;
use std::time::{Duration, UNIX_EPOCH};

use rocketmq::conf::{ClientOption, ProducerOption, SimpleConsumerOption};
use rocketmq::model::common::{FilterExpression, FilterType};
use rocketmq::model::message::MessageBuilder;
use rocketmq::{Producer, SimpleConsumer};
use tokio::time::sleep;

const PAUSE: Duration = Duration::from_millis(500);
const INVISIBLE: Duration = Duration::from_secs(10);
const BATCH: i32 = 32;

type Outcome<T = ()> = Result<T, Box<dyn Error>>;

#[tokio::main]
async fn main() -> Outcome {
    let topic = env::var("PROGRAM")? + "-plain";

    let mut sending = ProducerOption::default();
    sending.set_topics(vec![&topic]);
    let mut producer = Producer::new(sending, access()?)?;
    producer.start().await?;

    let mut receiving = SimpleConsumerOption::default();
    receiving.set_topics(vec![&topic]);
    receiving.set_consumer_group(&topic);
    let mut consumer = SimpleConsumer::new(receiving, access()?)?;
    consumer.start().await?;

    note("started", "-", "");
    tokio::join!(produce(&producer, &topic), consume(&consumer, &topic));
    Ok(())
}

fn access() -> Outcome<ClientOption> {
    let mut option = ClientOption::default();
    option.set_access_url(env::var("ENDPOINT")?);
    option.set_enable_tls(true);
    option.set_access_key(env::var("PROGRAM")?);
    option.set_secret_key(env::var("PASSWORD")?);
    Ok(option)
}

async fn produce(producer: &Producer, topic: &str) {
    for number in 0.. {
        let key = format!("plain-{number}");
        match send(producer, topic, &key).await {
            Ok(()) => note("sent", &key, ""),
            Err(error) => note("failed", &key, &error.to_string()),
        }
        sleep(PAUSE).await;
    }
}

async fn send(producer: &Producer, topic: &str, key: &str) -> Outcome {
    let message = MessageBuilder::builder()
        .set_topic(topic)
        .set_body(key.as_bytes().to_vec())
        .build()?;
    producer.send(message).await?;
    Ok(())
}

async fn consume(consumer: &SimpleConsumer, topic: &str) {
    loop {
        if let Err(error) = receive(consumer, topic).await {
            note("interrupted", "-", &error.to_string());
            sleep(PAUSE).await;
        }
    }
}

/// Leaves the first delivery of each message unacknowledged.
async fn receive(consumer: &SimpleConsumer, topic: &str) -> Outcome {
    let all = FilterExpression::new(FilterType::Tag, "*");
    for message in consumer.receive_with(topic, &all, BATCH, INVISIBLE).await? {
        if message.delivery_attempt() > 1 {
            note("consumed", &String::from_utf8_lossy(message.body()), "");
            consumer.ack(&message).await?;
        }
    }
    Ok(())
}

fn note(event: &str, key: &str, details: &str) {
    let millis = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis();
    println!("{event} {key} {millis} {details}");
}
