// Follows the accounts of the bank example through kvproto's cdcpb, for ChangeFeedIT. It is built
// within the module clients/examples/go, which pins the versions.
//
// Usage: feed PD
//
// It panics on a wrong old value, a changed total or a commit below a resolved ts. It prints
// "resolved TS regions N balances MAP" whenever all Regions have advanced.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pingcap/kvproto/pkg/cdcpb"
	"github.com/tikv/client-go/v2/txnkv"
	"github.com/tikv/client-go/v2/util/codec"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

const total = 1000

type lock struct {
	key     string
	startTs uint64
}

type region struct {
	resolved    uint64
	initialized bool
	early       []*cdcpb.Event_Row
}

type follower struct {
	client     *txnkv.Client
	checkpoint uint64
	balances   map[string]string
	regions    map[uint64]*region
	prewrites  map[lock]*cdcpb.Event_Row
	commits    map[uint64][]*cdcpb.Event_Row
}

func main() {
	client, err := txnkv.NewClient(strings.Split(os.Args[1], ","))
	if err != nil {
		panic(err)
	}
	f := follower{client: client, balances: map[string]string{}}
	if f.checkpoint, err = client.GetTimestamp(context.Background()); err != nil {
		panic(err)
	}
	for {
		fmt.Println("subscribing again:", f.follow())
		time.Sleep(200 * time.Millisecond)
	}
}

// follow subscribes to all Regions, and returns at the first error of any.
func (f *follower) follow() error {
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	f.regions = map[uint64]*region{}
	f.prewrites = map[lock]*cdcpb.Event_Row{}
	f.commits = map[uint64][]*cdcpb.Event_Row{}
	messages := make(chan *cdcpb.ChangeDataEvent)
	for key := []byte("account/"); len(key) > 0 && string(key) < "account0"; {
		var err error
		if key, err = f.subscribe(ctx, cancel, key, messages); err != nil {
			return err
		}
	}
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case message := <-messages:
			for _, event := range message.Events {
				if event.GetError() != nil {
					return fmt.Errorf("%v", event.GetError())
				}
				for _, row := range event.GetEntries().GetEntries() {
					f.onRow(f.regions[event.RegionId], row)
				}
			}
			f.onResolved(message.ResolvedTs)
		}
	}
}

// subscribe opens a stream for the Region of a key, and returns the Region's end.
func (f *follower) subscribe(ctx context.Context, cancel context.CancelCauseFunc, key []byte,
	messages chan<- *cdcpb.ChangeDataEvent) ([]byte, error) {
	pd := f.client.GetPDClient()
	found, err := pd.GetRegion(ctx, key)
	if err != nil || found == nil || found.Leader == nil {
		return nil, fmt.Errorf("no leader: %v", err)
	}
	store, err := pd.GetStore(ctx, found.Leader.StoreId)
	if err != nil {
		return nil, err
	}
	connection, err := grpc.NewClient(
		store.Address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { connection.Close() })
	stream, err := cdcpb.NewChangeDataClient(connection).EventFeed(ctx)
	if err != nil {
		return nil, err
	}
	f.regions[found.Meta.Id] = &region{}
	go func() {
		for {
			message, err := stream.Recv()
			if err != nil {
				cancel(err)
				return
			}
			select {
			case messages <- message:
			case <-ctx.Done():
			}
		}
	}()
	return found.Meta.EndKey, stream.Send(&cdcpb.ChangeDataRequest{
		Header:       &cdcpb.Header{ClusterId: pd.GetClusterID(ctx), TicdcVersion: "8.5.0"},
		RegionId:     found.Meta.Id,
		RegionEpoch:  found.Meta.RegionEpoch,
		CheckpointTs: f.checkpoint,
		StartKey:     codec.EncodeBytes(nil, key),
		EndKey:       codec.EncodeBytes(nil, []byte("account0")),
	})
}

func (f *follower) onRow(r *region, row *cdcpb.Event_Row) {
	if row.CommitTs != 0 && row.CommitTs <= r.resolved {
		panic(fmt.Sprint(row, " follows the resolved ts ", r.resolved))
	}
	id := lock{string(row.Key), row.StartTs}
	switch {
	case row.Type == cdcpb.Event_INITIALIZED:
		r.initialized = true
		for _, outcome := range r.early {
			f.onRow(r, outcome)
		}
	case row.Type == cdcpb.Event_PREWRITE:
		f.prewrites[id] = row
	case row.Type == cdcpb.Event_COMMITTED:
		f.commits[row.CommitTs] = append(f.commits[row.CommitTs], row)
	case !r.initialized:
		r.early = append(r.early, row)
	case f.prewrites[id] == nil:
		panic(fmt.Sprint(row, " has no prewrite"))
	case row.Type == cdcpb.Event_COMMIT:
		f.commits[row.CommitTs] = append(f.commits[row.CommitTs], f.prewrites[id])
		fallthrough
	default:
		delete(f.prewrites, id)
	}
}

func (f *follower) onResolved(resolved *cdcpb.ResolvedTs) {
	for _, id := range resolved.GetRegions() {
		f.regions[id].resolved = resolved.Ts
	}
	lowest := ^uint64(0)
	for _, r := range f.regions {
		lowest = min(lowest, r.resolved)
	}
	if lowest <= f.checkpoint {
		return
	}
	for _, ts := range slices.Sorted(maps.Keys(f.commits)) {
		if ts <= lowest {
			f.apply(f.commits[ts])
			delete(f.commits, ts)
		}
	}
	f.checkpoint = lowest
	fmt.Println("resolved", lowest, "regions", len(f.regions), "balances", f.balances)
}

func (f *follower) apply(rows []*cdcpb.Event_Row) {
	for _, row := range rows {
		if string(row.OldValue) != f.balances[string(row.Key)] {
			panic(fmt.Sprint(row, " does not follow ", f.balances))
		}
		f.balances[string(row.Key)] = string(row.Value)
	}
	sum := 0
	for _, text := range f.balances {
		balance, err := strconv.Atoi(text)
		if err != nil {
			panic(err)
		}
		sum += balance
	}
	if sum != total {
		panic(fmt.Sprint("wrong total of ", f.balances))
	}
}
