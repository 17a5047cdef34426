package dev.cairn.store.ingest;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.command.IngestCommand;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.snapshot.SnapshotBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A store's files of ingests. Thread-safe; the methods that throw [IOException] block.
///
/// ```
/// REGION-ID-NONCE/data-N.sst    complete and durable; the numbers are hexadecimal
/// NONCE.tmp/                    being written or deleted
/// ```
public final class IngestFiles {
  private static final Pattern NAME =
      Pattern.compile("([0-9a-f]{1,16})-([0-9a-f]{1,16})-[0-9a-f]+");

  /// Files stay for this many log compaction intervals after their last use. That is the time for
  /// their entry to be proposed, and for a follower to catch up without a snapshot.
  private static final int RETENTION_INTERVALS = 20;

  private final PeerServices services;
  private final Env env;
  private final Disk disk;
  private final Path root;
  private final Map<Name, Stored> stored = new ConcurrentHashMap<>();

  private record Name(long region, long id) {}

  /// @param entry at or after the position of the files' entry; NONE while no log here has it
  private record Stored(Path directory, ApplyState entry, long usedNanos) {}

  public IngestFiles(PeerServices services, Env env, Path root) {
    this.services = services;
    this.env = env;
    this.disk = env.disk();
    this.root = root;
  }

  /// Finds the files of earlier runs. Call it before any peer is opened.
  public void recover() throws IOException {
    disk.createDirectories(root);
    // The last run may have ended between a rename and its sync.
    disk.syncDirectory(root);
    for (var child : disk.list(root)) {
      var parts = NAME.matcher(child);
      if (parts.matches()) {
        long region = Long.parseUnsignedLong(parts.group(1), 16);
        long last = services.log().lastIndex(region);
        var entry =
            last == 0 ? ApplyState.NONE : new ApplyState(last, services.log().term(region, last));
        register(
            new Name(region, Long.parseUnsignedLong(parts.group(2), 16)),
            root.resolve(child),
            entry);
      } else {
        disk.deleteRecursively(root.resolve(child));
      }
    }
  }

  /// A path that is not in use. The next start deletes what is left there.
  Path temporaryPath() {
    return root.resolve("%x.tmp".formatted(env.random().nextLong()));
  }

  /// Takes over a directory of synced files, and makes it durable.
  void add(long region, IngestCommand command, Path directory) throws IOException {
    var target = root.resolve("%x-%x-%x".formatted(region, command.id(), env.random().nextLong()));
    disk.syncDirectory(directory);
    disk.rename(directory, target);
    disk.syncDirectory(root);
    register(new Name(region, command.id()), target, ApplyState.NONE);
  }

  private void register(Name name, Path directory, ApplyState entry) throws IOException {
    if (stored.putIfAbsent(name, new Stored(directory, entry, now())) != null) {
      delete(List.of(directory));
    }
  }

  /// Throws unless `directory` has exactly the content that `command` describes.
  void verify(IngestCommand command, Path directory) throws IOException {
    for (int i = 0; i < command.files().size(); i++) {
      var expected = command.files().get(i);
      var path = ReceivedSnapshot.fileIn(directory, i);
      if (!describe(expected.family(), path).equals(expected)) {
        throw new IOException(path + " has the wrong size or checksum");
      }
    }
  }

  IngestCommand.File describe(ColumnFamily family, Path path) throws IOException {
    try (var file = disk.openForRead(path)) {
      return new IngestCommand.File(family, file.size(), SnapshotBuilder.checksum(file));
    }
  }

  /// The directory of the files, which stays for the retention time at least; null if there is
  /// none.
  @Nullable Path use(long region, IngestCommand command) {
    var found =
        stored.computeIfPresent(
            new Name(region, command.id()),
            (_, old) -> new Stored(old.directory(), old.entry(), now()));
    return found == null ? null : found.directory();
  }

  /// Keeps the files for their entry at this position. Returns false if they are not here.
  boolean pin(long region, IngestCommand command, ApplyState entry) {
    return stored.computeIfPresent(
            new Name(region, command.id()), (_, old) -> new Stored(old.directory(), entry, now()))
        != null;
  }

  /// Deletes the files that are no longer needed. Returns whether a flush would release more.
  boolean collect() throws IOException {
    long retentionNanos =
        RETENTION_INTERVALS * services.raftstore().raftLogGcTickInterval().toNanos();
    var unused = new ArrayList<Path>();
    boolean needsFlush = false;
    for (var candidate : List.copyOf(stored.entrySet())) {
      long region = candidate.getKey().region();
      var files = candidate.getValue();
      if (now() - files.usedNanos() < retentionNanos) {
        continue;
      }
      if (isDestroyed(region)
          || isSettled(
              files.entry(), LocalStateStorage.appliedDurably(services.engine(), region))) {
        // Fails if they have been used meanwhile.
        if (stored.remove(candidate.getKey(), files)) {
          unused.add(files.directory());
        }
      } else {
        needsFlush |=
            isSettled(files.entry(), LocalStateStorage.applied(services.engine(), region));
      }
    }
    delete(unused);
    return needsFlush;
  }

  /// A peer's log is deleted only after its removal or merge is durable.
  private boolean isDestroyed(long region) {
    return services.regions().get(region) == null && services.log().lastIndex(region) == 0;
  }

  /// Whether the entry is applied or never will be: no entry follows one of a later term.
  private static boolean isSettled(ApplyState entry, ApplyState applied) {
    return applied.index() >= entry.index() || applied.term() > entry.term();
  }

  /// Renames first, so that a crash cannot leave a directory that looks complete and is not.
  private void delete(List<Path> directories) throws IOException {
    var renamed = new ArrayList<Path>();
    for (var directory : directories) {
      if (disk.exists(directory)) {
        renamed.add(temporaryPath());
        disk.rename(directory, renamed.getLast());
      }
    }
    if (!renamed.isEmpty()) {
      disk.syncDirectory(root);
    }
    for (var directory : renamed) {
      disk.deleteRecursively(directory);
    }
  }

  private long now() {
    return env.clock().monotonicNanos();
  }
}
