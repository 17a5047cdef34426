package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.check.RegionCheck;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl region`.
@Command(
    name = "region",
    description = {
      "Lists Regions, shows one, or checks their consistency.",
      "",
      "A list shows keys decoded and shortened. A single Region and --json show them as stored.",
      "",
      "--check queries PD and every store and reports gaps and overlaps in the key space,"
          + " missing, lagging and stale peers, and Regions without a leader. It also compares"
          + " checksums that all replicas of a Region compute at the same log index, and lists"
          + " the transactional keys whose records are damaged. Without --repair it changes"
          + " no data. It exits with 1 if it finds a problem.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl region --key greeting",
      "  cairn ctl region --state miss-peer",
      "  cairn ctl region --top writeflow --limit 5",
      "  cairn ctl region --check",
      "  cairn ctl region 4 --check --json"
    })
final class RegionCtl extends CtlSubcommand {
  private static final int HEAD_BYTES = 14;
  private static final int TAIL_BYTES = 6;

  @Parameters(arity = "0..1", paramLabel = "ID", description = "Region ID. Default: all Regions.")
  private @Nullable Long id;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "Only the Region that contains this key, in its stored encoding. \\xHH stands for any byte.")
  private @Nullable String key;

  @Option(names = "--hex", description = "Read --key as hexadecimal.")
  private boolean hex;

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable RegionFilterOptions filter;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "With --top: number of Regions to show. Default: ${DEFAULT-VALUE}.")
  private int limit = 16;

  @Option(names = "--check", description = "Run the consistency check instead of listing.")
  private boolean check;

  @Option(
      names = "--no-data",
      description = "With --check: check only metadata, without reading the replicas' data.")
  private boolean noData;

  @Option(
      names = "--repair",
      description =
          "With --check: remove the records that cannot be decoded, and delete the transactional keys whose value is lost.")
  private boolean repair;

  @Override
  public Integer call() {
    if (key != null && id != null) {
      throw usageError("specify an ID or --key, not both");
    }
    if (filter != null && (key != null || id != null || check)) {
      throw usageError("a Region filter cannot be combined with an ID, --key or --check");
    }
    if (noData && !check) {
      throw usageError("--no-data requires --check");
    }
    if (repair && (!check || noData)) {
      throw usageError("--repair requires --check, without --no-data");
    }
    return check ? check() : show();
  }

  private int show() {
    var listed = http().get(path());
    var response = filter == null ? listed : filter.filter(listed);
    var table =
        new TextTable(
            "ID", "START", "END", "EPOCH", "LEADER", "PEERS", "KEYS", "MIB", "STORE-NAMES");
    for (var region : response.has("regions") ? response.path("regions") : List.of(response)) {
      var epoch = region.path("epoch");
      var bounds =
          bounds(region, response.has("regions") && (filter == null || !filter.isUndecodable()));
      table.row(
          region.path("id").asText(),
          bounds.getFirst(),
          bounds.getLast(),
          "v%s c%s".formatted(epoch.path("version").asText(), epoch.path("conf_ver").asText()),
          region.path("leader").has("store_id")
              ? "store " + region.path("leader").path("store_id").asText()
              : "-",
          peers(region),
          region.path("approximate_keys").asText("0"),
          region.path("approximate_size").asText("0"),
          storeNames().pairs(storeIds(region)));
    }
    return show(response, table.dropLastColumnIfEmpty());
  }

  private static List<Long> storeIds(JsonNode region) {
    return region.path("peers").valueStream().map(peer -> peer.path("store_id").asLong()).toList();
  }

  private String path() {
    if (key != null) {
      var bytes = new KeyText(hex).parse(key, "key").toByteArray();
      return "/region/key/" + HexFormat.of().formatHex(bytes) + "?format=hex";
    }
    if (filter != null) {
      return filter.path(spec().commandLine(), limit, storeNames());
    }
    return id == null ? "/regions" : "/region/id/" + id;
  }

  private static List<String> bounds(JsonNode region, boolean isListed) {
    var stored =
        Stream.of("start_key", "end_key")
            .map(field -> Key.of(HexFormat.of().parseHex(region.path(field).asText())))
            .toList();
    boolean decodes = isListed && RegionBounds.decodeInOrder(stored);
    return stored.stream()
        .map(bound -> (decodes ? RegionBounds.decoded(bound) : bound).bytes())
        .map(key -> isListed ? shortened(key) : new KeyText(false).format(key))
        .map(text -> text.isEmpty() ? "(none)" : text)
        .toList();
  }

  private static String shortened(byte[] key) {
    var text = new KeyText(false);
    return key.length <= HEAD_BYTES + 2 * TAIL_BYTES
        ? text.format(key)
        : text.format(Arrays.copyOf(key, HEAD_BYTES))
            + "..."
            + text.format(Arrays.copyOfRange(key, key.length - TAIL_BYTES, key.length));
  }

  private static String peers(JsonNode region) {
    var down = new HashMap<String, String>();
    for (var entry : region.path("down_peers")) {
      down.put(
          entry.path("peer").path("store_id").asText(),
          " (down " + entry.path("down_seconds").asText() + " s)");
    }
    var out = new ArrayList<String>();
    for (var peer : region.path("peers")) {
      var role = peer.path("role_name").asText("Voter");
      var store = peer.path("store_id").asText();
      out.add(
          store + (role.equals("Voter") ? "" : " (" + role + ")") + down.getOrDefault(store, ""));
    }
    return "stores " + String.join(", ", out);
  }

  private int check() {
    var regionId = key == null ? id : (Long) http().get(path()).path("id").asLong();
    try (var cluster = flags().cluster().connect(1)) {
      var checker = new RegionCheck(cluster, this::note, flags().cluster().timeout(), regionId);
      var result = repair ? checker.runAndRepair() : checker.run(!noData);
      if (flags().json()) {
        say(PdHttpClient.pretty(result.json()));
      } else {
        result.lines().forEach(this::say);
      }
      return result.isConsistent() ? Exit.OK : Exit.FAILED;
    }
  }
}
