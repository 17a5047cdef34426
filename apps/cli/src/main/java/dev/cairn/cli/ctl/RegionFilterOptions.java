package dev.cairn.cli.ctl;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The mutually exclusive options that filter the list of Regions.
final class RegionFilterOptions {
  private static final List<String> STATES =
      List.of(
          "miss-peer",
          "extra-peer",
          "down-peer",
          "pending-peer",
          "offline-peer",
          "learner-peer",
          "empty-region");

  private static final List<String> TOP_METRICS =
      List.of("size", "keys", "writeflow", "readflow", "version", "confver");

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description = {
        "Only Regions in this state: miss-peer, extra-peer, down-peer, pending-peer,"
            + " offline-peer, learner-peer or empty-region."
      })
  private @Nullable String state;

  @Option(
      names = "--top",
      paramLabel = "METRIC",
      description = {
        "Only the top Regions by size, keys, writeflow, readflow, version or confver."
      })
  private @Nullable String top;

  @Option(
      names = "--store",
      paramLabel = "STORE",
      description = "Only Regions with a peer on the store with this ID or name.")
  private @Nullable String store;

  @Option(
      names = "--beside",
      paramLabel = "ID",
      description = "Only the Regions adjacent to this Region.")
  private @Nullable Long beside;

  @Option(
      names = "--undecodable",
      description = "Only Regions with a bound that transactional clients cannot decode.")
  private boolean undecodable;

  /// The PD API path for this filter. An invalid value is a usage error of `command`.
  String path(CommandLine command, int limit, StoreNames names) {
    if (undecodable) {
      return "/regions";
    }
    if (state != null) {
      return "/regions/check/" + oneOf(command, STATES, state);
    }
    if (top != null) {
      return "/regions/" + oneOf(command, TOP_METRICS, top) + "?limit=" + limit;
    }
    return store == null ? "/regions/sibling/" + beside : "/regions/store/" + names.id(store);
  }

  private static String oneOf(CommandLine command, List<String> known, String word) {
    if (!known.contains(word)) {
      throw new ParameterException(
          command, "'" + word + "' is not one of " + String.join(", ", known));
    }
    return word;
  }

  boolean isUndecodable() {
    return undecodable;
  }
}
