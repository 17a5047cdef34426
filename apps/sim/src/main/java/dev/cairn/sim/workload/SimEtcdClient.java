package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.pd.service.etcd.EtcdStore;
import dev.cairn.sim.check.EtcdRevisionChecker.Change;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.runtime.Fiber;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import kvproto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/// An etcd client of PD. Like a real one, it uses one member at a time and moves to the next if
/// that one does not serve. It never retries a request with an unknown outcome.
///
/// Used by one fiber.
final class SimEtcdClient {
  /// The prefix of the keys that all clients share.
  static final String PREFIX = "etcd/";

  /// The exclusive end of the keys with [#PREFIX].
  static final ByteString PREFIX_END = ByteString.copyFromUtf8("etcd0");

  private static final long ATTEMPT_NANOS = 2_000_000_000L;
  private static final long OPERATION_NANOS = 20_000_000_000L;
  private static final long BACKOFF_MIN_NANOS = 20_000_000;
  private static final long BACKOFF_MAX_NANOS = 500_000_000;

  private final Workload.Client client;
  private int member;

  SimEtcdClient(Workload.Client client) {
    this.client = client;
    this.member = client.random().nextInt(client.cluster().pd().members().size());
  }

  /// The result of a request.
  sealed interface CallResult<T> {
    record Success<T>(T message) implements CallResult<T> {}

    /// The request certainly had no effect.
    record Rejected<T>(EtcdError reason) implements CallResult<T> {}

    /// The request may have taken effect, or still may.
    record Unknown<T>() implements CallResult<T> {}
  }

  PdNode currentMember() {
    return client.cluster().pd().members().get(member);
  }

  void nextMember() {
    member = (member + 1) % client.cluster().pd().members().size();
  }

  void backOff() {
    fiber().sleep(client.random().logUniform(BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS));
  }

  private Fiber fiber() {
    return client.cluster().world().fiber();
  }

  /// Sends a request, retrying until the deadline while there is no leader.
  <T> CallResult<T> call(BiConsumer<EtcdStore, EtcdCallback<T>> request) {
    long deadline = client.cluster().world().now() + OPERATION_NANOS;
    CallResult<T> result = attempt(request);
    while (result instanceof CallResult.Rejected<T>(var reason)
        && reason == EtcdError.NO_LEADER
        && client.cluster().world().now() < deadline) {
      backOff();
      result = attempt(request);
    }
    return result;
  }

  private <T> CallResult<T> attempt(BiConsumer<EtcdStore, EtcdCallback<T>> request) {
    var caller = fiber();
    var target = currentMember();
    var result = new AtomicReference<@Nullable CallResult<T>>();
    Consumer<CallResult<T>> respond =
        response ->
            target.respond(
                client.machine(),
                () -> {
                  result.compareAndSet(null, response);
                  caller.wake();
                });
    boolean reachable =
        target.callEtcd(
            client.machine(),
            etcd -> {
              if (etcd == null) {
                respond.accept(new CallResult.Rejected<>(EtcdError.NO_LEADER));
              } else {
                request.accept(etcd.service(), new ReplyAdapter<>(respond));
              }
            });
    if (reachable) {
      caller.await(() -> result.get() != null, ATTEMPT_NANOS);
    } else {
      result.set(new CallResult.Rejected<>(EtcdError.NO_LEADER));
    }
    return classify(result.get());
  }

  /// Classifies the result and changes member if needed. Null means a timeout.
  private <T> CallResult<T> classify(@Nullable CallResult<T> result) {
    if (result instanceof CallResult.Success<T>) {
      return result;
    }
    if (result instanceof CallResult.Rejected<T>(var reason) && reason != EtcdError.LEADER_LOST) {
      if (reason == EtcdError.NO_LEADER) {
        nextMember();
      }
      return result;
    }
    nextMember();
    return new CallResult.Unknown<>();
  }

  private record ReplyAdapter<T>(Consumer<CallResult<T>> respond) implements EtcdCallback<T> {
    @Override
    public void onResponse(T message) {
      respond.accept(new CallResult.Success<>(message));
    }

    @Override
    public void sendError(EtcdError reason) {
      respond.accept(new CallResult.Rejected<>(reason));
    }
  }

  static List<Change> changes(List<KeyValue> pairs) {
    return pairs.stream().map(SimEtcdClient::change).toList();
  }

  /// The change that last wrote this key.
  static Change change(KeyValue pair) {
    return new Change(
        pair.getModRevision(),
        pair.getKey().toStringUtf8(),
        Optional.of(pair.getValue().toStringUtf8()));
  }
}
