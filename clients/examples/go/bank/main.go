// Command bank moves money between accounts from several goroutines. The total never changes,
// and each transfer happens once even if its commit was undetermined.
package main

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/tikv/client-go/v2/config"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/txnkv"
)

const (
	accounts       = 10
	initialBalance = 100
	workers        = 4
	retryTimeout   = 2 * time.Minute
)

func main() {
	pd := flag.String("pd", "127.0.0.1:2379", "address of PD")
	duration := flag.Duration("duration", 5*time.Second, "how long to run")
	pause := flag.Duration("pause", 0, "pause after each round of transfers")
	var security config.Security
	flag.StringVar(&security.ClusterSSLCA, "ca", "", "CA certificate (PEM); enables TLS")
	flag.StringVar(&security.ClusterSSLCert, "cert", "", "client certificate (PEM)")
	flag.StringVar(&security.ClusterSSLKey, "key", "", "private key (PEM) for -cert")
	flag.Parse()
	config.UpdateGlobal(func(c *config.Config) { c.Security = security })

	stop, cancelSignal := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancelSignal()
	stop, cancelTimeout := context.WithTimeout(stop, *duration)
	defer cancelTimeout()
	if err := run(stop, *pd, *pause); err != nil {
		log.Fatal(err)
	}
}

func run(stop context.Context, pd string, pause time.Duration) error {
	client, err := txnkv.NewClient([]string{pd})
	if err != nil {
		return err
	}
	defer client.Close()
	if err := transact(client, openAccounts); err != nil {
		return err
	}
	transfers := 0
	reported := time.Now()
	for stop.Err() == nil {
		var group sync.WaitGroup
		failures := make([]error, workers)
		for i := range failures {
			group.Go(func() { failures[i] = transact(client, randomTransfer()) })
		}
		group.Wait()
		if err := errors.Join(append(failures, transact(client, checkTotal))...); err != nil {
			return err
		}
		transfers += workers
		if time.Since(reported) >= time.Second {
			fmt.Printf("%d transfers so far\n", transfers)
			reported = time.Now()
		}
		time.Sleep(pause)
	}
	fmt.Printf("done: %d transfers, and the total is still %d\n", transfers, accounts*initialBalance)
	return nil
}

type body func(ctx context.Context, txn *txnkv.KVTxn) error

var errWrongTotal = errors.New("the total has changed")

// transact runs work in a transaction, and again with back-off after a conflict or an outage. It
// also retries an undetermined commit, so work must be safe to repeat.
func transact(client *txnkv.Client, work body) error {
	ctx, cancel := context.WithTimeout(context.Background(), retryTimeout)
	defer cancel()
	for delay := 5 * time.Millisecond; ; delay = min(2*delay, time.Second) {
		err := attempt(ctx, client, work)
		if err == nil || errors.Is(err, errWrongTotal) || ctx.Err() != nil {
			return err
		}
		time.Sleep(delay/2 + rand.N(delay/2))
	}
}

func attempt(ctx context.Context, client *txnkv.Client, work body) error {
	txn, err := client.Begin()
	if err != nil {
		return err
	}
	if err := work(ctx, txn); err != nil {
		return errors.Join(err, txn.Rollback())
	}
	return txn.Commit(ctx)
}

func openAccounts(_ context.Context, txn *txnkv.KVTxn) error {
	for account := range accounts {
		if err := txn.Set(accountKey(account), []byte(strconv.Itoa(initialBalance))); err != nil {
			return err
		}
	}
	return nil
}

// randomTransfer returns a transfer that records its id, so that repeating it changes nothing.
func randomTransfer() body {
	id := []byte("transfer/" + cryptorand.Text())
	from, to, amount := rand.N(accounts), rand.N(accounts), rand.N(initialBalance)
	return func(ctx context.Context, txn *txnkv.KVTxn) error {
		if _, err := txn.Get(ctx, id); !tikverr.IsErrNotFound(err) {
			return err // nil if an earlier attempt has committed
		}
		available, err := balance(ctx, txn, from)
		if err != nil {
			return err
		}
		moved := min(amount, available)
		if err := add(ctx, txn, from, -moved); err != nil {
			return err
		}
		if err := add(ctx, txn, to, moved); err != nil {
			return err
		}
		return txn.Set(id, fmt.Appendf(nil, "%d from %d to %d", moved, from, to))
	}
}

func checkTotal(ctx context.Context, txn *txnkv.KVTxn) error {
	total := 0
	for account := range accounts {
		amount, err := balance(ctx, txn, account)
		if err != nil {
			return err
		}
		total += amount
	}
	if total != accounts*initialBalance {
		return fmt.Errorf("%w: it is %d", errWrongTotal, total)
	}
	return nil
}

func add(ctx context.Context, txn *txnkv.KVTxn, account, amount int) error {
	current, err := balance(ctx, txn, account)
	if err != nil {
		return err
	}
	return txn.Set(accountKey(account), []byte(strconv.Itoa(current+amount)))
}

func balance(ctx context.Context, txn *txnkv.KVTxn, account int) (int, error) {
	entry, err := txn.Get(ctx, accountKey(account))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(string(entry.Value))
}

func accountKey(account int) []byte {
	return fmt.Appendf(nil, "account/%d", account)
}
