package dev.cairn.benchmarks.harness;

import dev.cairn.tools.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// A child process whose resource usage can be measured. Needs Linux.
public final class Program extends ChildProcess {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private final ProcessBuilder builder;

  Program(String name, Path log, ProcessBuilder builder) {
    super(name, log);
    this.builder = builder;
  }

  @Override
  protected Process launch() throws IOException {
    return startLogged(builder);
  }

  /// Waits until `probe` holds, and throws if the process exits first.
  public void awaitReady(BooleanSupplier probe) {
    awaitReady(START_TIMEOUT, probe);
  }

  /// The CPU time used so far.
  public Duration cpu() {
    return running().info().totalCpuDuration().orElseThrow(() -> failureWithLog("has exited"));
  }

  public long residentMib() throws IOException {
    return status("VmRSS") / 1024;
  }

  public long peakResidentMib() throws IOException {
    return status("VmHWM") / 1024;
  }

  public void resetPeakResident() throws IOException {
    Files.writeString(Path.of("/proc/" + pid(), "clear_refs"), "5");
  }

  public long threads() throws IOException {
    return status("Threads");
  }

  long writtenBytes() throws IOException {
    return procField("io", "write_bytes");
  }

  private long status(String field) throws IOException {
    return procField("status", field);
  }

  private long procField(String file, String field) throws IOException {
    for (var line : Files.readAllLines(Path.of("/proc/" + pid(), file))) {
      if (line.startsWith(field + ":")) {
        return Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    throw failureWithLog("has exited");
  }

  /// Kills the process and its descendants, such as the servers of a playground.
  @Override
  public void close() {
    if (isAlive()) {
      var descendants = running().descendants().toList();
      descendants.forEach(ProcessHandle::destroyForcibly);
      kill();
    }
  }
}
