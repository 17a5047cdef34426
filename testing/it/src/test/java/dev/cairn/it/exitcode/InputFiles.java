package dev.cairn.it.exitcode;

import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The files under `$IN` that the rows read.
final class InputFiles {
  private InputFiles() {}

  static void create(Path directory) throws IOException {
    Files.writeString(directory.resolve("raw.jsonl"), "{\"key\":\"r/import\",\"value\":\"v\"}\n");
    Files.writeString(directory.resolve("txn.jsonl"), "{\"key\":\"t/import\",\"value\":\"v\"}\n");
    Files.writeString(
        directory.resolve("rule.json"),
        "{\"group_id\":\"extra\",\"id\":\"a?b\",\"role\":\"learner\",\"count\":1}");
    Files.copy(Path.of("../../clients/examples/functions/pop.wat"), directory.resolve("pop.wat"));
    try (var source = RealCluster.withStores(1).inProcess().start()) {
      var target =
          new Target(source.pdAddresses(), "", Map.of("$IN", directory.toString()), List.of());
      for (var line :
          List.of(
              "log start --storage $IN/log",
              "txn put k in-full",
              "backup full --storage $IN/full",
              "txn put k in-log",
              "log flush")) {
        Command.cairn(target.arguments(line, RealCluster.DEADLINE.toSeconds())).assertSuccess();
      }
    }
  }
}
