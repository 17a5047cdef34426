package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.pd.service.etcd.EtcdStore;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives RPCs access to the etcd store, checking on every call that this member is the leader.
/// Thread-safe.
public final class LeaderGuard {
  private final Supplier<@Nullable EtcdStore> currentStore;

  /// `currentStore` returns null unless this member is the leader.
  public LeaderGuard(Supplier<@Nullable EtcdStore> currentStore) {
    this.currentStore = currentStore;
  }

  public @Nullable EtcdStore store() {
    return currentStore.get();
  }

  /// Runs a unary RPC against the store.
  public <T> void callUnary(StreamObserver<T> out, BiConsumer<EtcdStore, EtcdCallback<T>> call) {
    var store = currentStore.get();
    if (store == null) {
      out.onError(status(EtcdError.NO_LEADER));
    } else {
      call.accept(store, new UnaryCallback<>(out));
    }
  }

  public static StatusRuntimeException status(EtcdError error) {
    var status =
        switch (error) {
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
          case LEASE_EXISTS, BR_LOG_TASK -> Status.FAILED_PRECONDITION;
          case NO_SPACE, RESPONSE_TOO_LARGE, TOO_MANY_REQUESTS -> Status.RESOURCE_EXHAUSTED;
          case NO_LEADER, LEADER_LOST -> Status.UNAVAILABLE;
        };
    return status.withDescription(error.text()).asRuntimeException();
  }

  private record UnaryCallback<T>(StreamObserver<T> out) implements EtcdCallback<T> {
    @Override
    public void onResponse(T message) {
      out.onNext(message);
      out.onCompleted();
    }

    @Override
    public void sendError(EtcdError error) {
      out.onError(status(error));
    }
  }
}
