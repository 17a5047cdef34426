package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.tools.check.RegionCheck;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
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
    var path = path();
    if (key != null || id != null) {
      return show(path, RegionResponse.class, region -> lines(addRow(newTable(), region, false)));
    }
    if (flags().json()) {
      printJson(path);
    } else {
      var table = newTable();
      forEachListed(
          path,
          json -> addRow(table, PdJson.read(path, json, RegionResponse.class), !isUndecodable()));
      lines(table).forEach(this::say);
    }
    return Exit.OK;
  }

  private boolean isUndecodable() {
    return filter != null && filter.isUndecodable();
  }

  private void forEachListed(String path, Consumer<JsonNode> action) {
    http()
        .forEachRegion(
            path,
            json -> {
              if (!isUndecodable()
                  || UndecodableRegions.isOne(PdJson.read(path, json, RegionResponse.class))) {
                action.accept(json);
              }
            });
  }

  /// Prints nothing if PD refuses the request.
  private void printJson(String path) {
    var start = "{\n  \"regions\" : [ ";
    var count = new AtomicInteger();
    forEachListed(
        path,
        json -> {
          console().out().print(count.getAndIncrement() == 0 ? start : ", ");
          console().out().print(PdHttpClient.pretty(json).replace("\n", "\n  "));
        });
    say((count.get() == 0 ? start : " ") + "],\n  \"count\" : " + count + "\n}");
  }

  private static TextTable newTable() {
    return new TextTable(
        "ID", "START", "END", "EPOCH", "LEADER", "PEERS", "KEYS", "MIB", "STORE-NAMES");
  }

  private static List<String> lines(TextTable table) {
    return table.dropLastColumnIfEmpty().lines();
  }

  private TextTable addRow(TextTable table, RegionResponse region, boolean isListed) {
    var bounds = bounds(region, isListed);
    return table.row(
        region.id(),
        bounds.getFirst(),
        bounds.getLast(),
        "v%s c%s".formatted(region.epoch().version(), region.epoch().confVer()),
        region.leader().storeId() == 0 ? "-" : "store " + region.leader().storeId(),
        peers(region),
        region.approximateKeys(),
        region.approximateSize(),
        storeNames().pairs(region.storeIds()));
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

  private static List<String> bounds(RegionResponse region, boolean isListed) {
    var stored = UndecodableRegions.bounds(region);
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

  private static String peers(RegionResponse region) {
    var down = new HashMap<Long, String>();
    for (var entry : region.downPeers()) {
      down.put(entry.peer().storeId(), " (down " + entry.downSeconds() + " s)");
    }
    var out = new ArrayList<String>();
    for (var peer : region.peers()) {
      var role = peer.roleName().equals("Voter") ? "" : " (" + peer.roleName() + ")";
      out.add(peer.storeId() + role + down.getOrDefault(peer.storeId(), ""));
    }
    return "stores " + String.join(", ", out);
  }

  private int check() {
    var regionId = key == null ? id : (Long) http().get(path(), RegionResponse.class).id();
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
