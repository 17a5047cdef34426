package dev.cairn.tools.fence;

import static java.util.stream.Collectors.toUnmodifiableSet;

import com.google.common.util.concurrent.ListenableFuture;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.channel.StatusText;
import dev.cairn.tools.fence.WriteFenceException.Kind;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.StoreFencesGrpc;
import kvproto.cairnpb.SyncFencesRequest;
import kvproto.metapb.Store;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.Member;
import kvproto.pdpb.PDGrpc;

/// Asks the servers themselves whether they enforce one revision of the fences. Single use.
///
/// A store that registers after the stores were listed asks PD before it takes writes.
final class FenceEnforcement {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);

  private final ClusterConnection connection;
  private final FenceSet fences;

  /// The servers that have not confirmed, with the last reason.
  private final Map<Server<?>, String> pending = new LinkedHashMap<>();

  /// @param ask sends the question, with a timeout
  /// @param isConfirmed whether it ends the wait for this server
  private record Server<R>(
      String name, Function<Duration, ListenableFuture<R>> ask, Predicate<R> isConfirmed) {}

  FenceEnforcement(ClusterConnection connection, FenceSet fences) {
    this.connection = connection;
    this.fences = fences;
  }

  /// The names of the servers that do not answer within `timeout`, among those that match.
  static Set<String> findUnreachable(
      ClusterConnection connection, Duration timeout, Predicate<String> names) {
    // A store that takes writes confirms revision 0 by itself, even if it has lost PD.
    var probe = new FenceEnforcement(connection, FenceSet.getDefaultInstance());
    probe.poll(timeout, names);
    return probe.pending.keySet().stream().map(Server::name).collect(toUnmodifiableSet());
  }

  /// Does not wait for those of the servers in `unreachable` that still do not answer.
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

  /// Asks the servers that match at least once, and until all have confirmed or the time is up.
  private void poll(Duration timeout, Predicate<String> names) {
    var deadline = connection.router().deadlineIn(timeout);
    var members = connection.awaitPd(connection.pd().members(), connection.timeout());
    long cluster = members.getHeader().getClusterId();
    members.getMembersList().forEach(member -> pending.put(member(member), ""));
    connection
        .awaitPd(connection.pd().stores(/* withTombstones= */ false), connection.timeout())
        .forEach(store -> pending.put(store(cluster, store), ""));
    pending.keySet().removeIf(server -> !names.test(server.name()));
    for (var pause = PAUSE_FIRST; ; pause = min(pause.multipliedBy(2), PAUSE_MAX)) {
      askAll();

      if (pending.isEmpty() || deadline.remaining().compareTo(pause) <= 0) {
        return;
      }
      Futures.await(connection.timers().after(pause));
    }
  }

  private Server<?> store(long cluster, Store store) {
    var request =
        SyncFencesRequest.newBuilder()
            .setClusterId(cluster)
            .setStoreId(store.getId())
            .setRevision(fences.getRevision())
            .build();
    return new Server<>(
        "store " + store.getId() + " at " + store.getAddress(),
        timeout ->
            connection.call(
                store.getAddress(), StoreFencesGrpc.getSyncFencesMethod(), request, timeout),
        response -> response.getEnforcedRevision() >= fences.getRevision());
  }

  private Server<?> member(Member member) {
    var address = HostPort.parseTarget(member.getClientUrls(0), "a client URL of PD").toString();
    return new Server<>(
        "PD member " + member.getName() + " at " + address,
        timeout ->
            connection.call(
                address,
                PDGrpc.getGetMembersMethod(),
                GetMembersRequest.getDefaultInstance(),
                timeout),
        response -> true);
  }

  private void askAll() {
    // Every question is sent before the first answer is awaited.
    List.copyOf(pending.keySet()).stream().map(this::ask).toList().forEach(Runnable::run);
  }

  /// Sends the question. The result waits for the answer, and records it.
  private <R> Runnable ask(Server<R> server) {
    var answer = server.ask().apply(CALL_TIMEOUT);
    return () -> record(server, answer);
  }

  private <R> void record(Server<R> server, Future<R> answer) {
    try {
      var response = answer.get();
      if (server.isConfirmed().test(response)) {
        pending.remove(server);
      } else {
        pending.put(server, "it has not finished its earlier writes");
      }
    } catch (InterruptedException e) {
      throw Futures.interrupted(e);
    } catch (ExecutionException e) {
      var status = Status.fromThrowable(e);
      if (status.getCode() == Status.Code.PERMISSION_DENIED) {
        throw new WriteFenceException(Kind.DENIED, server.name() + ": " + StatusText.of(status), e);
      }
      pending.put(server, StatusText.of(status));
    }
  }

  private WriteFenceException notEnforced() {
    var reasons = new ArrayList<String>();
    pending.forEach((server, reason) -> reasons.add(server.name() + " (" + reason + ")"));
    return new WriteFenceException(
        Kind.NOT_ENFORCED,
        "these servers have not confirmed the write fences; start or remove them: "
            + String.join(", ", reasons),
        null);
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) < 0 ? first : second;
  }
}
