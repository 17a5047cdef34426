// Command quickstart writes and reads one key. Its optional argument is the address of PD.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tikv/client-go/v2/txnkv"
)

func main() {
	pd := "127.0.0.1:2379"
	if len(os.Args) > 1 {
		pd = os.Args[1]
	}
	if err := run(context.Background(), pd); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, pd string) error {
	client, err := txnkv.NewClient([]string{pd})
	if err != nil {
		return err
	}
	defer client.Close()

	txn, err := client.Begin()
	if err != nil {
		return err
	}
	if err := txn.Set([]byte("message"), []byte("hello")); err != nil {
		return err
	}
	entry, err := txn.Get(ctx, []byte("message"))
	if err != nil {
		return err
	}
	fmt.Println(string(entry.Value))
	return txn.Commit(ctx)
}
