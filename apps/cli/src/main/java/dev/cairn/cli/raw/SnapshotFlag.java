package dev.cairn.cli.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.cli.terminal.TimeFlag;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvSnapshot;
import dev.cairn.tools.undo.MvccHistory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The flag that selects the time at which transactional keys are read.
public final class SnapshotFlag {
  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = TimeFlag.Converter.class,
      description =
          "Read transactional keys at this time: " + TimeArgument.FORMS + ". Default: now.")
  private @Nullable TimeFlag at;

  /// For picocli.
  public SnapshotFlag() {}

  /// Whether the flag is on the command line.
  public boolean isGiven() {
    return at != null;
  }

  /// Throws [CairnException] with the times that can be read, if GC has passed the given one.
  public KvSnapshot snapshot(CairnClient client) {
    if (at == null) {
      return client.txn().snapshot();
    }
    var snapshot = client.txn().snapshotAt(at.resolve(client.txn()::timestamp));
    var obstacle = MvccHistory.gcObstacle(client, snapshot.timestamp());
    if (obstacle.isPresent()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, obstacle.get());
    }
    return snapshot;
  }
}
