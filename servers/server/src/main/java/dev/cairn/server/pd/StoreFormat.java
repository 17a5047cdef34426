package dev.cairn.server.pd;

import dev.cairn.base.env.Loops;
import dev.cairn.base.format.ActiveFormatLevel;
import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.rpc.placement.BackgroundMarker;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's part in raising the format level: reports to PD, marks the data directory with the
/// required level, and publishes the active one. Thread-safe.
public final class StoreFormat implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StoreFormat.class);

  private final MarkedDirectory directory;
  private final ActiveFormatLevel active;
  private final BackgroundMarker marker;

  /// `active` is raised as PD's responses say.
  public StoreFormat(
      MarkedDirectory directory,
      ActiveFormatLevel active,
      Loops loops,
      Consumer<Throwable> onFatal) {
    this.directory = directory;
    this.active = active;
    this.marker = new BackgroundMarker(directory, loops, onFatal);
  }

  /// What this store supports and has marked.
  public MemberFormat report() {
    return MemberFormat.of(directory);
  }

  /// The level that this store may use.
  public FormatLevel active() {
    return active.active();
  }

  /// Blocks until the directory is marked. PD counts a store that has registered as marked, so this
  /// must return before the store accepts Raft messages.
  void onRegistered(ClusterFormat cluster, FormatLevel target) {
    directory.mark(cluster.required());
    activate(cluster, target);
  }

  /// Does not block; a later heartbeat reports the mark.
  void onHeartbeat(ClusterFormat cluster, FormatLevel target) {
    marker.require(cluster.required());
    activate(cluster, target);
  }

  private void activate(ClusterFormat cluster, FormatLevel target) {
    active.setTarget(target);
    var level = cluster.active().min(directory.markedLevel());
    if (active.raise(level)) {
      log.atInfo()
          .addKeyValue("format_level", level)
          .log("store activated the cluster's format level");
    }
  }

  @Override
  public void close() {
    marker.close();
  }
}
