package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.client.routing.CallDeadline;
import java.util.Collection;
import java.util.function.LongFunction;
import kvproto.kvrpcpb.Mutation;
import org.jspecify.annotations.Nullable;

/// Gets the start ts of a small transaction that has read nothing, and prewrites its keys on the
/// thread that receives the timestamp. Single use.
final class InlinePrewrite {
  private static final int KEYS_MAX = 64;
  private static final long BYTES_MAX = 64 << 10;

  private final LongFunction<Committer> committerFactory;
  private @Nullable Committer committer;
  private boolean isAbandoned;

  /// @param committerFactory creates the committer for a start ts; must not block
  InlinePrewrite(LongFunction<Committer> committerFactory) {
    this.committerFactory = committerFactory;
  }

  /// Whether they are small enough for the thread that delivers timestamps to all callers.
  static boolean accepts(Collection<Mutation> mutations) {
    return !mutations.isEmpty()
        && mutations.size() <= KEYS_MAX
        && mutations.stream().mapToLong(Mutation::getSerializedSize).sum() <= BYTES_MAX;
  }

  /// Returns the committer, which has the results. Throws only if nothing is or will be sent.
  Committer send(RegionRequestSender sender, Collection<ByteString> keys, CallDeadline deadline) {
    try {
      var results =
          new TimestampedRequests(sender)
              .send(
                  keys,
                  Rpc.PREWRITE,
                  startTs -> start(startTs).prewriter()::inlineRequest,
                  responses -> started().plannedProtocol().onInlineResponses(responses),
                  deadline);
      started().prewriter().onInlineResults(results);
    } catch (CairnException failed) {
      if (tryAbandon()) {
        throw failed;
      }
      started().prewriter().onInlineFailure(failed);
    }
    return started();
  }

  private synchronized Committer start(long startTs) {
    if (isAbandoned || committer != null) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "transaction aborted before it got a start_ts");
    }
    committer = committerFactory.apply(startTs);
    return committer;
  }

  /// Keeps a late timestamp from starting the transaction. Returns false if it has started.
  private synchronized boolean tryAbandon() {
    isAbandoned = committer == null;
    return isAbandoned;
  }

  private synchronized Committer started() {
    return Invariant.present(committer, "the started committer");
  }
}
