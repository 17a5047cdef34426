package dev.cairn.raft.progress;

/// The replication state of one peer. Transitions:
///
/// | from \ to | Probing | Replicating | AwaitingSnapshot |
/// |---|---|---|---|
/// | Probing | rejected: move back; higher commit index reported: move forward | accepted | next entry compacted |
/// | Replicating | rejected or unreachable | – | next entry compacted |
/// | AwaitingSnapshot | delivered, failed, or a high enough commit index reported | caught up by other means | – |
public sealed interface Progress {
  /// One append at a time, to find where the logs diverge.
  final class Probing implements Progress {
    private boolean paused;

    boolean isPaused() {
      return paused;
    }

    void pause() {
      paused = true;
    }

    void resume() {
      paused = false;
    }
  }

  /// Pipelined appends, sent without waiting for acknowledgements.
  final class Replicating implements Progress {
    private final Inflights inflights;

    Replicating(int maxInflight) {
      inflights = new Inflights(maxInflight);
    }

    Inflights inflights() {
      return inflights;
    }
  }

  /// No appends while a snapshot is being generated or sent.
  ///
  /// @param atLeast the applied index when the snapshot was requested, which it must include
  record AwaitingSnapshot(long atLeast) implements Progress {}
}
