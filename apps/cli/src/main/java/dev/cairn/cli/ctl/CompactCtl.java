package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.store.region.DataKeys;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import kvproto.debugpb.BottommostLevelCompaction;
import kvproto.debugpb.CompactRequest;
import kvproto.debugpb.DB;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `cairn ctl compact`.
@Command(
    name = "compact",
    description = {
      "Rewrites the stores' data files to free the space of deleted data.",
      "",
      "It works on one store at a time and prints the size of each column family's files before"
          + " and after. The stores keep serving, but their disks are busy. --timeout does not"
          + " limit a compaction; interrupting the command cancels it.",
      "",
      "Old transactional versions are freed only after GC, and expired pairs only after the"
          + " store has deleted them.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl compact",
      "  cairn ctl compact --store 4 --cf default --from log/ --to log0",
      "  cairn ctl compact --txn --from orders/ --to orders0"
    })
final class CompactCtl extends CtlSubcommand {
  private static final List<String> FAMILIES = List.of("default", "lock", "write");
  private static final int THREADS_MAX = 64;
  private static final double MEBIBYTE = 1 << 20;

  @Option(
      names = "--store",
      paramLabel = "STORE",
      description = "ID or name of the store to compact. Default: all stores.")
  private @Nullable String store;

  @Option(
      names = {"-d", "--db"},
      paramLabel = "DB",
      description = "Accepted as in tikv-ctl; only kv exists.")
  private String db = "kv";

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Option(
      names = {"-c", "--cf"},
      paramLabel = "NAME[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "Column families: default, lock, write or raft. Default: all but raft.")
  private List<String> families = new ArrayList<>();

  @Option(
      names = {"-f", "--from"},
      paramLabel = "KEY",
      description = "Start of the range, without tikv-ctl's prefix z. \\xHH stands for any byte.")
  private String from = "";

  @Option(
      names = {"-t", "--to"},
      paramLabel = "KEY",
      description = "End of the range, exclusive.")
  private String to = "";

  @Option(names = "--hex", description = "Read keys as hexadecimal.")
  private boolean hex;

  @Option(names = "--txn", description = "--from and --to are transactional keys.")
  private boolean txn;

  @Option(
      names = "--keyspace",
      paramLabel = "ID",
      description =
          "API V2 only: keyspace of the range, which holds raw keys unless --txn is given.")
  private @Nullable Integer keyspace;

  @Option(
      names = {"-n", "--threads"},
      paramLabel = "N",
      description = "Threads per store. Default: 1.")
  private int threads = 1;

  @Option(
      names = {"-b", "--bottommost"},
      paramLabel = "MODE",
      description =
          "skip leaves the files of the lowest level alone, which is faster and may free less. default and force rewrite them.")
  private String bottommost = "default";

  @Override
  public Integer call() {
    var requests = requests();
    var stores = stores();
    int exit = Exit.OK;
    var response = JsonNodeFactory.instance.arrayNode();
    var table = new TextTable("STORE", "CF", "BEFORE", "AFTER", "NAME");
    try (var cluster = flags().cluster().connect(1)) {
      for (var target : stores.entrySet()) {
        long id = target.getKey();
        var compactor =
            new StoreCompactor(
                id, cluster.channels().channel(target.getValue()), flags().cluster().timeout());
        try {
          for (var request : requests) {
            note("compacting %s on %s".formatted(request.getCf(), storeNames().describe(id)));
            var sizes = compactor.compact(request);
            table.row(
                id,
                request.getCf(),
                size(sizes.beforeBytes()),
                size(sizes.afterBytes()),
                storeNames().name(id));
            response
                .addObject()
                .put("store", id)
                .put("cf", request.getCf())
                .put("before_bytes", sizes.beforeBytes())
                .put("after_bytes", sizes.afterBytes());
          }
        } catch (CairnException failure) {
          note(String.valueOf(failure.getMessage()));
          exit = Exit.FAILED;
        }
      }
    }
    int shown = show(response, table.dropLastColumnIfEmpty());
    return exit == Exit.OK ? shown : exit;
  }

  private static String size(long bytes) {
    return String.format(Locale.ROOT, "%,.1f MiB", bytes / MEBIBYTE);
  }

  /// The addresses of the chosen stores, by ID.
  private SortedMap<Long, String> stores() {
    String host = spec().parent().userObject() instanceof CtlCommand ctl ? ctl.host() : "";
    if (store != null && !host.isEmpty()) {
      throw usageError("specify either --store or --host");
    }
    Long chosen = store == null ? null : storeNames().id(store);
    var found = new TreeMap<Long, String>();
    for (var entry : http().stores()) {
      long id = entry.store().id();
      String address = entry.store().address();
      if ((chosen == null || chosen == id) && (host.isEmpty() || host.equals(address))) {
        found.put(id, address);
      }
    }
    if (found.isEmpty()) {
      String wanted = host.isEmpty() ? "stores yet" : "store at " + host;
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the cluster has no " + (store == null ? wanted : "store " + store));
    }
    return found;
  }

  private List<CompactRequest> requests() {
    if (!db.equals("kv")) {
      throw usageError("--db must be kv; the Raft log frees its space by itself");
    }
    if (threads < 1 || threads > THREADS_MAX) {
      throw usageError("--threads must be between 1 and " + THREADS_MAX);
    }
    var range = range();
    var request =
        CompactRequest.newBuilder()
            .setDb(DB.KV)
            .setFromKey(ByteString.copyFrom(range.start().bytes()))
            .setToKey(ByteString.copyFrom(range.end().bytes()))
            .setThreads(threads)
            .setBottommostLevelCompaction(bottommostMode());
    return families(range).stream().map(family -> request.setCf(family).build()).toList();
  }

  private BottommostLevelCompaction bottommostMode() {
    return switch (bottommost) {
      case "default", "force" -> BottommostLevelCompaction.Force;
      case "skip" -> BottommostLevelCompaction.Skip;
      default -> throw usageError("--bottommost must be default, skip or force");
    };
  }

  private List<String> families(KeyRange range) {
    for (String family : families) {
      if (!FAMILIES.contains(family) && !family.equals("raft")) {
        throw usageError(
            "unknown column family '%s'; use default, lock, write or raft".formatted(family));
      }
    }
    if (families.contains("raft") && !range.equals(KeyRange.ALL)) {
      throw usageError("the column family raft holds no client keys, so it takes no range");
    }
    return families.isEmpty() ? FAMILIES : families.stream().distinct().toList();
  }

  /// The range in engine keys.
  private KeyRange range() {
    var format = StoredKeyFormat.of(spec().commandLine(), txn, keyspace);
    if (from.isEmpty() && to.isEmpty() && keyspace == null) {
      return KeyRange.ALL;
    }
    var text = new KeyText(hex);
    var start = Key.of(format.encode(text.parse(from, "--from")).toByteArray());
    var end =
        Key.of((to.isEmpty() ? format.end() : format.encode(text.parse(to, "--to"))).toByteArray());
    if (!end.isEmpty() && start.compareTo(end) >= 0) {
      throw usageError("--from must be less than --to");
    }
    return DataKeys.encode(new KeyRange(start, end));
  }
}
