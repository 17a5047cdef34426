package dev.cairn.benchmarks.overload;

import static dev.cairn.benchmarks.overload.LoadOptions.DEFAULT_DEADLINE_SECONDS;

import dev.cairn.client.CairnClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs the scenarios of cairn-client and prints each [Figure]. It uses only the public API, so
/// that it also runs on the jars of another build.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class OverloadLoad implements Runnable {
  private static final List<Integer> CROWDS = List.of(32, 256, 2048, 8192);
  private static final List<Integer> CROWDS_ON_ONE_KEY = List.of(1, 4, 32, 256);
  private static final int PEAK_CALLERS = 128;
  private static final int REPLICATION_PEAK_CALLERS = 8;
  private static final int REPLICATION_DEADLINE_SECONDS = 5;
  private static final int GUESTS = 256;

  private final Map<Integer, List<CairnClient>> clientsByDeadline = new HashMap<>();

  @Mixin private final LoadOptions options = new LoadOptions();

  @Option(names = "--pd", required = true)
  private String pd = "";

  @Parameters private List<Scenario> scenarios = new ArrayList<>();

  private OverloadLoad() {}

  static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    System.exit(new CommandLine(new OverloadLoad()).execute(arguments));
  }

  @Override
  public void run() {
    if (!scenarios.contains(Scenario.SURGE_REPLICATION)) {
      try (var loader = connect(DEFAULT_DEADLINE_SECONDS)) {
        Operations.load(loader);
      }
    }
    for (var scenario : scenarios) {
      measure(scenario).forEach(figure -> System.out.println(figure.in(scenario).toLine()));
    }
  }

  private List<Figure> measure(Scenario scenario) {
    return switch (scenario) {
      case CROWD_PUT -> crowd(Operations::put, CROWDS);
      case CROWD_TRANSFER -> crowd(Operations::transfer, CROWDS);
      case CROWD_HOT -> crowd(Operations::increment, CROWDS_ON_ONE_KEY);
      case CROWD_HOT_LOCKING -> crowd(Operations::incrementLocked, CROWDS_ON_ONE_KEY);
      case SURGE_PUT -> surge(Operations::put);
      case SURGE_TRANSFER -> surge(Operations::transfer);
      case SURGE_SCAN -> surge(Operations::scan);
      case SURGE_REPLICATION -> replicationSurge();
      case SEATS -> seats();
      case GO_COLD, GO_TRANSFER, GO_TRANSFER_LIMITED, GO_LOCKED, GO_LOCKED_FAIR ->
          throw new IllegalArgumentException(scenario + " is a scenario of overload.go");
    };
  }

  private List<Figure> crowd(Consumer<CairnClient> operation, List<Integer> sizes) {
    var callers = callers(options.deadlineSeconds, operation);
    callers.closedLoop(sizes.get(1), options.warmUpSeconds);
    return Figure.ofCrowds(
        sizes, sizes.stream().map(size -> callers.closedLoop(size, options.seconds)).toList());
  }

  private List<Figure> surge(Consumer<CairnClient> operation) {
    var callers = callers(options.deadlineSeconds, operation);
    callers.closedLoop(PEAK_CALLERS, options.warmUpSeconds);
    return burst(
        callers, callers.closedLoop(PEAK_CALLERS, options.seconds), options.recoverySeconds);
  }

  private List<Figure> replicationSurge() {
    var callers = callers(REPLICATION_DEADLINE_SECONDS, Operations::putLarge);
    callers.closedLoop(REPLICATION_PEAK_CALLERS, options.warmUpSeconds);
    double peak = callers.closedLoop(REPLICATION_PEAK_CALLERS, options.seconds);
    return burst(callers, peak, 2 * options.recoverySeconds);
  }

  /// Without a peak rate there is nothing to offer, and every second counts as bad.
  private List<Figure> burst(Callers callers, double peak, int recoverySeconds) {
    var surge = new Surge(peak, options.burstSeconds, recoverySeconds);
    if (peak > 0) {
      callers.openLoop(surge);
    }
    return surge.figures();
  }

  private List<Figure> seats() {
    var guests = callers(DEFAULT_DEADLINE_SECONDS, Operations::takeSeat);
    long start = System.nanoTime();
    long failed = guests.allAtOnce(GUESTS);
    double seconds = (System.nanoTime() - start) / 1e9;
    var snapshot = clients(DEFAULT_DEADLINE_SECONDS).getFirst().txn().snapshot();
    int taken = snapshot.scan(Operations.TAKEN_SEATS).toList().size();
    if (taken > Operations.SEATS || taken < Math.min(Operations.SEATS, GUESTS - failed)) {
      throw new IllegalStateException(
          "%d of %d seats are taken, and %d guests failed"
              .formatted(taken, Operations.SEATS, failed));
    }
    return List.of(new Figure("failed guests", (double) failed), new Figure("seconds", seconds));
  }

  private Callers callers(int deadlineSeconds, Consumer<CairnClient> operation) {
    return new Callers(clients(deadlineSeconds), Duration.ofSeconds(deadlineSeconds), operation);
  }

  private List<CairnClient> clients(int deadlineSeconds) {
    return clientsByDeadline.computeIfAbsent(
        deadlineSeconds,
        _ -> Stream.generate(() -> connect(deadlineSeconds)).limit(options.clients).toList());
  }

  private CairnClient connect(int deadlineSeconds) {
    var builder = CairnClient.builder(pd).connectTimeout(Duration.ofMinutes(1));
    if (deadlineSeconds != DEFAULT_DEADLINE_SECONDS) {
      builder.timeout(Duration.ofSeconds(deadlineSeconds));
    }
    return builder.connect();
  }
}
