package dev.cairn.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The most expensive requests of each route of one server, in the order in which they are sent. A
/// route is the full name of a gRPC method, or an HTTP method and a path pattern.
final class Catalog {
  private static final int REQUESTS_MAX = 300;

  private final List<Case> cases = new ArrayList<>();

  /// @param route empty for a step that only prepares later cases
  record Case(String route, String label, Supplier<Outcome> send, Consumer<Outcome> check) {}

  /// Adds a request that must get an answer, or a refusal that names a limit.
  void add(String route, String label, Supplier<Outcome> send) {
    cases.add(new Case(route, label, send, Outcome::assertAnswerOrLimit));
  }

  /// Adds a request that may be refused for any reason that the server states.
  void addRefusable(String route, String label, Supplier<Outcome> send) {
    cases.add(new Case(route, label, send, Outcome::assertAnswerOrRefusal));
  }

  void prepare(String label, Runnable step) {
    cases.add(
        new Case(
            "",
            label,
            () -> {
              step.run();
              return new Outcome();
            },
            _ -> {}));
  }

  Service service(GrpcCaller caller, String name) {
    return new Service(caller, name + "/");
  }

  List<Case> cases() {
    return List.copyOf(cases);
  }

  Set<String> routes() {
    var routes = new TreeSet<String>();
    cases.forEach(one -> routes.add(one.route()));
    routes.remove("");
    return routes;
  }

  /// Sends numbered requests until one is refused.
  static Outcome untilRefused(IntFunction<Outcome> send) {
    return IntStream.range(0, REQUESTS_MAX)
        .mapToObj(send)
        .filter(outcome -> !outcome.error().isEmpty())
        .findFirst()
        .orElseThrow(() -> new AssertionError("none of " + REQUESTS_MAX + " requests was refused"));
  }

  /// Sends a request from many threads, checks each outcome, and returns the first.
  static Outcome atOnce(int callers, Supplier<Outcome> send) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var calls =
          Stream.generate(() -> CompletableFuture.supplyAsync(send, threads))
              .limit(callers)
              .toList();
      calls.forEach(call -> call.join().assertAnswerOrLimit());
      return calls.getFirst().join();
    }
  }

  static Stream<String> words(String text) {
    return Stream.of(text.strip().split("\\s+"));
  }

  /// Adds the cases of one gRPC service. A list of methods is separated by white space.
  final class Service {
    private final GrpcCaller caller;
    private final String prefix;

    private Service(GrpcCaller caller, String prefix) {
      this.caller = caller;
      this.prefix = prefix;
    }

    void add(String method, String label, Supplier<Message.Builder> request) {
      Catalog.this.add(prefix + method, label, () -> caller.call(prefix + method, request.get()));
    }

    /// `isLast` is asked for once, before the call.
    void addStream(
        String method,
        String label,
        Supplier<List<? extends Message.Builder>> requests,
        Supplier<Predicate<Message>> isLast) {
      Catalog.this.add(
          prefix + method, label, () -> caller.call(prefix + method, requests.get(), isLast.get()));
    }

    /// Methods for which the size of the data makes no difference, or which take no parameter. Each
    /// gets a request that only names the cluster, the store and the Region.
    void addPlain(String methods) {
      words(methods)
          .forEach(method ->
              addRefusable(prefix + method, "plain", () -> plain(method, GrpcCaller.TO_THE_END)));
    }

    /// The same for a stream that does not end.
    void addPlainStream(String method) {
      addRefusable(prefix + method, "plain", () -> plain(method, _ -> true));
    }

    /// A stream that has nothing to send, and so ends at its deadline.
    void addSilentStream(String method) {
      var request = GrpcCaller.emptyRequest(prefix + method).toBuilder();
      cases.add(
          new Case(
              prefix + method,
              "silent",
              () ->
                  caller.call(prefix + method, List.of(request), _ -> true, Duration.ofMillis(500)),
              outcome -> assertThat(outcome.error()).startsWith("DEADLINE_EXCEEDED")));
    }

    /// Methods that are not served. One that is implemented later fails until it has a case.
    void addUnsupported(String methods) {
      Consumer<Outcome> check = outcome -> assertThat(outcome.error()).startsWith("UNIMPLEMENTED");
      words(methods)
          .forEach(method ->
              cases.add(
                  new Case(
                      prefix + method,
                      "unsupported",
                      () -> plain(method, GrpcCaller.TO_THE_END),
                      check)));
    }

    private Outcome plain(String method, Predicate<Message> isLast) {
      var request = GrpcCaller.emptyRequest(prefix + method).toBuilder();
      return caller.call(prefix + method, List.of(request), isLast);
    }
  }
}
