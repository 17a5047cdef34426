package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.revisions.EtcdCallback;
import dev.cairn.pd.revisions.EtcdError;
import dev.cairn.pd.revisions.EtcdStore;
import dev.cairn.sim.check.RevisionCheck.Change;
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
final class EtcdSession {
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

  EtcdSession(Workload.Client client) {
    this.client = client;
    this.member = client.chance().nextInt(client.cluster().pd().members().size());
  }

  /// The result of a request.
  sealed interface Heard<T> {
    record Answered<T>(T message) implements Heard<T> {}

    /// The request certainly had no effect.
    record Refused<T>(EtcdError why) implements Heard<T> {}

    /// The request may have taken effect, or still may.
    record Unknown<T>() implements Heard<T> {}
  }

  PdNode connected() {
    return client.cluster().pd().members().get(member);
  }

  void goElsewhere() {
    member = (member + 1) % client.cluster().pd().members().size();
  }

  void backOff() {
    fiber().pause(client.chance().skewed(BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS));
  }

  private Fiber fiber() {
    return client.cluster().world().fiber();
  }

  /// Sends a request, retrying until the deadline while there is no leader.
  <T> Heard<T> ask(BiConsumer<EtcdStore, EtcdCallback<T>> question) {
    long deadline = client.cluster().world().now() + OPERATION_NANOS;
    Heard<T> heard = attempt(question);
    while (heard instanceof Heard.Refused<T>(var why)
        && why == EtcdError.NO_LEADER
        && client.cluster().world().now() < deadline) {
      backOff();
      heard = attempt(question);
    }
    return heard;
  }

  private <T> Heard<T> attempt(BiConsumer<EtcdStore, EtcdCallback<T>> question) {
    var asking = fiber();
    var asked = connected();
    var heard = new AtomicReference<@Nullable Heard<T>>();
    Consumer<Heard<T>> back =
        answer ->
            asked.answer(
                client.machine(),
                () -> {
                  heard.compareAndSet(null, answer);
                  asking.wake();
                });
    boolean connects =
        asked.reach(
            client.machine(),
            room -> {
              if (room == null) {
                back.accept(new Heard.Refused<>(EtcdError.NO_LEADER));
              } else {
                question.accept(room.revisions(), new Way<>(back));
              }
            });
    if (connects) {
      asking.await(() -> heard.get() != null, ATTEMPT_NANOS);
    } else {
      heard.set(new Heard.Refused<>(EtcdError.NO_LEADER));
    }
    return settled(heard.get());
  }

  /// Classifies the result and changes member if needed. Null means a timeout.
  private <T> Heard<T> settled(@Nullable Heard<T> heard) {
    if (heard instanceof Heard.Answered<T>) {
      return heard;
    }
    if (heard instanceof Heard.Refused<T>(var why) && why != EtcdError.LEADER_LOST) {
      if (why == EtcdError.NO_LEADER) {
        goElsewhere();
      }
      return heard;
    }
    goElsewhere();
    return new Heard.Unknown<>();
  }

  private record Way<T>(Consumer<Heard<T>> back) implements EtcdCallback<T> {
    @Override
    public void onResponse(T message) {
      back.accept(new Heard.Answered<>(message));
    }

    @Override
    public void sendError(EtcdError why) {
      back.accept(new Heard.Refused<>(why));
    }
  }

  static List<Change> changes(List<KeyValue> pairs) {
    return pairs.stream().map(EtcdSession::change).toList();
  }

  /// The change that last wrote this key.
  static Change change(KeyValue pair) {
    return new Change(
        pair.getModRevision(),
        pair.getKey().toStringUtf8(),
        Optional.of(pair.getValue().toStringUtf8()));
  }
}
