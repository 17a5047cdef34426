package dev.cairn.it.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.Range;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Builds the programs in `clients/examples/go`, which use client-go, and checks a run of `bank`.
public final class GoExamples {
  public static final Path SOURCES = Path.of("../../clients/examples/go");

  /// The flag that keeps `bank` from taking all processor time.
  public static final String BANK_PAUSE = "-pause=300ms";

  /// Optimization and debug information take much of the time of a first build.
  private static final String BUILD_FLAGS =
      "-buildvcs=false '-gcflags=all=-N -l -dwarf=false' '-ldflags=-s -w'";

  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);
  private static final Pattern DONE = Pattern.compile("done: (\\d+) transfers");

  private GoExamples() {}

  /// Builds a file, or the packages that match `pattern`, into `directory`, or skips the test.
  public static void build(String pattern, Path directory) {
    var _ = run(SOURCES, List.of("go", "build", "-o", directory + "/", pattern));
  }

  /// Runs a `go` command in `directory` and returns its output, or skips the test.
  public static synchronized String run(Path directory, List<String> line) {
    assumeTrue(ExternalProgram.isInstalled("go"), "Go is not installed");
    var command = new ProcessBuilder(line).directory(directory.toFile());
    command.environment().put("GOFLAGS", BUILD_FLAGS);
    // Concurrent builds would each compile client-go.
    try (var lockFile = FileChannel.open(Path.of("target/go-build.lock"), CREATE, WRITE);
        var _ = lockFile.lock();
        var go = ExternalProgram.start(command)) {
      return go.awaitSuccess(BUILD_TIMEOUT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for two reports, since the transfers of the first may be earlier ones.
  public static void awaitTransfers(ExternalProgram bank) {
    long before = reports(bank);
    RealCluster.awaiting("more transfers")
        .until(() -> bank.hasExited() || reports(bank) >= before + 2);
    assertThat(bank.hasExited()).as(bank.output()).isFalse();
  }

  private static long reports(ExternalProgram bank) {
    return bank.output().lines().filter(line -> line.endsWith("transfers so far")).count();
  }

  /// Stops the bank, and asserts that the cluster has each of its transfers and the same total.
  public static void stopAndAudit(ExternalProgram bank, String pdAddresses) {
    stopAndAudit(bank, CairnClients.patient(pdAddresses));
  }

  /// The same through a client with its own settings, such as TLS.
  public static void stopAndAudit(ExternalProgram bank, CairnClientBuilder auditor) {
    bank.terminate();
    var done = DONE.matcher(bank.awaitSuccess(RealCluster.DEADLINE));
    assertThat(done.find()).isTrue();
    try (var client = auditor.connect()) {
      var snapshot = client.txn().snapshot();
      assertThat(snapshot.scan(Range.prefix("transfer/"))).hasSize(Integer.parseInt(done.group(1)));
      assertThat(
              snapshot.scan(Range.prefix("account/")).stream()
                  .mapToInt(account -> Integer.parseInt(account.valueString()))
                  .sum())
          .isEqualTo(1_000);
    }
  }
}
