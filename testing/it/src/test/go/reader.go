// Reads with client-go under one certificate, for RolesIT. It is built within the module
// clients/examples/go, which pins the client's version.
//
// Usage: reader PD CERTIFICATE-DIRECTORY NAME KEYSPACE 'OPERATION KEY...'...
//
// Each operation prints one line: itself, " -> ", and its result or error.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/rawkv"
	"github.com/tikv/client-go/v2/tikvrpc"
	"github.com/tikv/client-go/v2/tikvrpc/interceptor"
	"github.com/tikv/client-go/v2/txnkv"
)

// How long the operation "attempts" keeps reading.
const attemptsPeriod = 3 * time.Second

func main() {
	pd, directory, name, keyspace := os.Args[1:2], os.Args[2], os.Args[3], os.Args[4]
	security := config.NewSecurity(
		filepath.Join(directory, "ca.pem"),
		filepath.Join(directory, name+".pem"),
		filepath.Join(directory, name+".key"),
		nil)
	config.UpdateGlobal(func(global *config.Config) { global.Security = security })
	txn, err := txnkv.NewClient(
		pd, txnkv.WithAPIVersion(kvrpcpb.APIVersion_V2), txnkv.WithKeyspace(keyspace))
	if err != nil {
		panic(err)
	}
	raw, err := rawkv.NewClientWithOpts(context.Background(), pd, rawkv.WithSecurity(security),
		rawkv.WithAPIVersion(kvrpcpb.APIVersion_V2), rawkv.WithKeyspace(keyspace))
	if err != nil {
		panic(err)
	}
	for _, operation := range os.Args[5:] {
		words := strings.Fields(operation)
		var keys [][]byte
		for _, key := range words[1:] {
			keys = append(keys, []byte(key))
		}
		var result any
		if strings.HasPrefix(words[0], "raw-") {
			result, err = readRaw(raw, words[0], keys)
		} else {
			result, err = readSnapshot(txn, words[0], keys)
		}
		if err != nil {
			result = "error: " + err.Error()
		}
		fmt.Printf("%s -> %s\n", operation, result)
	}
}

func readRaw(client *rawkv.Client, operation string, keys [][]byte) (any, error) {
	ctx := context.Background()
	switch operation {
	case "raw-get":
		return client.Get(ctx, keys[0])
	case "raw-batch-get":
		return client.BatchGet(ctx, keys)
	case "raw-scan":
		_, values, err := client.Scan(ctx, keys[0], keys[1], 100)
		return values, err
	case "raw-checksum":
		checksum, err := client.Checksum(ctx, keys[0], keys[1])
		return fmt.Sprint(checksum.TotalKvs), err
	}
	panic("unknown operation " + operation)
}

func readSnapshot(client *txnkv.Client, operation string, keys [][]byte) (any, error) {
	ctx := context.Background()
	timestamp, err := client.GetTimestamp(ctx)
	if err != nil {
		panic(err)
	}
	snapshot := client.GetSnapshot(timestamp)
	var values [][]byte
	switch operation {
	case "get":
		entry, err := snapshot.Get(ctx, keys[0])
		return entry.Value, err
	case "batch-get":
		entries, err := snapshot.BatchGet(ctx, keys)
		for _, key := range keys {
			values = append(values, entries[string(key)].Value)
		}
		return values, err
	case "scan":
		iterator, err := snapshot.Iter(keys[0], keys[1])
		for ; err == nil && iterator.Valid(); err = iterator.Next() {
			values = append(values, iterator.Value())
		}
		return values, err
	case "attempts":
		// Counts the requests of a read that a lock blocks.
		var requests atomic.Int64
		snapshot.SetRPCInterceptor(interceptor.NewRPCInterceptor("count",
			func(next interceptor.RPCInterceptorFunc) interceptor.RPCInterceptorFunc {
				return func(target string, request *tikvrpc.Request) (*tikvrpc.Response, error) {
					requests.Add(1)
					return next(target, request)
				}
			}))
		done := make(chan struct{})
		limited, cancel := context.WithTimeout(ctx, attemptsPeriod)
		defer cancel()
		go func() {
			_, _ = snapshot.Get(limited, keys[0])
			close(done)
		}()
		select {
		case <-done:
			if limited.Err() == nil {
				return "not blocked", nil
			}
		case <-limited.Done():
		}
		return fmt.Sprint(requests.Load()), nil
	}
	panic("unknown operation " + operation)
}
