package dev.cairn.cli.cluster;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.cluster.control.PrometheusFiles;
import dev.cairn.cluster.ssh.TopologyFile;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Parameters;

/// The topology file of a command.
final class TopologyArgument {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(index = "0", paramLabel = "FILE", description = "The topology file.")
  private Path path = Path.of("");

  /// Also issues the certificates that are missing or expire soon.
  TopologyFile read(boolean mayCreateCa) {
    var file = TopologyFile.of(document(), base(), mayCreateCa);
    file.topology().prepareCredentials();
    return file;
  }

  PrometheusFiles prometheusFiles(TopologyFile file) {
    return new PrometheusFiles(
        file.topology(), base().resolve("prometheus"), String.valueOf(path.getFileName()));
  }

  /// Writes nothing.
  ///
  /// @param mayLackCa whether the cluster may be one that has not been deployed
  TopologyFile preview(boolean mayLackCa) {
    return mayLackCa
        ? TopologyFile.preview(document(), base())
        : TopologyFile.of(document(), base(), false);
  }

  private ConfigSource.Document document() {
    return (ConfigSource.Document) ConfigSourceBuilder.read(path, "the topology file").getFirst();
  }

  private Path base() {
    return Objects.requireNonNull(path.toAbsolutePath().getParent());
  }
}
