// The franz-go version of round-trip.ts. Usage: round-trip BOOTSTRAP TOPIC
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	topic := os.Args[2]
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ConsumerGroup(topic),
		kgo.ConsumeTopics(topic),
	)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for count := int32(0); ; count++ {
			value := fmt.Append(nil, time.Now().UnixMilli())
			client.Produce(context.Background(), &kgo.Record{Topic: topic, Partition: count % 3, Value: value}, nil)
			time.Sleep(200 * time.Millisecond)
		}
	}()
	for {
		client.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) {
			fmt.Printf("received %d %s\n", record.Partition, record.Value)
		})
	}
}
