package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.full.ManifestBuilder;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Writes, resumes, lists, verifies and reads the manifest of a [GeneratedBackup] of 100 TiB, in a
/// JVM with a small heap. It takes about five minutes; `-Dbackup.tebibytes=N` sets another size.
@Tag("soak")
@Timeout(900)
@SuppressWarnings("SystemOut") // It prints its measurements.
final class HugeManifestTest {
  private static final long TEBIBYTES = Long.getLong("backup.tebibytes", 100);
  private static final long DATA_BYTES = TEBIBYTES << 40;
  private static final int REGIONS = (int) (DATA_BYTES >> 28);
  private static final int REGIONS_PER_SAVE = 500;

  /// A prime, which scatters the order in which Regions finish.
  private static final long STRIDE = 7919;

  @TempDir private Path directory;

  @Test
  void eachStepFitsInASmallHeap() throws IOException, InterruptedException {
    runInJvm("take", "-Xmx256m");
    runInJvm("list", "-Xmx256m");
    runInJvm("restore", "-Xmx384m");
    runInJvm("verify", "-Xmx256m");
  }

  private void runInJvm(String step, String heap) throws IOException, InterruptedException {
    var output = directory.resolve("output");
    var child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-Dbackup.tebibytes=" + TEBIBYTES,
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                HugeManifestTest.class.getName(),
                directory.resolve("backup").toString(),
                step)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(child.waitFor()).as(Files.readString(output)).isZero();
      System.out.print(Files.readString(output));
    } finally {
      child.destroyForcibly();
    }
  }

  public static void main(String[] args) {
    try (var metadata = Storages.open(new StorageConfig(args[0], ""), SystemEnv.create())) {
      var backup = new GeneratedBackup(metadata, REGIONS);
      switch (args[1]) {
        case "take" -> take(backup);
        case "list" -> list(backup);
        case "restore" -> restore(backup);
        default -> verify(backup);
      }
    }
  }

  private static void list(GeneratedBackup backup) {
    var listed = BackupCatalog.list(_ -> backup).getFirst();
    assertThat(listed.state()).isEqualTo(BackupCatalog.State.COMPLETE);
    assertThat(listed.totals().dataBytes()).isEqualTo(DATA_BYTES);
    report("listed");
  }

  private static void verify(GeneratedBackup backup) {
    // It checks the whole manifest, and then stops at the hundredth generated file.
    assertThat(new BackupVerifier(backup).verify(_ -> {}))
        .hasSize(100)
        .allMatch(problem -> problem.contains("has 0 records"));
    report("verified");
  }

  private static void take(GeneratedBackup backup) {
    var location = new BackupLocation(backup);
    int interruptedAt = REGIONS / 2;
    add(backup, new ManifestBuilder(1, 100, 100), 0, interruptedAt);
    var resumed = location.resume(location.inspect(), 200);
    report("resumed");
    add(backup, resumed, interruptedAt, REGIONS);
    assertThat(resumed.gaps()).isEmpty();
    var manifest = location.finish(resumed, 300, List.of());
    assertThat(backup.largestWrite).isLessThan(128 << 10);
    report(
        "finished with %d parts, largest write %d bytes"
            .formatted(manifest.parts().size(), backup.largestWrite));
  }

  private static void add(GeneratedBackup backup, ManifestBuilder manifest, int from, int to) {
    var location = new BackupLocation(backup);
    location.claim(manifest.progress());
    for (int step = from; step < to; step++) {
      assertThat(manifest.add(backup.segment((int) (step * STRIDE % REGIONS)), RawFormat.V1))
          .isTrue();
      if (step % REGIONS_PER_SAVE == 0) {
        location.save(manifest);
      }
    }
    location.save(manifest);
  }

  private static void restore(GeneratedBackup backup) {
    var source = RestoreSource.full(backup);
    assertThat(RestoreLoader.size(source.parts())).isEqualTo(DATA_BYTES);
    assertThat(source.checkFilesExist()).isTrue();
    report("opened for a restore");
    int samples = 1024;
    for (int sample = 0; sample < samples; sample++) {
      source.read(source.parts().get(sample * (REGIONS / samples)), _ -> {});
    }
    assertThat(backup.dataReads).isEqualTo((long) samples * GeneratedBackup.FILES_PER_REGION);
  }

  private static void report(String step) {
    var memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    System.out.printf(
        "%d s, %d MiB live: %s%n",
        ManagementFactory.getRuntimeMXBean().getUptime() / 1000,
        memory.getHeapMemoryUsage().getUsed() >> 20,
        step);
  }
}
