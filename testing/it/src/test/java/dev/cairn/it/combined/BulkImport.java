package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Keys that are ingested as files, in a keyspace that no other client uses.
final class BulkImport {
  private static final String LINES =
      IntStream.range(10_000, 15_000)
          .mapToObj(i ->
              "{\"key\":\"bulk/%d\",\"value\":\"%s\"}\n".formatted(i, "v".repeat(200 + i % 100)))
          .collect(Collectors.joining());

  private BulkImport() {}

  static void run(SecuredCluster cluster, Path home) throws IOException {
    var file = Files.writeString(home.resolve("bulk.jsonl"), LINES);
    cluster.cairnUntilDone("import", "--txn", "--ingest", "--keyspace", "DEFAULT", file.toString());
    assertThat(cluster.hasIngested()).isTrue();
  }

  static void assertPresent(SecuredCluster cluster) {
    var export =
        cluster.cairn("export", "--txn", "--quiet", "--keyspace", "DEFAULT", "--prefix", "bulk/");
    assertThat(export.contains(LINES)).as("the imported keys are complete").isTrue();
  }
}
