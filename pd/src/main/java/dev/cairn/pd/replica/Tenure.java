package dev.cairn.pd.replica;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.meta.MetaView;
import dev.cairn.raft.membership.MembershipChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The leader's access to the metadata during one term. Reads see the locally applied state. Once
/// the term ends, every pending or new change fails with PD_NOT_LEADING. A pending change may still
/// be applied, so all state built from this object must be discarded.
///
/// Thread-safe.
public final class Tenure implements Council {
  private final long term;
  private final MetaView view;
  private final Seat seat;
  private final ConcurrentHashMap<Long, CompletableFuture<Void>> underWay =
      new ConcurrentHashMap<>();
  private final AtomicLong count = new AtomicLong();
  private volatile boolean broken;

  /// A change to propose in a given term.
  ///
  /// @param data encoded by [Changes] or [MemberChange]
  /// @param members the conf change, or null
  /// @param done completes once the change is applied locally, or fails with PD_NOT_LEADING
  @SuppressWarnings("ArrayRecordComponent") // passed on once, never compared
  record Proposal(
      long term, byte[] data, @Nullable MembershipChange members, CompletableFuture<Void> done) {}

  /// The replica's operations that a leader term needs.
  interface Seat {
    long group();

    /// Whether the leader lease is valid.
    boolean holds();

    void propose(Proposal proposal);

    Map<Long, MemberHealth> others();

    void handOver(long member);
  }

  Tenure(long term, MetaView view, Seat seat) {
    this.term = term;
    this.view = view;
    this.seat = seat;
  }

  /// The Raft term.
  public long term() {
    return term;
  }

  @Override
  public long group() {
    return seat.group();
  }

  @Override
  public boolean holds() {
    return seat.holds();
  }

  @Override
  public MemberHealth health(long member) {
    return seat.others().getOrDefault(member, MemberHealth.SILENT);
  }

  @Override
  public void handOver(long member) {
    seat.handOver(member);
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return view.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return view.range(range, limit);
  }

  @Override
  public void apply(MetaBatch batch) {
    MetaStore.await(submit(batch));
  }

  @Override
  public void apply(MembershipChange.Kind kind, long member, MetaBatch batch) {
    byte[] data = MemberChange.encode(kind, member, Changes.encode(batch));
    MetaStore.await(propose(data, MembershipChange.simple(kind, member)));
  }

  @Override
  public CompletionStage<Void> submit(MetaBatch batch) {
    return batch.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : propose(Changes.encode(batch), null);
  }

  private CompletionStage<Void> propose(byte[] data, @Nullable MembershipChange members) {
    var done = new CompletableFuture<Void>();
    long number = count.getAndIncrement();
    underWay.put(number, done);
    var _ = done.whenComplete((_, _) -> underWay.remove(number));
    seat.propose(new Proposal(term, data, members, done));
    if (broken) {
      breakOff();
    }
    return done;
  }

  /// Fails all pending and future proposals, which a stopped replica would never complete.
  void breakOff() {
    broken = true;
    var reason = "not leader: this PD member is shutting down";
    underWay
        .values()
        .forEach(done ->
            done.completeExceptionally(new CairnException(ErrorCode.PD_NOT_LEADING, reason)));
  }
}
