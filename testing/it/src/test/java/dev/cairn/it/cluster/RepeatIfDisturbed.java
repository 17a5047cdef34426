package dev.cairn.it.cluster;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Applies [PauseMonitor#repeatIfDisturbed] to every `@Test` method of a class.
///
/// @param beforeAttempt runs before each attempt, for example to find the leader
public record RepeatIfDisturbed(ClusterExtension cluster, Runnable beforeAttempt)
    implements InvocationInterceptor {
  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> test,
      ExtensionContext context)
      throws Throwable {
    // An invocation may proceed only once.
    invocation.skip();
    PauseMonitor.repeatIfDisturbed(
        cluster.cluster(),
        context::publishReportEntry,
        () -> {
          beforeAttempt.run();
          context
              .getExecutableInvoker()
              .invoke(test.getExecutable(), context.getRequiredTestInstance());
        });
  }
}
