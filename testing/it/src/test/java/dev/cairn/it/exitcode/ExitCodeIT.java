package dev.cairn.it.exitcode;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.access.RolesFixture;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.exitcode.Row.Trait;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs every row of [CommandTable] in each situation. Exit 0 needs the row's observation. Anything
/// else must be exit 1 with a cause, and every command must end.
final class ExitCodeIT {
  private static final long PATIENT_SECONDS = 60;
  private static final long SHORT_SECONDS = 3;

  /// Longer than the test waits for the end of a command.
  private static final long ENDLESS_SECONDS = 2 * RealCluster.DEADLINE.toSeconds();

  /// How long a command runs before it is interrupted. Any moment is a valid one.
  private static final Duration RUN_TIME = Duration.ofSeconds(3);

  private static final int REPEATS_MAX = 2;
  private static final String DENIED = "permission denied";
  private static final String NO_FAILURE = "(?!)";
  private static final String NO_ANSWER =
      "(?i)unreachable|unavailable|no response|did not answer|in time|timed out|timeout"
          + "|no timestamp within";

  /// After one failure, later rows of its sequence may be refused for lack of its effect.
  private static final String ANY_ERROR = "(?m)^cairn: \\S";

  /// The commands that report a bad state as their result, with these words.
  private static final String VERDICTS =
      "|degraded|unavailable|What to do|UNAVAILABLE|PD completed only|pd-1: | × ";

  /// The commands that take `--keyspace`, without which an API V2 store refuses any caller.
  private static final Pattern DATA_COMMAND =
      Pattern.compile("raw|txn (?!demo)|undo|export|import|watch|replicate|function call");

  @TempDir private static Path inputs;
  @TempDir private Path home;

  @BeforeAll
  static void createInputs() throws IOException {
    InputFiles.create(inputs);
  }

  /// The control: a row cannot pass the other tests merely because its command always fails.
  @Test
  void onAHealthyClusterEveryCommandSucceeds() {
    try (var cluster = new ClusterObserver(inputs)) {
      cluster.awaitHealthy(true);
      new Sweep(NO_FAILURE)
          .observing(cluster, row -> runPatiently(cluster, row))
          .assertNoViolation();
    }
  }

  @Test
  void withOneStoreDown() {
    try (var cluster = new ClusterObserver(inputs)) {
      cluster.killStores(2);
      new Sweep(ANY_ERROR + VERDICTS)
          .observing(
              cluster,
              row ->
                  // A cut-over first waits for the dead store, and then goes on without it.
                  row.line().endsWith("--cut-over")
                      ? runToItsEnd(cluster.target(), row.line(), 2 * SHORT_SECONDS)
                      : run(cluster.target(), row, 2 * SHORT_SECONDS))
          .assertNoViolation();
    }
  }

  @Test
  void withoutAQuorumOfStoresAndInterruptedWhileWaitingForIt() {
    try (var cluster = new ClusterObserver(inputs)) {
      cluster.killStores(1, 2);
      var sweep =
          new Sweep(ANY_ERROR + VERDICTS)
              .observing(cluster, row -> run(cluster.target(), row, SHORT_SECONDS));
      sweep.assertNoViolation();

      assertThat(sweep.failure("ctl config set --store all"))
          .as("one store's failure does not end the command")
          .contains(cluster.store(1).statusAddress(), cluster.store(2).statusAddress(), ": done");

      var waiting =
          sweep.failed().stream()
              .filter(row ->
                  DATA_COMMAND.matcher(row.line()).lookingAt()
                      || row.line()
                          .matches("(backup|bench (?!tso)|txn|ctl split|ctl region --check).*"))
              .toList();
      assertThat(waiting).isNotEmpty();
      new Sweep(ANY_ERROR + VERDICTS)
          .failing(waiting, row -> interrupt(cluster.target(), row))
          .assertNoViolation();
    }
  }

  @Test
  void withTheConnectionToPdCutBeforeAResponse() {
    try (var cluster = new ClusterObserver(inputs)) {
      cluster.awaitHealthy(true);
      var sweep =
          new Sweep(ANY_ERROR).observing(cluster, row -> loseResponse(cluster.target(), row));
      sweep.assertNoViolation();
      assertThat(sweep.failure("ctl keyspace create")).contains("may have been applied");
      assertThat(cluster.pdMentions("/pd/api/v2/keyspaces", "shop")).isTrue();
    }
  }

  @Test
  void withTheClusterDown() throws IOException {
    var target = unobserved("127.0.0.1:" + FreePorts.next(), List.of());
    var sweep =
        new Sweep(NO_ANSWER)
            .failing(CommandTable.rows(), row -> runToItsEnd(target, row.line(), 1));
    sweep.assertNoViolation();
    assertThat(sweep.failure("ctl keyspace create")).doesNotContain("may have been applied");
  }

  @Test
  void withoutAQuorumOfPd() throws IOException {
    try (var cluster = RealCluster.withStores(1).pds(2).inProcess().start()) {
      cluster.pds().getLast().process().kill();
      RealCluster.awaiting("PD has no leader")
          .until(() -> cluster.pd().status("/pd/api/v1/stores") == 503);
      var target = unobserved(cluster.pd().address(), List.of());
      new Sweep(NO_ANSWER + "|leader|interrupted")
          .failing(CommandTable.rows(), row -> run(target, row, 1))
          .assertNoViolation();
    }
  }

  @Test
  void interruptedWhileWaitingForPd() throws IOException {
    var target = unobserved("127.0.0.1:" + FreePorts.next(), List.of());
    new Sweep("interrupted")
        .failing(CommandTable.rows(), row -> interruptOnceConnected(target, row))
        .assertNoViolation();
  }

  @Test
  void withACertificateThatLacksTheRight() throws IOException {
    try (var cluster = new RolesFixture()) {
      var stranger = unobserved(cluster.leader().address(), cluster.as("stranger").tlsFlags("--"));
      var viewer = unobserved(cluster.leader().address(), cluster.as("viewer").tlsFlags("--"));
      var changes = CommandTable.rows().stream().filter(row -> row.has(Trait.CHANGES)).toList();
      var reports = CommandTable.rows().stream().filter(row -> !row.has(Trait.CHANGES)).toList();

      var sweep = new Sweep(DENIED).failing(reports, row -> runInKeyspace(stranger, row));
      // A viewer passes the reads that precede a change, and some of those end the command.
      var viewerSweep =
          new Sweep(DENIED + "|no log backup task|no store has the label|not found")
              .failing(changes, row -> runInKeyspace(viewer, row));
      sweep.assertNoViolation();
      viewerSweep.assertNoViolation();
    }
  }

  @SuppressWarnings("SystemOut") // A repeat is reported.
  private static Command runPatiently(ClusterObserver cluster, Row row) {
    var result = runToItsEnd(cluster.target(), row.line(), PATIENT_SECONDS);
    int repeats = row.has(Trait.SENSITIVE_TO_PAUSES) ? REPEATS_MAX : 0;
    for (int i = 0; i < repeats && result.code() != 0; i++) {
      System.err.println("repeating '" + row.line() + "' after: " + result.output());
      cluster.awaitHealthy(true);
      result = runToItsEnd(cluster.target(), row.line(), PATIENT_SECONDS);
    }
    return result;
  }

  private static Command runToItsEnd(Target target, String line, long timeoutSeconds) {
    return new RunningCommand(target.arguments(line, timeoutSeconds)).result();
  }

  /// Interrupts a command that would retry for much longer than its timeout.
  private static Command run(Target target, Row row, long timeoutSeconds) {
    var command = new RunningCommand(target.arguments(row.line(), timeoutSeconds));
    return row.has(Trait.RETRIES_LONG) && !command.endsWithin(RUN_TIME.plusSeconds(timeoutSeconds))
        ? command.interrupt()
        : command.result();
  }

  private static Command runInKeyspace(Target target, Row row) {
    var line = row.line() + (DATA_COMMAND.matcher(row.line()).lookingAt() ? " --keyspace one" : "");
    return runToItsEnd(
        target, line.startsWith("replicate") ? line + " --to-keyspace two" : line, PATIENT_SECONDS);
  }

  private static Command interrupt(Target target, Row row) {
    var command = new RunningCommand(target.arguments(row.line(), ENDLESS_SECONDS));
    return command.endsWithin(RUN_TIME) ? command.result() : command.interrupt();
  }

  private static Command interruptOnceConnected(Target target, Row row) {
    try (var proxy = PartitionProxy.inFrontOf(0, () -> Optional.of(target.pd()))) {
      proxy.block(_ -> true);
      var stalled = new Target(address(proxy), address(proxy), target.variables(), target.tls());
      var command = new RunningCommand(stalled.arguments(row.line(), ENDLESS_SECONDS));
      RealCluster.awaiting("a connection").until(() -> proxy.acceptedConnections() > 0);
      return command.interrupt();
    }
  }

  /// Closes the connection on which PD's first response arrives, instead of passing it on. An HTTP
  /// request has been executed by then; a gRPC client is still connecting.
  private static Command loseResponse(Target target, Row row) {
    try (var proxy = PartitionProxy.inFrontOf(0, () -> Optional.of(target.pd()))) {
      // The proxy asks once per connection, and then before it forwards each block of bytes.
      var firstAsker = new AtomicReference<Thread>();
      var isCut = new AtomicBoolean();
      proxy.block(_ -> {
        firstAsker.compareAndSet(null, Thread.currentThread());
        if (!Thread.currentThread().equals(firstAsker.get()) && !isCut.getAndSet(true)) {
          proxy.disconnect();
        }
        return false;
      });
      return run(target.through(address(proxy)), row, PATIENT_SECONDS);
    }
  }

  private static String address(PartitionProxy proxy) {
    return "127.0.0.1:" + proxy.address().getPort();
  }

  /// A target on which no command gets far enough to need real ids.
  private Target unobserved(String pd, List<String> tls) throws IOException {
    var variables = new HashMap<String, String>();
    List.of("$STORE0", "$STORE1", "$REGION", "$LEVEL", "$BEFORE", "$AFTER")
        .forEach(name -> variables.put(name, "1"));
    variables.put("$PAST", "-1s");
    variables.put("$IN", inputs.toString());
    variables.put("$OUT", Files.createTempDirectory(home, "out").toString());
    return new Target(pd, pd, variables, tls);
  }
}
