package dev.cairn.cli.playground;

import dev.cairn.base.config.ConfigText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.server.ChildServer;
import dev.cairn.cli.terminal.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Runs each playground server as a child process, with its own configuration and log file. A
/// server that dies is reported and not restarted, so that users can test failures.
final class MultiProcessCluster implements PlaygroundCluster {
  private final PlaygroundConfig plan;
  private final Console console;
  private final Map<String, Process> children = new LinkedHashMap<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile boolean stopping;

  MultiProcessCluster(PlaygroundConfig plan, Console console) {
    this.plan = plan;
    this.console = console;
  }

  @Override
  public void startPd() {
    start("pd", "pd", ConfigText.toToml(plan.pd()));
  }

  @Override
  public void startStore(int index) {
    start("store-" + (index + 1), "store", ConfigText.toToml(plan.stores().get(index)));
  }

  private synchronized void start(String name, String command, String settings) {
    if (stopping) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the playground is being stopped");
    }
    var file = plan.dir().resolve(name + ".toml");
    var log = plan.log(name);
    try {
      Files.writeString(file, settings);
      var child = ChildServer.start(log, List.of(), List.of(command, "--config", file.toString()));
      children.put(name, child);
      console.note("  " + name + " is process " + child.pid() + ", log " + log);
      var _ = child.onExit().thenAccept(exited -> onExit(name, exited, log));
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, name + " failed to start: " + failed.getMessage(), failed);
    }
  }

  private void onExit(String name, Process exited, Path log) {
    if (stopping) {
      return;
    }
    var message = name + " (process " + exited.pid() + ") exited with code " + exited.exitValue();
    console.note("cairn: " + message + " (see " + log + ")");
    failure.complete(new CairnException(ErrorCode.REQUEST_FAILED, message + "; see " + log));
  }

  @Override
  public CompletableFuture<Throwable> failure() {
    return failure;
  }

  @Override
  public boolean exitsOnFailure() {
    return false;
  }

  @Override
  public synchronized void stop() {
    stopping = true;
    var newestFirst = new ArrayList<>(children.entrySet()).reversed();
    for (var child : newestFirst) {
      if (!child.getKey().equals("pd")) {
        child.getValue().destroy();
      }
    }
    newestFirst.forEach(child -> ChildServer.stop(child.getValue()));
  }
}
