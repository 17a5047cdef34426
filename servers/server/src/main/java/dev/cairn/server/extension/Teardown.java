package dev.cairn.server.extension;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes resources in the reverse order of their opening. Not thread-safe.
public final class Teardown implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Teardown.class);

  /// Closes one resource.
  public interface Step {
    void run() throws IOException;
  }

  private record NamedStep(String name, Step step) {}

  private final Deque<NamedStep> steps = new ArrayDeque<>();

  /// Registers the resource that was opened last.
  public void push(String name, Step step) {
    steps.push(new NamedStep(name, step));
  }

  /// Moves all steps to a new instance. A constructor opens its resources under try-with-resources
  /// and calls this last, so that they are closed only if it fails.
  public Teardown transfer() {
    var owner = new Teardown();
    owner.steps.addAll(steps);
    steps.clear();
    return owner;
  }

  /// Closes all resources. A failure is logged and does not stop the remaining steps.
  @Override
  public void close() {
    while (!steps.isEmpty()) {
      NamedStep next = steps.pop();
      try {
        next.step.run();
      } catch (IOException | RuntimeException failed) {
        log.atWarn()
            .addKeyValue("resource", next.name)
            .setCause(failed)
            .log("failed to close a resource; closing the remaining ones");
      }
    }
  }
}
