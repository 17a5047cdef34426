package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.revisions.Reply;
import dev.cairn.pd.revisions.Revisions;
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

/// A client of etcd that takes PD for one, as real ones do: connected to one member at a time, and
/// to the next when that one does not serve. What may have happened is never asked again.
///
/// For one fiber.
final class EtcdSession {
  /// The keys that all clients share begin with it.
  static final String PREFIX = "etcd/";

  /// Behind every key that begins with [#PREFIX].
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

  /// What came of a request.
  sealed interface Heard<T> {
    /// It was answered.
    record Answered<T>(T message) implements Heard<T> {}

    /// It surely has not happened.
    record Refused<T>(Refusal why) implements Heard<T> {}

    /// It may have happened, or may yet.
    record Unknown<T>() implements Heard<T> {}
  }

  /// The member it is connected to.
  PdNode connected() {
    return client.cluster().pd().members().get(member);
  }

  /// Connects to another one from now on, if there is one.
  void goElsewhere() {
    member = (member + 1) % client.cluster().pd().members().size();
  }

  /// Waits before it tries again.
  void backOff() {
    fiber().pause(client.chance().skewed(BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS));
  }

  private Fiber fiber() {
    return client.cluster().world().fiber();
  }

  /// Asks until somebody serves.
  <T> Heard<T> ask(BiConsumer<Revisions, Reply<T>> question) {
    long deadline = client.cluster().world().now() + OPERATION_NANOS;
    Heard<T> heard = attempt(question);
    while (heard instanceof Heard.Refused<T>(var why)
        && why == Refusal.NO_LEADER
        && client.cluster().world().now() < deadline) {
      backOff();
      heard = attempt(question);
    }
    return heard;
  }

  private <T> Heard<T> attempt(BiConsumer<Revisions, Reply<T>> question) {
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
                back.accept(new Heard.Refused<>(Refusal.NO_LEADER));
              } else {
                question.accept(room.revisions(), new Way<>(back));
              }
            });
    if (connects) {
      asking.await(() -> heard.get() != null, ATTEMPT_NANOS);
    } else {
      heard.set(new Heard.Refused<>(Refusal.NO_LEADER));
    }
    return settled(heard.get());
  }

  /// Null is silence.
  private <T> Heard<T> settled(@Nullable Heard<T> heard) {
    if (heard instanceof Heard.Answered<T>) {
      return heard;
    }
    if (heard instanceof Heard.Refused<T>(var why) && why != Refusal.LEADER_LOST) {
      if (why == Refusal.NO_LEADER) {
        goElsewhere();
      }
      return heard;
    }
    goElsewhere();
    return new Heard.Unknown<>();
  }

  /// The way back.
  private record Way<T>(Consumer<Heard<T>> back) implements Reply<T> {
    @Override
    public void answer(T message) {
      back.accept(new Heard.Answered<>(message));
    }

    @Override
    public void refuse(Refusal why) {
      back.accept(new Heard.Refused<>(why));
    }
  }

  /// The changes that made these pairs what they are.
  static List<Change> changes(List<KeyValue> pairs) {
    return pairs.stream().map(EtcdSession::change).toList();
  }

  /// The change that made this pair what it is.
  static Change change(KeyValue pair) {
    return new Change(
        pair.getModRevision(),
        pair.getKey().toStringUtf8(),
        Optional.of(pair.getValue().toStringUtf8()));
  }
}
