// The counterpart of harness/bench/kv_load.cc, with etcd's own client.
//
//	etcd_load PORT CLIENTS SECONDS put|get CONNECTIONS
//
// Each client repeats a put of 100 bytes, or a linearizable get, on a key of its
// own. The clients share the gRPC connections. It prints responses per second,
// and the median and 99th percentile latency in milliseconds.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sort"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"google.golang.org/grpc"
)

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "etcd_load:", err)
		os.Exit(2)
	}
}

func positive(text string) float64 {
	number, err := strconv.ParseFloat(text, 64)
	exitOn(err)
	if number <= 0 {
		exitOn(fmt.Errorf("%s is not positive", text))
	}
	return number
}

// Returns the latencies of the responses that arrive before `end`.
func repeat(client *clientv3.Client, operation clientv3.Op, end time.Time) []float64 {
	var latencies []float64
	for sent := time.Now(); sent.Before(end); {
		_, err := client.Do(context.Background(), operation)
		exitOn(err)
		now := time.Now()
		if now.Before(end) {
			latencies = append(latencies, now.Sub(sent).Seconds()*1e3)
		}
		sent = now
	}
	return latencies
}

func main() {
	if len(os.Args) != 6 || (os.Args[4] != "put" && os.Args[4] != "get") {
		exitOn(errors.New("usage: etcd_load PORT CLIENTS SECONDS put|get CONNECTIONS"))
	}
	clients, seconds := int(positive(os.Args[2])), positive(os.Args[3])
	connections := make([]*clientv3.Client, int(positive(os.Args[5])))
	for i := range connections {
		var err error
		connections[i], err = clientv3.New(clientv3.Config{
			Endpoints:   []string{"127.0.0.1:" + os.Args[1]},
			DialTimeout: 10 * time.Second,
			DialOptions: []grpc.DialOption{grpc.WithBlock()},
		})
		exitOn(err)
	}
	duration := time.Duration(seconds * float64(time.Second))
	time.AfterFunc(duration+time.Minute, func() { exitOn(errors.New("etcd does not respond")) })
	end := time.Now().Add(duration)
	results := make(chan []float64)
	for i := 0; i < clients; i++ {
		key := fmt.Sprintf("%08d", i)
		operation := clientv3.OpGet(key)
		if os.Args[4] == "put" {
			operation = clientv3.OpPut(key, strings.Repeat("v", 100))
		}
		client := connections[i%len(connections)]
		go func() { results <- repeat(client, operation, end) }()
	}
	var all []float64
	for i := 0; i < clients; i++ {
		all = append(all, <-results...)
	}
	if len(all) == 0 {
		exitOn(errors.New("no response arrived in time"))
	}
	sort.Float64s(all)
	fmt.Printf("%.1f %.3f %.3f\n", float64(len(all))/seconds, all[len(all)/2], all[len(all)*99/100])
}
