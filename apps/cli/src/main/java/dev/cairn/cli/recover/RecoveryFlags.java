package dev.cairn.cli.recover;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.UnixTimes;
import dev.cairn.cli.ctl.MetadataKeyFlag;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.cli.terminal.TimeFlag;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.RecoveryRequest;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.pd.metadata.recovery.MetadataFile;
import dev.cairn.server.StoppedStore;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What the operator tells PD about the cluster to recover.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class RecoveryFlags {
  @Option(
      names = {"--cluster-id", "-cluster-id"},
      paramLabel = "ID",
      description = "The cluster's id. Default: that of the stores.")
  private long cluster;

  @Option(
      names = {"--alloc-id", "-alloc-id"},
      paramLabel = "N",
      description = "New ids exceed this one, as well as all ids that the stores hold.")
  private long allocId;

  @Option(
      names = "--timestamp",
      paramLabel = "TIME",
      converter = TimeFlag.Converter.class,
      description =
          "New timestamps exceed this time, as well as all that the stores hold: "
              + TimeArgument.FORMS
              + ".")
  private @Nullable TimeFlag timestamp;

  @Option(
      names = {"--from-old-member", "-from-old-member"},
      description = "PD has the cluster's metadata, which may lag: bring it up to the stores.")
  private boolean fromOldMember;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description = "Restore the metadata that `cairn ctl metadata save` wrote.")
  private @Nullable Path file;

  @Mixin private final MetadataKeyFlag key = new MetadataKeyFlag();

  @Option(
      names = "--store-dirs",
      paramLabel = "DIR[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "Data directories of stopped stores, to read instead of waiting for them.")
  private List<Path> storeDirs = List.of();

  @Option(
      names = "--store-config",
      paramLabel = "FILE",
      description = "A store's configuration, whose [security.encryption] decrypts --store-dirs.")
  private @Nullable Path storeConfig;

  @Option(
      names = "--gone-stores",
      paramLabel = "ID[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "All stores that are lost. They can never join the cluster again.")
  private List<Long> goneStores = List.of();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME=ID",
      description = "The name of a keyspace whose record is lost. Repeatable.")
  private Map<String, Integer> keyspaces = new HashMap<>();

  @Option(
      names = "--allow-missing-ranges",
      description = "Finish although no store has a replica of some keys.")
  private boolean allowMissingRanges;

  @Option(
      names = "--allow-future-timestamp",
      description = "Accept a timestamp more than a day ahead of PD's clock. Cannot be undone.")
  private boolean allowFutureTimestamp;

  /// Whether these are the flags that upstream's tool needs, which does not wait for the stores.
  boolean givesIds() {
    return cluster != 0 && allocId != 0;
  }

  /// The request to PD. Throws [CairnException] if a value or the file is invalid.
  RecoveryApi.Start start() {
    var names = new HashMap<Integer, String>();
    keyspaces.forEach((name, id) -> {
      if (names.put(id, name) != null) {
        throw new CairnException(ErrorCode.CONFIG_INVALID, "--keyspace names id " + id + " twice");
      }
    });
    try {
      var request =
          new RecoveryRequest(
              fromOldMember,
              cluster,
              allocId,
              timestamp == null ? 0 : UnixTimes.refuse(timestamp.resolve(TimeArgument::localTs)),
              Set.copyOf(goneStores),
              names,
              allowMissingRanges,
              allowFutureTimestamp);
      return new RecoveryApi.Start(request, file == null ? "" : read(file));
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(e.getMessage()), e);
    }
  }

  private String read(Path path) {
    try (var in = Files.newInputStream(path)) {
      byte[] bytes = key.decrypt(in.readNBytes(MetadataFile.BYTES_MAX + 1), path);
      var _ = MetadataFile.decode(bytes, path.toString());
      return Base64.getEncoder().encodeToString(bytes);
    } catch (IOException e) {
      var reason = e instanceof NoSuchFileException ? "no such file" : e.toString();
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot read " + path + ": " + reason, e);
    }
  }

  /// Surveys the stopped stores.
  List<StoreSurvey> surveys() {
    var sources =
        ConfigSourceBuilder.read(storeConfig, "--store-config").toArray(ConfigSource[]::new);
    var config = TikvDialect.INSTANCE.bind(StoreServerConfig.DEFAULT, new ArrayList<>(), sources);
    var encryption = config.security().encryption();
    return storeDirs.stream()
        .map(dir -> StoppedStore.survey(SystemEnv.create(), dir, encryption))
        .toList();
  }
}
