package main

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/producer"
)

func init() { scenarios["keyed"] = keyed }

// keyed sends a message with a sharding key, and one without, every 100 ms.
// The client keeps a route for 30 s whatever its options are, so each round has a new one.
func keyed() {
	note("started", "-")
	var rounds sync.WaitGroup
	defer rounds.Wait()
	ended := endOfInput()
	for i := 0; ; i++ {
		rounds.Add(1)
		go func(round int) {
			defer rounds.Done()
			sendWithNewRoute(round)
		}(i)
		select {
		case <-ended:
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func sendWithNewRoute(round int) {
	sender, err := rocketmq.NewProducer(producerOptions(
		producer.WithInstanceName("round-"+strconv.Itoa(round)),
		producer.WithQueueSelector(producer.NewHashQueueSelector()))...)
	check(err)
	check(sender.Start())
	defer sender.Shutdown()

	if _, err := sender.SendSync(context.Background(), message("plain")); err != nil {
		note("failed", "plain", err)
	}
	key := "k" + strconv.Itoa(round%6)
	if result, err := sender.SendSync(context.Background(), message(key).WithShardingKey(key)); err != nil {
		note("failed", key, err)
	} else {
		note("sent", key, result.MessageQueue.BrokerName, result.MessageQueue.QueueId)
	}
}
