package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.raft.log.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Access to the metadata that can be withdrawn within a leader's term. To its users that looks
/// like the end of the term. Thread-safe.
public final class FencedMetaStore implements MetaStore {
  private final MetaStore meta;
  private final BooleanSupplier hasLease;
  private volatile boolean fenced;

  /// `hasLease` tells whether this member is certainly still the leader.
  public FencedMetaStore(MetaStore meta, BooleanSupplier hasLease) {
    this.meta = meta;
    this.hasLease = hasLease;
  }

  /// Fails all later changes with PD_NOT_LEADING. The earlier ones have been submitted.
  public synchronized void fence() {
    fenced = true;
  }

  /// Whether this member is certainly still the leader, and this access is not withdrawn.
  public boolean hasLease() {
    return !fenced && hasLease.getAsBoolean();
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return meta.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return meta.range(range, limit);
  }

  @Override
  public void apply(MetaBatch batch) {
    MetaStore.await(submit(batch));
  }

  @Override
  public synchronized CompletionStage<Void> submit(MetaBatch batch) {
    return fenced && !batch.isEmpty()
        ? CompletableFuture.failedStage(
            new CairnException(
                ErrorCode.PD_NOT_LEADING, "not leader: this member has stopped serving"))
        : meta.submit(batch);
  }
}
