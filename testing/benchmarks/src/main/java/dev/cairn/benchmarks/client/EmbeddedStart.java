package dev.cairn.benchmarks.client;

import dev.cairn.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Times the start of an embedded cluster of three stores. The argument is the result file.
public final class EmbeddedStart {
  private EmbeddedStart() {}

  public static void main(String[] args) throws IOException {
    var lines = new ArrayList<String>();
    for (var which : List.of("first", "second")) {
      long start = System.nanoTime();
      try (var _ = EmbeddedCluster.start()) {
        lines.add(
            "%s embedded cluster of a JVM: %.1f s"
                .formatted(which, (System.nanoTime() - start) / 1e9));
      }
    }
    Files.write(Path.of(args[0]), lines);
  }
}
