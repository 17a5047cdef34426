// Holds a pessimistic lock with client-go, for IncidentIT. It is built within the module
// clients/examples/go, which pins the client's version.
//
// Usage: holder PD CERTIFICATE-DIRECTORY NAME
//
// For each key on standard input it locks and sets the key, waits for another line, and commits.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/kv"
	"github.com/tikv/client-go/v2/txnkv"
)

func main() {
	pd, directory, name := os.Args[1:2], os.Args[2], os.Args[3]
	config.UpdateGlobal(func(global *config.Config) {
		global.Security = config.NewSecurity(
			filepath.Join(directory, "ca.pem"),
			filepath.Join(directory, name+".pem"),
			filepath.Join(directory, name+".key"),
			nil)
	})
	client, err := txnkv.NewClient(
		pd, txnkv.WithAPIVersion(kvrpcpb.APIVersion_V2), txnkv.WithKeyspace("DEFAULT"))
	if err != nil {
		panic(err)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		key := input.Text()
		fmt.Printf("%s -> %v\n", key, hold(client, key, input))
	}
}

func hold(client *txnkv.Client, key string, input *bufio.Scanner) error {
	ctx := context.Background()
	txn, err := client.Begin()
	if err != nil {
		return err
	}
	txn.SetPessimistic(true)
	lock := &kv.LockCtx{ForUpdateTS: txn.StartTS()}
	if err := txn.LockKeys(ctx, lock, []byte(key)); err != nil {
		return err
	}
	if err := txn.Set([]byte(key), []byte("from the holder")); err != nil {
		return err
	}
	fmt.Printf("%s is locked\n", key)
	input.Scan()
	return txn.Commit(ctx)
}
