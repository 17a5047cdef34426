package dev.cairn.gateway.source;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// Work that lasts as long as a connection does.
public interface Connection {
  /// Connects, and works until that fails. Leaves nothing open. The exceptions and
  /// [dev.cairn.base.error.CairnException] lead to another call.
  ///
  /// @param report takes an empty string once it works, or a problem that does not end it
  void run(Consumer<String> report) throws IOException, ExecutionException, InterruptedException;

  /// Begins a clean stop, on another thread while [#run] goes on. Once it returns, the source
  /// queues nothing more. The gateway then writes the inbox, and interrupts [#run]. Takes a few
  /// seconds at most.
  default void stopIntake() {}
}
