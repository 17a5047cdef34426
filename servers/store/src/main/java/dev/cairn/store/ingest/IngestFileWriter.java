package dev.cairn.store.ingest;

import dev.cairn.base.env.Env;
import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.command.IngestCommand;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.RegionCursors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Turns pairs into the files of an ingest. Blocks; thread-safe.
record IngestFileWriter(Engine engine, Env env, IngestFiles files) {
  private static final Comparator<Mutation.Put> KEY_ORDER =
      (one, other) -> Arrays.compareUnsigned(one.key(), other.key());

  /// Writes the files and adds them to [IngestFiles].
  IngestCommand write(Region region, List<Mutation.Put> pairs) throws IOException {
    var directory = files.temporaryPath();
    try {
      env.disk().createDirectories(directory);
      var written = new ArrayList<IngestCommand.File>();
      // Values come before the write records that make them visible.
      for (var family : RegionCursors.FAMILIES) {
        var sorted =
            pairs.stream().filter(pair -> pair.family() == family).sorted(KEY_ORDER).toList();
        if (!sorted.isEmpty()) {
          var path = ReceivedSnapshot.fileIn(directory, written.size());
          writeFile(sorted, path);
          written.add(files.describe(family, path));
        }
      }
      var command = new IngestCommand(region.epoch().version(), env.random().nextLong(), written);
      files.add(region.id(), command, directory);
      return command;
    } finally {
      env.disk().deleteRecursively(directory);
    }
  }

  /// The sort is stable, so the last of equal keys is the newest.
  private void writeFile(List<Mutation.Put> sorted, Path path) {
    try (var writer = engine.sstWriter(path)) {
      for (int i = 0; i < sorted.size(); i++) {
        var pair = sorted.get(i);
        if (i + 1 == sorted.size() || !Arrays.equals(pair.key(), sorted.get(i + 1).key())) {
          writer.put(DataKeys.encode(pair.key()), pair.value());
        }
      }
      writer.finish();
    }
  }
}
