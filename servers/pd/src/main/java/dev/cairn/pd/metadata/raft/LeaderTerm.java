package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.MetaView;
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
public final class LeaderTerm implements MembershipAdmin {
  private final long term;
  private final MetaView view;
  private final LeaderHandle handle;
  private final ConcurrentHashMap<Long, CompletableFuture<Void>> pending =
      new ConcurrentHashMap<>();
  private final AtomicLong nextProposalId = new AtomicLong();
  private volatile boolean aborted;

  /// A change to propose in a given term.
  ///
  /// @param data encoded by [MetaBatchCodec] or [MemberChangeEntry]
  /// @param confChange the conf change, or null
  /// @param done completes once the change is applied locally, or fails with PD_NOT_LEADING
  @SuppressWarnings("ArrayRecordComponent") // passed on once, never compared
  record Proposal(
      long term,
      byte[] data,
      @Nullable MembershipChange confChange,
      CompletableFuture<Void> done) {}

  /// The replica's operations that a leader term needs.
  interface LeaderHandle {
    long groupId();

    /// Whether the leader lease is valid.
    boolean hasLease();

    void propose(Proposal proposal);

    Map<Long, MemberHealth> memberHealth();

    void transferLeader(long member);
  }

  LeaderTerm(long term, MetaView view, LeaderHandle handle) {
    this.term = term;
    this.view = view;
    this.handle = handle;
  }

  /// The Raft term.
  public long term() {
    return term;
  }

  @Override
  public long groupId() {
    return handle.groupId();
  }

  @Override
  public boolean hasLease() {
    return handle.hasLease();
  }

  @Override
  public MemberHealth health(long member) {
    return handle.memberHealth().getOrDefault(member, MemberHealth.UNKNOWN);
  }

  @Override
  public void transferLeader(long member) {
    handle.transferLeader(member);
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
    byte[] data = MemberChangeEntry.encode(kind, member, MetaBatchCodec.encode(batch));
    MetaStore.await(propose(data, MembershipChange.simple(kind, member)));
  }

  @Override
  public CompletionStage<Void> submit(MetaBatch batch) {
    return batch.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : propose(MetaBatchCodec.encode(batch), null);
  }

  private CompletionStage<Void> propose(byte[] data, @Nullable MembershipChange confChange) {
    var done = new CompletableFuture<Void>();
    long proposalId = nextProposalId.getAndIncrement();
    pending.put(proposalId, done);
    var _ = done.whenComplete((_, _) -> pending.remove(proposalId));
    handle.propose(new Proposal(term, data, confChange, done));
    if (aborted) {
      abort();
    }
    return done;
  }

  /// Fails all pending and future proposals, which a stopped replica would never complete.
  void abort() {
    aborted = true;
    var reason = "not leader: this PD member is shutting down";
    pending
        .values()
        .forEach(done ->
            done.completeExceptionally(new CairnException(ErrorCode.PD_NOT_LEADING, reason)));
  }
}
