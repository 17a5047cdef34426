package dev.cairn.it.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.net.port.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An AOT cache and the unpacked RocksDB library for child JVMs, without method profiles. The
/// training run pays off only over many starts, so the build enables it for the full tier, with
/// `-Dit.startup-cache=DIRECTORY`. Concurrent test JVMs share the directory.
final class StartupCache {
  private static @Nullable Path prepared;

  private StartupCache() {}

  /// The JVM options that use the cache, which the first call creates; none if it is not enabled.
  static synchronized List<String> jvmOptions(String classPath, boolean withLibrary) {
    var directory = System.getProperty("it.startup-cache", "");
    if (directory.isEmpty()) {
      return List.of();
    }
    if (prepared == null) {
      try {
        prepared = prepare(Path.of(directory), classPath);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    // A JVM whose options do not fit the cache runs without it, and must not print that.
    var options =
        new ArrayList<>(List.of("-XX:AOTCache=" + prepared, "-Xlog:aot=off", "-Xlog:cds=off"));
    // Compiling all that the training has used would take a quarter of the processor time of a
    // start.
    options.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining"));
    // At its own address, the processes share the cache without rewriting it.
    options.add("-XX:ArchiveRelocationMode=0");
    if (withLibrary) {
      options.add("-Djava.library.path=" + prepared.getParent());
    }
    return options;
  }

  private static Path prepare(Path directory, String classPath) throws IOException {
    Files.createDirectories(directory);
    var files = directory.resolve("files");
    var cache = files.resolve("cairn.aot");
    var stamp = files.resolve("inputs");
    var inputs = inputs(classPath);
    try (var lockFile = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
        var _ = lockFile.lock()) {
      if (!Files.exists(stamp) || !Files.readString(stamp).equals(inputs)) {
        Member.deleteTree(files);
        train(files, cache);
        // The servers of a drill or a playground look for caches with these names.
        Files.createLink(files.resolve("pd.aot"), cache);
        Files.createLink(files.resolve("store.aot"), cache);
        Files.writeString(stamp, inputs);
      }
    }
    return cache;
  }

  private static String inputs(String classPath) {
    var text = new StringBuilder(Runtime.version().toString());
    for (var entry : classPath.split(File.pathSeparator, -1)) {
      text.append('\n').append(entry).append(' ').append(new File(entry).lastModified());
    }
    return text.toString();
  }

  private static void train(Path files, Path cache) {
    var jvmOptions =
        List.of("-Xmx512m", "-Djava.io.tmpdir=" + files, "-XX:AOTCacheOutput=" + cache);
    var arguments =
        List.of(
            "playground",
            "--rehearse=" + files,
            "--pd-port=" + FreePorts.next(),
            "--store-port=" + FreePorts.nextRange(4),
            "--status-port=" + FreePorts.nextRange(4));
    try (var training =
        new CairnProcess("AOT training", files.resolve("training.log"), jvmOptions, arguments)) {
      training.start();
      assertThat(training.awaitExit(RealCluster.DEADLINE)).as(training.logTail(60)).isZero();
      assertThat(cache).as(training.logTail(60)).isNotEmptyFile();
    }
  }
}
