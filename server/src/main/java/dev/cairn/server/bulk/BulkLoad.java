package dev.cairn.server.bulk;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.admission.Admission;
import dev.cairn.server.error.ErrorMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ingests staged files into their Regions as a series of ordinary Raft writes. No follower needs
/// to have received the file, and an ingest can be repeated after a failure.
///
/// Clients send a Region's pairs to all of its stores but ask only the leader to ingest. The other
/// stores delete their files after [#KEPT]. A restart deletes all files.
///
/// Thread-safe.
public final class BulkLoad {
  private static final Logger LOG = LoggerFactory.getLogger(BulkLoad.class);
  private static final Duration KEPT = Duration.ofMinutes(15);

  private final Parts parts;
  private final Map<String, Staged> files = new ConcurrentHashMap<>();

  /// What the importer uses.
  ///
  /// @param pool reads staged files
  /// @param loop writes staged files
  /// @param hasRoom whether free disk space is above the reserve
  /// @param directory owned by the importer
  public record Parts(
      ReplicatedKv kv,
      Loops.Pool pool,
      Loop loop,
      Admission admission,
      BooleanSupplier hasRoom,
      Env env,
      Path directory) {}

  /// The location of a temporary file. The caller deletes the file.
  public record Scratch(Disk disk, Path path) {}

  /// A completely received file.
  private static final class Staged {
    /// The file offset up to which it has been ingested.
    private volatile long taken;
  }

  private BulkLoad(Parts parts) {
    this.parts = parts;
  }

  /// Empties the import directory and opens the importer.
  public static BulkLoad open(Parts parts) throws IOException {
    parts.env().disk().deleteRecursively(parts.directory());
    parts.env().disk().createDirectories(parts.directory());
    return new BulkLoad(parts);
  }

  private Path path(String file) {
    return parts.directory().resolve(file);
  }

  /// The thread that writes files, so that request threads do not wait for the disk.
  public Loop loop() {
    return parts.loop();
  }

  /// Whether the disk has space for files.
  public boolean hasRoom() {
    return parts.hasRoom().getAsBoolean();
  }

  /// Creates a staged file. The name must be new.
  public StagedFile begin(String name) throws IOException {
    return new StagedFile(parts.env().disk().openForWrite(path(name)));
  }

  /// A temporary file for use while the staged file `name` is written.
  public Scratch scratch(String name) {
    return new Scratch(parts.env().disk(), path(name + ".scratch"));
  }

  /// Completes a file and makes it available to [#ingest].
  public void finish(String name, StagedFile file) throws IOException {
    file.finish();
    file.close();
    var staged = new Staged();
    files.put(name, staged);
    parts.loop().schedule(KEPT, () -> forget(name, staged));
  }

  /// Deletes a file whose upload was aborted.
  public void abandon(String name, StagedFile file) throws IOException {
    file.close();
    parts.env().disk().delete(path(name));
  }

  /// Deletes the file, unless a newer one has taken its name.
  private void forget(String name, Staged staged) {
    if (files.remove(name, staged)) {
      try {
        parts.env().disk().delete(path(name));
      } catch (IOException failed) {
        LOG.atWarn()
            .addKeyValue("file", path(name))
            .addKeyValue("reason", failed)
            .log("Cannot delete an unused import file; it will be deleted at the next start");
      }
    }
  }

  /// Ingests the files. `done` receives null on success, or the error.
  public void ingest(
      RegionContext context, Collection<String> names, Consumer<@Nullable Error> done) {
    if (!parts.admission().tryEnter(StagedFile.PIECE_BYTES)) {
      done.accept(ErrorMapper.regionError(parts.admission().busy()));
      return;
    }
    new Ingestion(
            context,
            new ArrayDeque<>(names),
            error -> {
              parts.admission().leave(StagedFile.PIECE_BYTES);
              done.accept(error);
            })
        .goOn();
  }

  /// Ingests the files of one request, one write at a time.
  private final class Ingestion implements Runnable {
    private final RegionContext context;
    private final ArrayDeque<String> left;
    private final Consumer<@Nullable Error> done;

    Ingestion(RegionContext context, ArrayDeque<String> left, Consumer<@Nullable Error> done) {
      this.context = context;
      this.left = left;
      this.done = done;
    }

    void goOn() {
      if (!parts.pool().tryExecute(this)) {
        done.accept(ErrorMapper.regionError(parts.admission().busy()));
      }
    }

    @Override
    public void run() {
      var name = left.peek();
      if (name == null) {
        done.accept(null);
        return;
      }
      var staged = files.get(name);
      if (staged == null) {
        fail("import file " + name + " not found or expired; upload it again");
        return;
      }
      try (Disk.File file = parts.env().disk().openForRead(path(name))) {
        var piece = StagedFile.read(file, staged.taken);
        if (piece == null) {
          left.remove();
          forget(name, staged);
          goOn();
        } else {
          parts
              .kv()
              .write(
                  context,
                  new WriteCommand.Mutate(piece.changes()),
                  outcome -> hear(outcome, staged, piece.next()));
        }
      } catch (IOException broken) {
        fail("cannot read import file " + name + ": " + broken);
      }
    }

    private void hear(WriteOutcome outcome, Staged staged, long next) {
      if (outcome instanceof WriteOutcome.Refused(var error)) {
        done.accept(ErrorMapper.regionError(error));
      } else {
        staged.taken = next;
        goOn();
      }
    }

    private void fail(String why) {
      done.accept(Error.newBuilder().setMessage(why).build());
    }
  }
}
