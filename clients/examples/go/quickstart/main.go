// Command quickstart writes and reads one key. Its optional argument is the address of PD.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tikv/client-go/v2/kv"
	"github.com/tikv/client-go/v2/txnkv"
)

func main() {
	pd := "127.0.0.1:2379"
	if len(os.Args) > 1 {
		pd = os.Args[1]
	}
	kv.StoreLimit.Store(256) // Calls fail at once beyond 256 requests in flight to a store.
	client, err := txnkv.NewClient([]string{pd})
	check(err)
	defer client.Close()

	txn, err := client.Begin()
	check(err)
	check(txn.Set([]byte("message"), []byte("hello")))
	check(txn.Commit(context.Background()))

	txn, err = client.Begin()
	check(err)
	pairs, err := txn.Iter([]byte("message"), []byte("message\x00"))
	for ; err == nil && pairs.Valid(); err = pairs.Next() {
		fmt.Println(string(pairs.Value()))
	}
	check(err)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
