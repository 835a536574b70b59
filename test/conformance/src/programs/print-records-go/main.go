// The Go version of print-records.ts. Usage: print-records CLIENT BOOTSTRAP TOPIC
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const maxWait = 500 * time.Millisecond

func main() {
	readers := map[string]func(string, string){"franz-go": withFranzGo, "sarama": withSarama, "kafka-go": withKafkaGo}
	readers[os.Args[1]](os.Args[2], os.Args[3])
}

func withFranzGo(bootstrap, topic string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.FetchMaxWait(maxWait), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	check(err)
	for {
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { printRecord(record.Offset, record.Value) })
	}
}

type saramaPrinter struct{}

func (saramaPrinter) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaPrinter) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (saramaPrinter) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		printRecord(message.Offset, message.Value)
	}
	return nil
}

func withSarama(bootstrap, topic string) {
	config := sarama.NewConfig()
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	group, err := sarama.NewConsumerGroup([]string{bootstrap}, topic, config)
	check(err)
	check(group.Consume(context.Background(), []string{topic}, saramaPrinter{}))
}

func withKafkaGo(bootstrap, topic string) {
	reader := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{bootstrap}, GroupID: topic, Topic: topic,
		MaxWait: maxWait, IsolationLevel: kafkago.ReadCommitted})
	for {
		message, err := reader.FetchMessage(context.Background())
		check(err)
		// kafka-go delivers commit markers as messages, also from Apache Kafka.
		if string(message.Key) != "\x00\x00\x00\x01" {
			printRecord(message.Offset, message.Value)
		}
	}
}

func printRecord(offset int64, value []byte) {
	fmt.Printf("Offset:%d\t%s\n", offset, value)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
