package dev.cairn.client.internal;

import dev.cairn.rpc.channel.EventLoops;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Event loops that run while at least one client uses them. Thread-safe.
public final class SharedEventLoops {
  private final String name;
  private final int threads;
  private final Set<Object> users = new HashSet<>();
  private @Nullable EventLoops loops;

  public SharedEventLoops(String name, int threads) {
    this.name = name;
    this.threads = threads;
  }

  /// A view that the caller closes. Closing the last one stops the threads.
  public synchronized EventLoops acquire() {
    if (loops == null) {
      loops = EventLoops.open(name, threads);
    }
    var user = new Object();
    users.add(user);
    return loops.view(() -> release(user));
  }

  private synchronized void release(Object user) {
    if (users.remove(user) && users.isEmpty() && loops != null) {
      loops.close();
      loops = null;
    }
  }
}
