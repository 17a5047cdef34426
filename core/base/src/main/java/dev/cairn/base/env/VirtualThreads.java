package dev.cairn.base.env;

import java.lang.reflect.Method;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Uses virtual threads where the JVM has them. This needs reflection, because clients run this
/// module on Java 17.
public final class VirtualThreads {
  private static final int FIRST_JAVA_VERSION = 21;

  /// Whether this JVM has virtual threads.
  public static final boolean AVAILABLE = Runtime.version().feature() >= FIRST_JAVA_VERSION;

  private static final ThreadFactory FACTORY = AVAILABLE ? virtualFactory() : Thread::new;
  private static final @Nullable Method IS_VIRTUAL = AVAILABLE ? threadMethod("isVirtual") : null;

  private VirtualThreads() {}

  /// A new virtual thread, or else a daemon platform thread. It is not started.
  public static Thread create(String name, Runnable task) {
    var thread = FACTORY.newThread(task);
    thread.setName(name);
    thread.setDaemon(true);
    return thread;
  }

  /// Always false before Java 21.
  public static boolean isVirtual(Thread thread) {
    try {
      return IS_VIRTUAL != null && Boolean.TRUE.equals(IS_VIRTUAL.invoke(thread));
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  private static ThreadFactory virtualFactory() {
    try {
      var factory = Class.forName("java.lang.Thread$Builder").getMethod("factory");
      return (ThreadFactory) factory.invoke(threadMethod("ofVirtual").invoke(null));
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  private static Method threadMethod(String name) {
    try {
      return Thread.class.getMethod(name);
    } catch (NoSuchMethodException e) {
      throw unusable(e);
    }
  }

  private static LinkageError unusable(ReflectiveOperationException cause) {
    return new LinkageError("cannot use the virtual thread API", cause);
  }
}
