package dev.cairn.it.hosts;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Gives a test class a [Network], or skips it. A failure includes the end of every log.
public final class NetworkExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private @Nullable Network network;

  /// The network, which has no hosts at first.
  public Network network() {
    return Objects.requireNonNull(network, "the network lives while tests run");
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Network.assumeAvailable();
    network = Network.create();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (network != null) {
      network.close();
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLogs(failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLogs(failure);
  }

  private Throwable withLogs(Throwable failure) {
    var logs = new StringBuilder("the logs at this failure:");
    network().hosts().forEach(host -> logs.append(host.logTails()));
    var state = new AssertionError(logs.toString());
    state.setStackTrace(new StackTraceElement[0]);
    failure.addSuppressed(state);
    return failure;
  }
}
