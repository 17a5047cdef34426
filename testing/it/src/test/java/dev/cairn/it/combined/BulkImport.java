package dev.cairn.it.combined;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Keys that are ingested as files, in a keyspace that no other client uses, and a copy of them
/// that is made with BR's backup and restore.
final class BulkImport {
  private static final String LINES =
      IntStream.range(10_000, 15_000)
          .mapToObj(i ->
              "{\"key\":\"bulk/%d\",\"value\":\"%s\"}\n".formatted(i, "v".repeat(200 + i % 100)))
          .collect(Collectors.joining());

  private BulkImport() {}

  static void run(SecuredSite cluster, Path home) throws IOException {
    var file = Files.writeString(home.resolve("bulk.jsonl"), LINES);
    cluster.cairnUntilDone("import", "--txn", "--ingest", "--keyspace", "DEFAULT", file.toString());
    assertThat(cluster.hasIngested()).isTrue();
    copyWithBr(cluster, home);
  }

  private static void copyWithBr(SecuredSite cluster, Path home) {
    var keyspace = ByteString.fromHex("78000000");
    var source = keyspace.concat(copyFromUtf8("bulk/"));
    var rule = BrClient.rule(source, keyspace.concat(copyFromUtf8("copy/")));
    var storage = BrStorage.local(home.resolve("br-backup"));
    try (var br = cluster.br()) {
      var meta = br.backUpTables(storage, List.of(source), 0);
      br.restoreTables(storage, meta, List.of(rule));
      br.verify(meta, rule);
    }
  }

  static void deleteAndUndo(SecuredSite cluster, long now) {
    var before = Long.toString(now);
    assertThat(cluster.cairn("txn", "delete", "--prefix", "bulk/")).contains("Keys deleted: 5,000");
    assertThat(cluster.cairn("undo", "--prefix", "bulk/", "--at", before, "--yes"))
        .contains("Keys to restore: 5,000");
    assertPresent(cluster);
  }

  static void assertPresent(SecuredSite cluster) {
    for (var prefix : List.of("bulk/", "copy/")) {
      var export =
          cluster.cairn("export", "--txn", "--quiet", "--keyspace", "DEFAULT", "--prefix", prefix);
      assertThat(export.contains(LINES.replace("bulk/", prefix)))
          .as("the keys with the prefix %s are complete", prefix)
          .isTrue();
    }
  }
}
