// Sends an order, and consumes until it has arrived. Run it with: go run .
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"
)

func main() {
	rlog.SetLogLevel("error")
	user := primitive.Credentials{
		AccessKey: os.Getenv("ROCKETMQ_ACCESS_KEY"),
		SecretKey: os.Getenv("ROCKETMQ_SECRET_KEY"),
	}
	tls := user.AccessKey != ""

	shop, err := rocketmq.NewProducer(
		producer.WithNameServer(nameServers()),
		producer.WithCredentials(user),
		producer.WithTls(tls),
		producer.WithGroupName("shop"))
	check(err)
	check(shop.Start())
	defer shop.Shutdown()
	sent, err := shop.SendSync(context.Background(), primitive.NewMessage("orders", []byte("order from Go")))
	check(err)

	billing, err := rocketmq.NewPushConsumer(
		consumer.WithNameServer(nameServers()),
		consumer.WithCredentials(user),
		consumer.WithTls(tls),
		consumer.WithGroupName("billing"),
		consumer.WithConsumeFromWhere(consumer.ConsumeFromFirstOffset))
	check(err)
	waiting, arrived := context.WithCancel(context.Background())
	bill := func(_ context.Context, orders ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		for _, order := range orders {
			fmt.Println("got", string(order.Body))
			if order.MsgId == sent.MsgID {
				arrived()
			}
		}
		return consumer.ConsumeSuccess, nil
	}
	check(billing.Subscribe("orders", consumer.MessageSelector{}, bill))
	check(billing.Start())
	defer billing.Shutdown()
	<-waiting.Done()
	time.Sleep(time.Second) // Shutdown commits only what the listener has finished
}

// The client takes a host name only after "http://", although it speaks no HTTP there.
func nameServers() []string {
	list := os.Getenv("NAMESRV_ADDR")
	if list == "" {
		list = "127.0.0.1:9876"
	}
	addresses := strings.Split(list, ";")
	for i, address := range addresses {
		addresses[i] = "http://" + strings.TrimPrefix(address, "http://")
	}
	return addresses
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
