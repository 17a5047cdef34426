// Runs calls with client-go, for ProcessDriver. Call.java describes them. It is built within the
// module clients/examples/go, which pins the client's version.
//
// Usage: driver PD V1|V2
package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/config"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/kv"
	"github.com/tikv/client-go/v2/rawkv"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/txnkv"
	"github.com/tikv/client-go/v2/txnkv/transaction"
	"go.uber.org/zap/zapcore"
)

const limit = 1000

var (
	ctx     = context.Background()
	missing = []byte("missing")
)

func main() {
	log.SetLevel(zapcore.FatalLevel)
	transaction.ManagedLockTTL = 3000
	config.UpdateGlobal(func(global *config.Config) {
		// Otherwise a busy machine turns async commits into 2PC.
		global.TiKVClient.AsyncCommit.SafeWindow = 20 * time.Second
	})
	pd := os.Args[1:2]
	version := kvrpcpb.APIVersion(kvrpcpb.APIVersion_value[os.Args[2]])
	client, err := txnkv.NewClient(pd, txnkv.WithAPIVersion(version))
	if err != nil {
		panic(err)
	}
	raw, err := rawkv.NewClientWithOpts(ctx, pd, rawkv.WithAPIVersion(version))
	if err != nil {
		panic(err)
	}
	raw.SetAtomicForCAS(true)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := bytes.Fields([]byte(input.Text()))
		go func() {
			result, err := call(client, raw, string(words[1]), words[2], words[3:])
			if err != nil {
				fmt.Printf("result %s error %s\n", words[0], strings.Join(strings.Fields(err.Error()), " "))
			} else {
				fmt.Printf("result %s ok %s\n", words[0], bytes.Join(result, []byte(" ")))
			}
		}()
	}
}

func call(client *txnkv.Client, raw *rawkv.Client, name string, value []byte, keys [][]byte) ([][]byte, error) {
	if strings.HasPrefix(name, "RAW_") {
		return callRaw(raw, name, value, keys)
	}
	if !strings.Contains(name, "GET") && !strings.Contains(name, "SCAN") {
		return nil, commit(client, name, value, keys)
	}
	ts, err := client.GetTimestamp(ctx)
	if err != nil {
		return nil, err
	}
	snapshot := client.GetSnapshot(ts)
	switch name {
	case "SCAN_RANGE":
		found, _, err := drain(snapshot.Iter(keys[0], keys[1]))
		return found, err
	case "REVERSE_SCAN":
		found, _, err := drain(snapshot.IterReverse(append(keys, nil)[1], keys[0]))
		return found, err
	}
	return read(snapshot, name, keys)
}

func read(snapshot *txnkv.KVSnapshot, name string, keys [][]byte) ([][]byte, error) {
	values := slices.Repeat([][]byte{missing}, len(keys))
	switch name {
	case "GET":
		for i, key := range slices.Backward(keys) {
			if entry, err := snapshot.Get(ctx, key); err == nil {
				values[i] = entry.Value
			} else if !tikverr.IsErrNotFound(err) {
				return nil, err
			}
		}
	case "BATCH_GET":
		found, err := snapshot.BatchGet(ctx, keys)
		if err != nil {
			return nil, err
		}
		for i, key := range keys {
			if entry, ok := found[string(key)]; ok {
				values[i] = entry.Value
			}
		}
	case "SCAN":
		for i, key := range keys {
			_, found, err := drain(snapshot.Iter(key, kv.NextKey(key)))
			if err != nil {
				return nil, err
			}
			copy(values[i:], found)
		}
	}
	return values, nil
}

func drain(pairs tikv.Iterator, err error) (keys, values [][]byte, _ error) {
	for ; err == nil && pairs.Valid(); err = pairs.Next() {
		keys, values = append(keys, pairs.Key()), append(values, pairs.Value())
	}
	return keys, values, err
}

func commit(client *txnkv.Client, kind string, value []byte, keys [][]byte) error {
	var options []tikv.TxnOption
	if kind == "PIPELINED" {
		options = append(options, tikv.WithPipelinedMemDB())
	}
	txn, err := client.Begin(options...)
	if err != nil {
		return err
	}
	txn.SetEnable1PC(strings.HasSuffix(kind, "ONE_PHASE"))
	txn.SetEnableAsyncCommit(strings.HasSuffix(kind, "ASYNC"))
	if strings.HasPrefix(kind, "PESSIMISTIC") || kind == "SHARED_LOCK" {
		txn.SetPessimistic(true)
	}
	for i, key := range keys {
		if err := write(txn, key, value, kind == "SHARED_LOCK" && i == len(keys)-1); err != nil {
			return err
		}
	}
	return txn.Commit(ctx)
}

func write(txn *txnkv.KVTxn, key, value []byte, onlySharedLock bool) error {
	if txn.IsPessimistic() {
		lock := kv.NewLockCtx(txn.StartTS(), kv.LockAlwaysWait, time.Now())
		lock.InShareMode = onlySharedLock
		if err := txn.LockKeys(ctx, lock, key); err != nil || onlySharedLock {
			return err
		}
	}
	if err := txn.Set(key, value); err != nil || !txn.IsPipelined() {
		return err
	}
	if _, err := txn.GetMemBuffer().Flush(true); err != nil {
		return err
	}
	return txn.GetMemBuffer().FlushWait()
}

func callRaw(raw *rawkv.Client, name string, value []byte, keys [][]byte) (found [][]byte, err error) {
	switch name {
	case "RAW_SCAN":
		found, _, err = raw.Scan(ctx, keys[0], keys[1], limit)
	case "RAW_REVERSE_SCAN":
		found, _, err = raw.ReverseScan(ctx, keys[1], keys[0], limit)
	case "RAW_GET":
		_, err = raw.Get(ctx, keys[0])
	case "RAW_BATCH_GET":
		_, err = raw.BatchGet(ctx, keys)
	case "RAW_TTL":
		_, err = raw.GetKeyTTL(ctx, keys[0])
	case "RAW_CHECKSUM":
		_, err = raw.Checksum(ctx, keys[0], keys[1])
	case "RAW_PUT":
		err = raw.Put(ctx, keys[0], value)
	case "RAW_BATCH_PUT":
		err = raw.BatchPut(ctx, keys, slices.Repeat([][]byte{value}, len(keys)))
	case "RAW_SWAP":
		_, _, err = raw.CompareAndSwap(ctx, keys[0], nil, value)
	case "RAW_DELETE":
		err = raw.Delete(ctx, keys[0])
	case "RAW_BATCH_DELETE":
		err = raw.BatchDelete(ctx, keys)
	case "RAW_DELETE_RANGE":
		err = raw.DeleteRange(ctx, keys[0], keys[1])
	default:
		err = fmt.Errorf("no call %s", name)
	}
	return found, err
}
