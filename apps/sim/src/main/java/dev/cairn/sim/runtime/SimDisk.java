package dev.cairn.sim.runtime;

import dev.cairn.base.env.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A machine's disk, which outlives its processes. A power loss may drop everything that [Disk]
/// allows: unsynced content, and names in unsynced directories.
public final class SimDisk {
  private final SeededRandom random;
  private final SimDiskHealth health;
  private final SimDirectory root = new SimDirectory();
  private final List<NameChange> unsyncedChanges = new ArrayList<>();
  private final Set<Path> locked = new HashSet<>();

  /// An atomic change of directory entries. A null node removes the entry.
  record NameChange(List<DirectoryEntry> entries) {
    record DirectoryEntry(SimDirectory directory, String name, @Nullable SimInode node) {}

    boolean touches(SimDirectory directory) {
      return entries.stream().anyMatch(entry -> entry.directory() == directory);
    }

    void makeDurable() {
      for (var entry : entries) {
        var durable = entry.directory().durable();
        if (entry.node() == null) {
          durable.remove(entry.name());
        } else {
          durable.put(entry.name(), entry.node());
        }
      }
    }
  }

  SimDisk(SeededRandom random) {
    this.random = random;
    this.health = new SimDiskHealth(random.fork());
  }

  public SimDiskHealth health() {
    return health;
  }

  SeededRandom random() {
    return random;
  }

  Disk viewFor(SimProcess process) {
    return new ProcessDisk(this, process);
  }

  /// The total size of all files.
  public long usedBytes() {
    return root.bytes();
  }

  /// Drops a random part of the unsynced state. No process may be running.
  public void losePower() {
    for (var change : unsyncedChanges) {
      if (random.nextBoolean(0.5)) {
        change.makeDurable();
      }
    }
    unsyncedChanges.clear();
    root.losePower(random);
  }

  /// Erases everything.
  public void wipe() {
    root.names().clear();
    root.durable().clear();
    unsyncedChanges.clear();
  }

  /// Flips a random bit in a random file that `filter` accepts, at an offset where the damage must
  /// be detected ([SimFile#checkableSize]). Returns the file's path, or null if no file qualifies.
  public @Nullable Path flipBit(Predicate<Path> filter) {
    var files = new ArrayList<Path>();
    var contents = new ArrayList<SimFile>();
    visit(
        root,
        Path.of("/"),
        (path, file) -> {
          if (file.checkableSize() > 0 && filter.test(path)) {
            files.add(path);
            contents.add(file);
          }
        });
    if (files.isEmpty()) {
      return null;
    }
    int chosen = random.nextInt(files.size());
    var file = contents.get(chosen);
    file.flip(random.between(0, file.checkableSize() * 8L - 1));
    return files.get(chosen);
  }

  private static void visit(SimDirectory directory, Path path, BiConsumer<Path, SimFile> visitor) {
    directory
        .names()
        .forEach((name, node) -> {
          var below = path.resolve(name);
          switch (node) {
            case SimFile file -> visitor.accept(below, file);
            case SimDirectory inner -> visit(inner, below, visitor);
          }
        });
  }

  @Nullable SimInode find(Path path) {
    SimInode at = root;
    for (var name : path.toAbsolutePath()) {
      if (!(at instanceof SimDirectory directory)) {
        return null;
      }
      var next = directory.names().get(name.toString());
      if (next == null) {
        return null;
      }
      at = next;
    }
    return at;
  }

  /// Applies the change atomically; it becomes durable with the next directory sync.
  void change(NameChange change) {
    for (var entry : change.entries()) {
      var names = entry.directory().names();
      if (entry.node() == null) {
        names.remove(entry.name());
      } else {
        names.put(entry.name(), entry.node());
      }
    }
    unsyncedChanges.add(change);
  }

  void syncDirectory(SimDirectory directory) {
    var kept = new ArrayList<NameChange>();
    for (var change : unsyncedChanges) {
      if (change.touches(directory)) {
        change.makeDurable();
      } else {
        kept.add(change);
      }
    }
    unsyncedChanges.clear();
    unsyncedChanges.addAll(kept);
  }

  boolean lock(Path directory) {
    return locked.add(directory);
  }

  void unlock(Path directory) {
    locked.remove(directory);
  }

  void releaseLocks() {
    locked.clear();
  }
}
