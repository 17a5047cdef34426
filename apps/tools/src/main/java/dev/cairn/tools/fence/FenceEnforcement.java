package dev.cairn.tools.fence;

import static java.util.stream.Collectors.toUnmodifiableSet;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.rpc.channel.StatusText;
import dev.cairn.tools.fence.WriteFenceException.Kind;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.StoreFencesGrpc;
import kvproto.cairnpb.SyncFencesRequest;
import kvproto.cairnpb.SyncFencesResponse;
import kvproto.metapb.Store;

/// Asks the stores themselves whether they enforce one revision of the fences. Single use.
///
/// A store that registers after the stores were listed asks PD before it takes writes.
final class FenceEnforcement {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);

  private final ClusterConnection connection;
  private final FenceSet fences;

  /// The stores that have not confirmed, with the last reason.
  private final Map<Store, String> pending = new LinkedHashMap<>();

  FenceEnforcement(ClusterConnection connection, FenceSet fences) {
    this.connection = connection;
    this.fences = fences;
  }

  /// The names of the stores that do not answer within `timeout`, among those that match.
  static Set<String> findUnreachable(
      ClusterConnection connection, Duration timeout, Predicate<String> names) {
    // A store that takes writes confirms revision 0 by itself, even if it has lost PD.
    var probe = new FenceEnforcement(connection, FenceSet.getDefaultInstance());
    probe.poll(timeout, names);
    return probe.pending.keySet().stream().map(FenceEnforcement::name).collect(toUnmodifiableSet());
  }

  /// Does not wait for those of the stores in `unreachable` that still do not answer.
  void await(Duration timeout, Set<String> unreachable) {
    var excused =
        unreachable.isEmpty()
            ? unreachable
            : findUnreachable(connection, Duration.ZERO, unreachable::contains);
    poll(timeout, name -> !excused.contains(name));
    if (!pending.isEmpty()) {
      throw notEnforced();
    }
  }

  /// Asks the stores that match at least once, and until all have confirmed or the time is up.
  private void poll(Duration timeout, Predicate<String> names) {
    var deadline = connection.router().deadlineIn(timeout);
    long cluster = connection.awaitPd(connection.pd().clusterId(), connection.timeout());
    connection
        .awaitPd(connection.pd().stores(/* withTombstones= */ false), connection.timeout())
        .stream()
        .filter(store -> names.test(name(store)))
        .forEach(store -> pending.put(store, ""));
    for (var pause = PAUSE_FIRST; ; pause = Comparators.min(pause.multipliedBy(2), PAUSE_MAX)) {
      // Every question is sent before the first answer is awaited.
      Maps.toMap(pending.keySet(), store -> ask(cluster, store)).forEach(this::record);
      if (pending.isEmpty() || deadline.remaining().compareTo(pause) <= 0) {
        return;
      }
      Futures.await(connection.timers().after(pause));
    }
  }

  private static String name(Store store) {
    return "store " + store.getId() + " at " + store.getAddress();
  }

  private Future<SyncFencesResponse> ask(long cluster, Store store) {
    var request =
        SyncFencesRequest.newBuilder()
            .setClusterId(cluster)
            .setStoreId(store.getId())
            .setRevision(fences.getRevision())
            .build();
    return connection.call(
        store.getAddress(), StoreFencesGrpc.getSyncFencesMethod(), request, CALL_TIMEOUT);
  }

  private void record(Store store, Future<SyncFencesResponse> answer) {
    try {
      if (answer.get().getEnforcedRevision() >= fences.getRevision()) {
        pending.remove(store);
      } else {
        pending.put(store, "it has not finished its earlier writes");
      }
    } catch (InterruptedException e) {
      throw Futures.interrupted(e);
    } catch (ExecutionException e) {
      var status = Status.fromThrowable(e);
      if (status.getCode() == Status.Code.PERMISSION_DENIED) {
        throw new WriteFenceException(Kind.DENIED, name(store) + ": " + StatusText.of(status), e);
      }
      pending.put(store, StatusText.of(status));
    }
  }

  private WriteFenceException notEnforced() {
    var reasons = new ArrayList<String>();
    pending.forEach((store, reason) -> reasons.add(name(store) + " (" + reason + ")"));
    return new WriteFenceException(
        Kind.NOT_ENFORCED,
        "these servers have not confirmed the write fences; start or remove them: "
            + String.join(", ", reasons),
        null);
  }
}
