package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.net.port.FreePorts;
import dev.cairn.tools.bench.RawWorkloadSpec;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// PD and three store processes on loopback, with default settings apart from the memory limit.
///
/// @param pd PD's address
record CairnCluster(Processes processes, String pd) {
  private static final List<String> STORES = List.of("store1", "store2", "store3");
  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(3);

  /// ZGC logs its pauses only with the tag `phases`.
  private static final String GC_LOG = " -Xlog:gc,gc+phases:file=%s.gc:timemillis:filecount=0";

  private static final Pattern GC_PAUSE =
      Pattern.compile("(?m)^\\[(\\d+)ms\\].* Pause .* ([\\d.]+)ms$");

  /// Returns once every Region has three replicas.
  static CairnCluster start(Settings settings, Processes processes, String storeFlags)
      throws IOException, InterruptedException {
    var pd = freeAddress();
    var launcher = settings.serverLauncher();
    processes.start("pd", command(launcher, "pd --data-dir pd --client-urls http://" + pd));
    for (var store : STORES) {
      var flags =
          "store --data-dir %s --pd %s --addr %s --status-addr %s --set memory-usage-limit=%dMiB %s"
              .formatted(
                  store, pd, freeAddress(), freeAddress(), settings.memoryLimitMib(), storeFlags);
      var options = System.getenv().getOrDefault("CAIRN_JAVA_OPTS", "") + GC_LOG.formatted(store);
      processes.start(store, command(launcher, flags), Map.of("CAIRN_JAVA_OPTS", options));
    }
    for (var store : STORES) {
      processes.awaitOutput(store, "store is serving");
    }
    var cluster = new CairnCluster(processes, pd);
    cluster.awaitSettled();
    return cluster;
  }

  private static String freeAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  /// Waits until every Region has a leader and three voters, and PD runs no operator.
  void awaitSettled() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (!isSettled()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the Regions did not settle; PD's operators: " + query("operators"));
      }
      Thread.sleep(200);
    }
  }

  private boolean isSettled() throws IOException {
    var regions = query("regions").path("regions");
    return !regions.isEmpty()
        && regions.valueStream().allMatch(CairnCluster::isReplicated)
        && query("operators").isEmpty();
  }

  private static boolean isReplicated(JsonNode region) {
    var voters =
        region
            .path("peers")
            .valueStream()
            .filter(peer -> peer.path("role_name").asText().equals("Voter"));
    return region.path("leader").has("store_id")
        && region.path("pending_peers").isEmpty()
        && voters.count() == STORES.size();
  }

  private JsonNode query(String path) throws IOException {
    var url = URI.create("http://" + pd + "/pd/api/v1/" + path).toURL();
    try (var body = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new ObjectMapper().readTree(body);
    }
  }

  /// The key with this number in `cairn bench raw`.
  static byte[] key(int number) {
    return new RawWorkloadSpec(number + 1, BenchRun.KEY_BYTES, 0, 0).key(number);
  }

  /// The number of Regions that hold at least one of the load's keys, according to PD.
  int regionsWithKeys(int keys) throws IOException {
    var hex = HexFormat.of().withUpperCase();
    var starts = new TreeSet<String>();
    for (var region : query("regions").path("regions")) {
      starts.add(hex.formatHex(hex.parseHex(region.required("start_key").asText())));
    }
    var used = new HashSet<String>();
    for (int number = 0; number < keys; number++) {
      used.add(starts.floor(hex.formatHex(key(number))));
    }
    return used.size();
  }

  /// The longest pause of any store's garbage collector since a wall clock time.
  double longestGcPauseMillis(long sinceMillis) throws IOException {
    double longest = 0;
    for (var store : STORES) {
      var log = Files.readString(processes.directory().resolve(store + ".gc"));
      for (var pause = GC_PAUSE.matcher(log); pause.find(); ) {
        if (Long.parseLong(pause.group(1)) >= sinceMillis) {
          longest = Math.max(longest, Double.parseDouble(pause.group(2)));
        }
      }
    }
    return longest;
  }

  /// The stores' values among those of all servers.
  static List<Long> ofStores(Map<String, Long> byServer) {
    return STORES.stream().map(byServer::get).toList();
  }
}
