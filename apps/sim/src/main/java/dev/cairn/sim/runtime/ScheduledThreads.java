package dev.cairn.sim.runtime;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.Executor;

/// Creates virtual threads with a custom scheduler. The JDK has no public API for this, so the JVM
/// must be started with [#OPTION].
final class ScheduledThreads {
  static final String OPTION = "--add-opens=java.base/java.lang=ALL-UNNAMED";

  private static final MethodHandle NEW = find();

  private ScheduledThreads() {}

  private static MethodHandle find() {
    try {
      var builders = Class.forName("java.lang.ThreadBuilders");
      return MethodHandles.privateLookupIn(builders, MethodHandles.lookup())
          .findStatic(
              builders,
              "newVirtualThread",
              MethodType.methodType(
                  Thread.class, Executor.class, String.class, int.class, Runnable.class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "the simulator needs a JDK 25 started with " + OPTION + " (./cairn does that)", e);
    }
  }

  /// Creates an unstarted thread whose continuations are passed to `scheduler`.
  static Thread create(String name, Executor scheduler, Runnable body) {
    try {
      return (Thread) NEW.invokeExact(scheduler, name, 0, body);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot create a virtual thread", e);
    }
  }
}
