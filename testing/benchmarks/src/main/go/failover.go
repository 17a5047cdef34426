// Command failover is the load of the benchmark "failover" for client-go, with its default settings.
// Its arguments and its output are those of FailoverLoad.java.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/tikv/client-go/v2/rawkv"
	"github.com/tikv/client-go/v2/txnkv"
)

func main() {
	ctx := context.Background()
	pd := strings.Split(os.Args[1], ",")
	regions, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	raw, err := rawkv.NewClientWithOpts(ctx, pd)
	if err != nil {
		log.Fatal(err)
	}
	transactions, err := txnkv.NewClient(pd)
	if err != nil {
		log.Fatal(err)
	}
	for region := range regions {
		prefix := fmt.Sprintf("%d/go/", region)
		go repeat("go-raw-put", region, func() error {
			return raw.Put(ctx, []byte(prefix+"raw"), []byte("value"))
		})
		go repeat("go-transaction", region, func() error {
			txn, err := transactions.Begin()
			if err != nil {
				return err
			}
			if err := txn.Set([]byte(prefix+"txn"), []byte("value")); err != nil {
				return err
			}
			return txn.Commit(ctx)
		})
	}
	select {}
}

func repeat(kind string, region int, call func() error) {
	for {
		outcome := "ok"
		if err := call(); err != nil {
			outcome = strconv.Quote(err.Error())
		}
		fmt.Println("call", kind, region, time.Now().UnixMilli(), outcome)
		time.Sleep(50 * time.Millisecond)
	}
}
