package dev.cairn.it.life;

/// The kinds of operation. Raw and transactional writes follow each one.
enum Step {
  CREATE_KEYSPACE(4),
  ARCHIVE_KEYSPACE(2),
  DELETE_RAW_RANGE(2),
  /// `KvDeleteRange`.
  DELETE_TXN_RANGE(1),
  /// `UnsafeDestroyRange`.
  DESTROY_TXN_RANGE(1),
  SPLIT(1),
  PAUSE_LOG(3),
  RESUME_LOG(6),
  RUN_SCHEDULE(3),
  /// Shortens the retention until all existing backups are deleted.
  EXPIRE_BACKUPS(2),
  CHANGE_MASTER_KEY(1),
  CHANGE_BACKUP_KEY(1),
  CRASH(1),
  /// `--force-new-cluster`, then `pd-recover --from-old-member`.
  RECOVER_PD_FROM_MEMBER(1),
  RECOVER_PD_FROM_FILE(1),
  RECOVER_PD_FROM_STORES(1),
  /// Stops the cluster, and copies all data directories.
  TAKE_COPY(3),
  GO_BACK_TO_COPY(12),
  /// Restores the latest state into a new cluster, and continues there.
  RESTORE(1),
  /// Replicates to a new standby, cuts over, and continues there.
  CUT_OVER(1);

  /// Its relative frequency among the steps that are possible.
  final int weight;

  Step(int weight) {
    this.weight = weight;
  }

  boolean replacesCluster() {
    return this == RESTORE || this == CUT_OVER;
  }

  /// Whether the log runs afterwards, even if it was paused.
  boolean endsPause() {
    return switch (this) {
      case RESUME_LOG,
          CHANGE_BACKUP_KEY,
          RECOVER_PD_FROM_MEMBER,
          RECOVER_PD_FROM_FILE,
          RECOVER_PD_FROM_STORES,
          GO_BACK_TO_COPY ->
          true;
      default -> replacesCluster();
    };
  }

  /// Whether the recoverable window must still begin where it did.
  boolean keepsWindow() {
    return this == RESUME_LOG || !(endsPause() || this == EXPIRE_BACKUPS);
  }
}
