package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.revisions.Reply;
import dev.cairn.pd.revisions.Revisions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives RPCs access to the etcd store, checking on every call that this member is the leader.
/// Thread-safe.
final class Lead {
  private final Supplier<@Nullable Revisions> leading;

  /// `leading` returns null unless this member is the leader.
  Lead(Supplier<@Nullable Revisions> leading) {
    this.leading = leading;
  }

  @Nullable Revisions revisions() {
    return leading.get();
  }

  /// Runs a unary RPC against the store.
  <T> void ask(StreamObserver<T> out, BiConsumer<Revisions, Reply<T>> question) {
    var revisions = leading.get();
    if (revisions == null) {
      out.onError(status(Refusal.NO_LEADER));
    } else {
      question.accept(revisions, new Once<>(out));
    }
  }

  static StatusRuntimeException status(Refusal why) {
    var status =
        switch (why) {
          case NO_KEY,
              KEY_NOT_FOUND,
              VALUE_GIVEN,
              LEASE_GIVEN,
              TOO_MANY_OPERATIONS,
              DUPLICATE_KEY,
              REQUEST_TOO_LARGE ->
              Status.INVALID_ARGUMENT;
          case COMPACTED, FUTURE_REVISION, TTL_TOO_LARGE -> Status.OUT_OF_RANGE;
          case LEASE_NOT_FOUND -> Status.NOT_FOUND;
          case LEASE_EXISTS -> Status.FAILED_PRECONDITION;
          case NO_SPACE, TOO_MANY_REQUESTS -> Status.RESOURCE_EXHAUSTED;
          case NO_LEADER, LEADER_LOST -> Status.UNAVAILABLE;
        };
    return status.withDescription(why.text()).asRuntimeException();
  }

  private record Once<T>(StreamObserver<T> out) implements Reply<T> {
    @Override
    public void answer(T message) {
      out.onNext(message);
      out.onCompleted();
    }

    @Override
    public void refuse(Refusal why) {
      out.onError(status(why));
    }
  }
}
