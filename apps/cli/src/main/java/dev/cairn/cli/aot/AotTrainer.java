package dev.cairn.cli.aot;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.ErrorLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The process that creates an AOT cache, for `cairn optimize` or in the background of a server.
public final class AotTrainer {
  private static final Duration OWNER_POLL_INTERVAL = Duration.ofMillis(200);

  private final Console console = Console.system();
  private final CacheDirectory directory;
  private final TrainingJvms jvms;

  private AotTrainer(Path cache, List<String> jvmOptions) {
    this.directory = new CacheDirectory(cache);
    this.jvms = new TrainingJvms(directory.work(), jvmOptions);
  }

  /// Takes the cache's directory; then `now`, or the process id of the server that a background
  /// training ends with; then the JVM options of a server.
  public static void main(String[] arguments) throws InterruptedException {
    var trainer =
        new AotTrainer(Path.of(arguments[0]), List.of(arguments).subList(2, arguments.length));
    Runtime.getRuntime().addShutdownHook(new Thread(trainer::cleanUp, "shutdown"));
    int code = Exit.OK;
    try {
      if (arguments[1].equals("now")) {
        trainer.trainNow();
      } else {
        trainer.trainInBackground(Long.parseLong(arguments[1]));
      }
    } catch (IOException | RuntimeException e) {
      trainer.reportFailure(e);
      code = Exit.FAILED;
    }
    Runtime.getRuntime().exit(code);
  }

  private void trainNow() throws IOException, InterruptedException {
    if (directory.begin()) {
      train();
    }
  }

  private void trainInBackground(long serverPid) throws IOException, InterruptedException {
    Thread.ofPlatform().daemon().name("owner").start(() -> exitWith(serverPid));
    if (directory.tryLockBackground()) {
      SpareCapacity.awaitIdleCpu();
      if (directory.begin()) {
        SpareCapacity.checkMemory(Path.of("/"));
        train();
      }
    }
  }

  private static void exitWith(long pid) {
    var owner = ProcessHandle.of(pid);
    while (owner.isPresent() && owner.get().isAlive()) {
      LockSupport.parkNanos(OWNER_POLL_INTERVAL.toNanos());
    }
    Runtime.getRuntime().exit(Exit.OK);
  }

  private void train() throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    SpareCapacity.checkDisk(directory.work());
    new TrainingRun(jvms, directory.work()).writeCaches(directory.staged());
    jvms.checkInputsUnchanged();
    directory.publish();
    console.note(
        "cairn: created the AOT cache in "
            + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds()
            + " s");
  }

  /// The failures that [#cleanUp] causes are not reported.
  private synchronized void reportFailure(Exception cause) {
    if (!jvms.isClosed()) {
      directory.keepAttempt();
      console.note("cairn: could not create the AOT cache: " + ErrorLine.of(cause));
    }
  }

  private synchronized void cleanUp() {
    jvms.close();
    try {
      directory.close();
    } catch (IOException e) {
      console.note("cairn: could not remove the files of the AOT training: " + ErrorLine.of(e));
    }
  }
}
