// Command overload is the load of the benchmark "overload" for client-go.
// It runs one closed loop for each argument CALLERS:SECONDS, by the method of Callers.java.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	pingcaplog "github.com/pingcap/log"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/kv"
	"github.com/tikv/client-go/v2/txnkv"
	"go.uber.org/zap/zapcore"
)

const (
	accounts          = 50_000
	skippedSeconds    = 2
	pauseAfterFailure = 100 * time.Millisecond
)

// A body reads and writes in a transaction, which its caller commits.
type body func(ctx context.Context, client *txnkv.Client, txn *txnkv.KVTxn) error

var (
	bodies = map[string]body{"transfer": transfer, "locked": increment(false), "locked-fair": increment(true)}
	digits = regexp.MustCompile(`\d+`)
)

func main() {
	pd := flag.String("pd", "", "addresses of PD")
	kind := flag.String("kind", "transfer", "transfer, locked or locked-fair")
	count := flag.Int("clients", 1, "number of separate clients")
	deadline := flag.Duration("deadline", time.Second, "deadline of a transaction with its retries")
	verbose := flag.Bool("log", false, "show the log of client-go")
	storeLimit := flag.Int64("store-limit", 0, "client-go's limit of requests in flight to a store; 0 for none")
	flag.Parse()
	kv.StoreLimit.Store(*storeLimit)
	work := bodies[*kind]
	if *pd == "" || work == nil || *count < 1 || flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: overload -pd ADDRESSES [FLAGS] CALLERS:SECONDS...")
		flag.PrintDefaults()
		os.Exit(2)
	}
	if !*verbose {
		pingcaplog.SetLevel(zapcore.FatalLevel)
	}
	clients := make([]*txnkv.Client, *count)
	for i := range clients {
		client, err := txnkv.NewClient(strings.Split(*pd, ","))
		if err != nil {
			log.Fatal(err)
		}
		clients[i] = client
	}
	for _, phase := range flag.Args() {
		var callers, seconds int
		if _, err := fmt.Sscanf(phase, "%d:%d", &callers, &seconds); err != nil || callers < 1 || seconds < 1 {
			log.Fatalf("%q is not CALLERS:SECONDS with positive numbers", phase)
		}
		closedLoop(callers, seconds, func(caller int) error {
			return transact(clients[caller%len(clients)], *deadline, work)
		})
	}
}

func closedLoop(callers, seconds int, call func(caller int) error) {
	var mutex sync.Mutex
	var group sync.WaitGroup
	good := make([]int, seconds)
	failures := map[string]int{}
	start := time.Now()
	second := func() int { return int(time.Since(start) / time.Second) }
	for caller := range callers {
		group.Go(func() {
			for second() < seconds {
				if err := call(caller); err != nil {
					name := digits.ReplaceAllString(fmt.Sprintf("%.40q", err.Error()), "N")
					mutex.Lock()
					failures[name]++
					mutex.Unlock()
					time.Sleep(pauseAfterFailure)
				} else if ended := second(); ended < seconds {
					mutex.Lock()
					good[ended]++
					mutex.Unlock()
				}
			}
		})
	}
	group.Wait()
	counted, sum := good[min(skippedSeconds, seconds-1):], 0
	for _, calls := range counted {
		sum += calls
	}
	fmt.Printf("phase: %d callers: %.1f/s; each second %v; errors %v\n",
		callers, float64(sum)/float64(len(counted)), good, failures)
}

// transact repeats a transaction after a write conflict. A commit after the deadline is a failure.
func transact(client *txnkv.Client, deadline time.Duration, work body) error {
	start := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	for {
		txn, err := client.Begin()
		if err != nil {
			return err
		}
		if err = work(ctx, client, txn); err != nil {
			return errors.Join(err, txn.Rollback())
		}
		err = txn.Commit(ctx)
		if err == nil && time.Since(start) > deadline {
			return errors.New("late")
		}
		if !tikverr.IsErrWriteConflict(err) || ctx.Err() != nil {
			return err
		}
	}
}

func transfer(ctx context.Context, _ *txnkv.Client, txn *txnkv.KVTxn) error {
	for i, amount := range []int{-1, 1} {
		key := fmt.Appendf(nil, "%c%d", 'a'+i, rand.N(accounts))
		entry, err := txn.Get(ctx, key)
		if err != nil && !tikverr.IsErrNotFound(err) {
			return err
		}
		if err := setSum(txn, key, entry.Value, amount); err != nil {
			return err
		}
	}
	return nil
}

// increment adds 1 to one counter in a pessimistic transaction.
func increment(fair bool) body {
	key := []byte("locked-counter")
	return func(ctx context.Context, client *txnkv.Client, txn *txnkv.KVTxn) error {
		txn.SetPessimistic(true)
		if fair {
			txn.StartAggressiveLocking()
			defer txn.DoneAggressiveLocking(ctx)
		}
		value, err := lock(ctx, client, txn, key)
		if err != nil {
			return err
		}
		return setSum(txn, key, value, 1)
	}
}

// lock returns the key's value. After a write conflict it asks again with a new timestamp, as TiDB does.
func lock(ctx context.Context, client *txnkv.Client, txn *txnkv.KVTxn, key []byte) ([]byte, error) {
	deadline, _ := ctx.Deadline()
	for {
		forUpdate, err := client.GetTimestamp(ctx)
		if err != nil {
			return nil, err
		}
		request := kv.NewLockCtx(forUpdate, max(1, time.Until(deadline).Milliseconds()), time.Now())
		request.InitReturnValues(1)
		if err := txn.LockKeys(ctx, request, key); !tikverr.IsErrWriteConflict(err) || ctx.Err() != nil {
			return request.Values[string(key)].Value, err
		}
	}
}

func setSum(txn *txnkv.KVTxn, key, value []byte, amount int) error {
	if len(value) > 0 {
		current, err := strconv.Atoi(string(value))
		if err != nil {
			return err
		}
		amount += current
	}
	return txn.Set(key, []byte(strconv.Itoa(amount)))
}
