package dev.cairn.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.history.ClaimFiles;
import dev.cairn.backup.history.DiskCounter;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.history.MachineId;
import dev.cairn.backup.history.OtherHistoryException;
import dev.cairn.backup.history.StoreClaims;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.ForwardingStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.feature.backup.BackupHistory;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.metadata.kv.MemoryMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcEtcd;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;
import kvproto.cairnpb.ClaimingStore;
import kvproto.cairnpb.StartLogTaskRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The claims of stores and PD's record of them, in copies of a cluster that share a log.
final class BackupClaimsTest {
  private static final long TASK = 1;

  private final Env env = SystemEnv.create();
  private final AtomicLong tso = new AtomicLong(100);
  private final MemoryStorage log = new MemoryStorage();

  @TempDir private Path dir;
  private Cluster original;

  /// PD's metadata and the stores' disk counters.
  private final class Cluster implements GcEtcd {
    final MetaStore meta = new MemoryMetaStore();
    Path disks = dir.resolve("disks-" + tso.incrementAndGet());
    String host = "host";
    Map<String, String> environment = Map.of();
    Path machineIdFile = dir.resolve("machine-id");
    String pdAddress = "pd";
    Runnable afterNextIssue = () -> {};
    LogBackupTasks tasks;
    BackupHistory history;

    void restartPd() {
      var gc =
          new GcStateManager(
              meta,
              env.clock(),
              new KeyspaceManager(meta, env.clock()),
              () -> FormatLevel.SUPPORTED,
              this);
      tasks = new LogBackupTasks(meta, env.clock(), gc, tso::incrementAndGet);
      history = new BackupHistory(meta, tasks, tso::incrementAndGet, env.random());
    }

    Cluster copy() throws IOException {
      var copy = new Cluster();
      meta.range(KeyRange.ALL, Integer.MAX_VALUE)
          .forEach(entry -> copy.meta.apply(new MetaBatch().put(entry.key(), entry.value())));
      try (var paths = Files.walk(disks)) {
        for (var path : paths.toList()) {
          Files.copy(path, copy.disks.resolve(disks.relativize(path)));
        }
      }
      copy.restartPd();
      return copy;
    }

    /// Claims the log from a new process of the store.
    void flush(long store) {
      flush(store, log);
    }

    void flush(long store, ExternalStorage storage) {
      var self = ClaimingStore.newBuilder().setId(store).setPlace(host).addPdAddresses(pdAddress);
      self.setMachineId(MachineId.of(environment, env.disk(), machineIdFile));
      new StoreClaims(
              this::answer,
              self::build,
              new DiskCounter(env.disk(), disks.resolve("store-" + store)))
          .claimLog(storage, TASK);
    }

    private ClaimResponse answer(ClaimRequest request) {
      var response = history.claimStorage(request);
      if (request.getIssue()) {
        var action = afterNextIssue;
        afterNextIssue = () -> {};
        action.run();
      }
      return response;
    }

    MemoryStorage backUp(MemoryStorage full) {
      HistoryFile.claimFullBackup(full, request -> history.claimFullBackup(request), true);
      return full;
    }

    /// Also checks that the second store begins no further history.
    void assertLogEnds(String cause) {
      assertThatThrownBy(() -> flush(1))
          .isInstanceOf(OtherHistoryException.class)
          .hasMessageContaining(cause);
      long id = BackupHistory.current(meta).getId();
      restartPd();
      assertThatThrownBy(() -> flush(2)).hasMessageContaining(cause);
      assertThatThrownBy(() -> tasks.resume(TASK)).hasMessageContaining(cause);
      assertThat(BackupHistory.current(meta).getId()).isEqualTo(id).isPositive();
    }

    void assertLogGoesOn() {
      flush(1);
      flush(2);
      assertThat(BackupHistory.current(meta).getId()).isZero();
    }

    @Override
    public void publishTxnSafePoint(GcScope scope, long timestamp) {}

    @Override
    public List<GcBarrier> minStartTimestamps(GcScope scope) {
      return List.of();
    }
  }

  @BeforeEach
  void startLog() throws IOException {
    Files.writeString(dir.resolve("machine-id"), "first\n");
    original = new Cluster();
    original.restartPd();
    original.tasks.start(
        StartLogTaskRequest.newBuilder()
            .setName("log")
            .setStorageUrl("/log")
            .setStartTs(TASK)
            .build());
    original.assertLogGoesOn();
  }

  @Test
  void restartsLostResponsesAndMovesOfSomeServersDoNotEndTheLog() {
    for (int round = 0; round < 5; round++) {
      original.afterNextIssue =
          () -> {
            throw new IllegalStateException("lost");
          };
      assertThatThrownBy(() -> original.flush(1)).hasMessage("lost");
      original.afterNextIssue =
          () -> {
            original.restartPd();
            original.flush(2);
          };
      original.assertLogGoesOn();
      original.host = "host-" + round;
      original.assertLogGoesOn();
      original.pdAddress = "pd-" + round;
      original.assertLogGoesOn();
    }
    assertThat(ClaimFiles.ofLog(log, TASK).list()).hasSizeLessThan(10);
  }

  @Test
  void aCopyThatIsBehindTheLogWritesNothing() throws IOException {
    var copy = original.copy();
    original.flush(2);
    var files = log.list("");

    copy.assertLogEnds("went back to a copy");

    assertThat(log.list("")).isEqualTo(files);
    original.assertLogGoesOn();
  }

  @Test
  void aCloneOnOtherServersLeavesTheLogEvenIfItWritesFirst() throws IOException {
    var clone = original.copy();
    clone.host = "staging";
    clone.pdAddress = "staging-pd";

    clone.assertLogEnds("may be a clone");

    assertThat(BackupHistory.current(clone.meta).getElsewhere()).isTrue();
    original.assertLogGoesOn();
  }

  @Test
  void aCloneBehindTheSamePdAddressLeavesTheLogToo() throws IOException {
    var clone = original.copy();
    clone.host = "staging";

    clone.assertLogEnds("may be a clone");
    original.assertLogGoesOn();
  }

  @Test
  void aCloneWithTheSameNamesOnOtherMachinesLeavesTheLogToo() throws IOException {
    var onHosts = original.copy();
    onHosts.machineIdFile = Files.writeString(dir.resolve("other-id"), "second\n");
    var inPods = original.copy();
    inPods.environment = Map.of(MachineId.VARIABLE, "claim");

    onHosts.assertLogEnds("may be a clone");
    inPods.assertLogEnds("may be a clone");
    original.assertLogGoesOn();
  }

  @Test
  void aStoreWithoutAMachineIdDoesNotHideAClone() throws IOException {
    var clone = original.copy();
    clone.machineIdFile = dir.resolve("missing");
    clone.flush(1);
    clone.environment = Map.of(MachineId.VARIABLE, "other");

    clone.assertLogEnds("may be a clone");
  }

  @Test
  void aMachineIdThatIsMissingForAWhileDoesNotEndTheLog() {
    for (var name : List.of("missing", "machine-id")) {
      original.restartPd();
      original.machineIdFile = dir.resolve(name);
      original.assertLogGoesOn();
    }
  }

  @Test
  void ofTwoCopiesThatClaimAtOnceOnlyOneSucceeds() throws IOException {
    var clone = original.copy();
    clone.afterNextIssue = () -> original.flush(2);

    clone.assertLogEnds("a clone of it has written");
  }

  @Test
  void storesThatGoBackWithoutPdEndTheLog() throws IOException {
    var earlier = original.copy().disks;
    original.assertLogGoesOn();
    original.disks = earlier;

    original.assertLogEnds("the data of store 1 went back");
  }

  /// Without the right to list a bucket, S3 also denies the read of a missing object.
  private static final class Unlistable extends ForwardingStorage {
    Unlistable() {
      super(new MemoryStorage());
    }

    @Override
    public byte[] read(String name) {
      return Optional.ofNullable(super.read(name))
          .orElseThrow(() -> new StorageException("access denied"));
    }

    @Override
    public List<String> list(String directory) {
      throw new StorageException("access denied");
    }
  }

  @Test
  void storesNeedNoRightToListTheLog() throws IOException {
    var bucket = new Unlistable();
    var copy = original.copy();

    original.flush(1, bucket);

    assertThatThrownBy(() -> copy.flush(1, bucket)).isInstanceOf(OtherHistoryException.class);
  }

  @Test
  void aFullBackupOfAnotherCopyIsNeitherCombinedWithTheLogNorResumed() throws IOException {
    var shared = original.backUp(new MemoryStorage());
    var copy = original.copy();
    var abandoned = original.backUp(new MemoryStorage());
    copy.assertLogGoesOn();

    HistoryFile.requireSame(shared, log);
    HistoryFile.requireSame(copy.backUp(new MemoryStorage()), log);
    assertThatThrownBy(() -> HistoryFile.requireSame(abandoned, log))
        .hasMessageContaining("different histories");
    assertThatThrownBy(() -> copy.backUp(abandoned)).hasMessageContaining("use another location");
    copy.assertLogGoesOn();
  }
}
