package dev.cairn.embedded;

import java.io.Serializable;

/// Where the servers of an embedded cluster run: in this JVM, or in a child process. The public
/// classes use server classes only inside calls, which Java 17 could not load.
interface ClusterHost extends AutoCloseable {
  /// Work for the servers' JVM. What it captures and returns must be serializable.
  interface Call<T> extends Serializable {
    T on(RunningCluster cluster);
  }

  /// A [Call] without a result.
  interface Action extends Serializable {
    void on(RunningCluster cluster);
  }

  <T> T call(Call<T> call);

  default void run(Action action) {
    var unused =
        call(cluster -> {
          action.on(cluster);
          return true;
        });
  }

  @Override
  void close();
}
