package dev.cairn.server.feature.importer;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.BulkWrites;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import dev.cairn.server.raw.RawImports;
import dev.cairn.server.raw.RawWriteResult;
import dev.cairn.store.ingest.IngestSubmitter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ingests staged files into their Regions as a series of [BulkWrites]. No follower needs to have
/// received the file from the client, and an ingest can be repeated after a failure.
///
/// Clients send a Region's pairs to all of its stores but ask only the leader to ingest. The other
/// stores delete their files after [#RETENTION]. A restart deletes all files.
///
/// Thread-safe.
final class SstImporter {
  private static final Logger log = LoggerFactory.getLogger(SstImporter.class);
  private static final Duration RETENTION = Duration.ofMinutes(15);

  private final Dependencies dependencies;
  private final Map<String, StagedState> files = new ConcurrentHashMap<>();

  /// What the importer uses.
  ///
  /// @param pool reads staged files
  /// @param loop writes staged files
  /// @param hasDiskSpace whether free disk space is above the reserve
  /// @param directory owned by the importer
  record Dependencies(
      ReplicatedKv kv,
      WriteGuard guard,
      Loops.Pool pool,
      Loop loop,
      MemoryQuota quota,
      BooleanSupplier hasDiskSpace,
      Env env,
      Path directory) {}

  /// The location of a temporary file. The caller deletes the file.
  record TempFile(Disk disk, Path path) {}

  /// A completely received file.
  private static final class StagedState {
    private final boolean mayMeetTxnData;

    /// The file offset up to which it has been ingested.
    private volatile long ingestedOffset;

    /// Whether an ingest has timed out, as on a slow network. The rest then goes in ordinary
    /// writes.
    private volatile boolean timedOut;

    StagedState(boolean mayMeetTxnData) {
      this.mayMeetTxnData = mayMeetTxnData;
    }
  }

  private SstImporter(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /// Empties the import directory and opens the importer.
  static SstImporter open(Dependencies dependencies) throws IOException {
    dependencies.env().disk().deleteRecursively(dependencies.directory());
    dependencies.env().disk().createDirectories(dependencies.directory());
    return new SstImporter(dependencies);
  }

  private Path path(String file) {
    return dependencies.directory().resolve(file);
  }

  /// The thread that writes files, so that request threads do not wait for the disk.
  Loop loop() {
    return dependencies.loop();
  }

  /// Whether the disk has space for files.
  boolean hasDiskSpace() {
    return dependencies.hasDiskSpace().getAsBoolean();
  }

  /// Creates a staged file, in place of an earlier one of that name.
  StagedFile createFile(String name) throws IOException {
    var earlier = files.get(name);
    if (earlier != null) {
      deleteFile(name, earlier);
    }
    return new StagedFile(dependencies.env().disk().openForWrite(path(name)));
  }

  /// A temporary file for use while the staged file `name` is written.
  TempFile tempFile(String name) {
    return new TempFile(dependencies.env().disk(), path(name + ".scratch"));
  }

  /// Completes a file and makes it available to [#ingest].
  void finish(String name, StagedFile file, boolean mayMeetTxnData) throws IOException {
    file.finish();
    file.close();
    var staged = new StagedState(mayMeetTxnData);
    files.put(name, staged);
    dependencies.loop().schedule(RETENTION, () -> deleteFile(name, staged));
  }

  /// Deletes a file whose upload was aborted.
  void abandon(String name, StagedFile file) throws IOException {
    file.close();
    dependencies.env().disk().delete(path(name));
  }

  /// Deletes the file, unless a newer one has taken its name.
  private void deleteFile(String name, StagedState staged) {
    if (files.remove(name, staged)) {
      try {
        dependencies.env().disk().delete(path(name));
      } catch (IOException failed) {
        log.atWarn()
            .addKeyValue("file", path(name))
            .addKeyValue("reason", failed)
            .log("cannot delete an unused import file; it will be deleted at the next start");
      }
    }
  }

  /// Ingests the files. `done` receives null on success, or the error.
  void ingest(Context context, Collection<String> names, Consumer<@Nullable Error> done) {
    long ingestBytes = BulkWrites.ingestBytes(dependencies.kv(), dependencies.quota());
    long reserved = Math.max(StagedFile.BATCH_BYTES, ingestBytes);
    if (!dependencies.quota().tryAcquireWrite(reserved)) {
      done.accept(ErrorMapper.regionError(dependencies.quota().busyError()));
      return;
    }
    new IngestTask(
            context,
            new ArrayDeque<>(names),
            ingestBytes,
            error -> {
              dependencies.quota().releaseWrite(reserved);
              done.accept(error);
            })
        .scheduleNext();
  }

  /// Ingests the files of one request, one write at a time.
  private final class IngestTask implements Runnable {
    private final Context context;
    private final ArrayDeque<String> remaining;
    private final long ingestBytes;
    private final Consumer<@Nullable Error> done;

    IngestTask(
        Context context,
        ArrayDeque<String> remaining,
        long ingestBytes,
        Consumer<@Nullable Error> done) {
      this.context = context;
      this.remaining = remaining;
      this.ingestBytes = ingestBytes;
      this.done = done;
    }

    void scheduleNext() {
      if (!dependencies.pool().tryExecute(this)) {
        done.accept(ErrorMapper.regionError(dependencies.quota().busyError()));
      }
    }

    @Override
    public void run() {
      var name = remaining.peek();
      if (name == null) {
        done.accept(null);
        return;
      }
      var staged = files.get(name);
      if (staged == null) {
        fail("import file " + name + " not found or expired; upload it again");
        return;
      }
      try (Disk.File file = dependencies.env().disk().openForRead(path(name))) {

        var batch =
            StagedFile.readJoined(file, staged.ingestedOffset, staged.timedOut ? 0 : ingestBytes);
        if (batch == null) {
          remaining.remove();
          deleteFile(name, staged);
          scheduleNext();
        } else {
          write(batch, staged, !staged.timedOut && file.size() > BulkWrites.WRITE_BYTES_MAX);
        }
      } catch (IOException failure) {
        fail("cannot read import file " + name + ": " + failure);
      }
    }

    /// Each write is admitted on its own, so that a long import does not delay a write fence.
    private void write(StagedFile.StagedBatch batch, StagedState staged, boolean asFiles) {
      var keys =
          WrittenKeys.of(
              batch.changes(), change -> UnsafeByteOperations.unsafeWrap(change.firstKey()));
      switch (dependencies.guard().admit(context, keys)) {
        case WriteGuard.Admitted admitted ->
            admitted.<RawWriteResult>run(
                result -> onWritten(result, staged, batch.next()),
                written -> submit(batch.changes(), staged, asFiles, written::send));
        case WriteGuard.Refused(var reason) -> fail(reason);
        case WriteGuard.NotReady(var error) -> done.accept(ErrorMapper.regionError(error));
      }
    }

    private void submit(
        List<Mutation> changes,
        StagedState staged,
        boolean asFiles,
        Consumer<RawWriteResult> written) {
      var kv = dependencies.kv();
      var leader = RegionRequests.leaderContext(context);
      if (staged.mayMeetTxnData) {
        RawImports.write(kv, leader, changes, asFiles, written);
      } else {
        BulkWrites.write(
            kv, leader, changes, asFiles, outcome -> written.accept(RawWriteResult.of(outcome)));
      }
    }

    private void onWritten(RawWriteResult result, StagedState staged, long next) {
      if (result.rejection() != null) {
        fail(result.rejection());
      } else if (result.outcome() instanceof WriteOutcome.Refused(var error)) {
        if (error.equals(IngestSubmitter.TIMED_OUT)) {
          staged.timedOut = true;
        }
        done.accept(ErrorMapper.regionError(error));
      } else {
        staged.ingestedOffset = next;
        scheduleNext();
      }
    }

    private void fail(String reason) {
      done.accept(Error.newBuilder().setMessage(reason).build());
    }
  }
}
