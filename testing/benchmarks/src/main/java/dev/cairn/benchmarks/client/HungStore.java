package dev.cairn.benchmarks.client;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.harness.Load;
import dev.cairn.client.CairnClient;
import dev.cairn.client.internal.ClusterConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Gets from two healthy stores, before and while the third hangs. Other threads of the same client
/// keep calling the Regions that the third led. Arguments: the result file, PD's address, the
/// seconds of each phase, and `address=pid` for each store.
public final class HungStore {
  private static final int CALLERS = 32;

  private HungStore() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    var time = Duration.ofSeconds(Long.parseLong(args[2]));
    var keysByLeader = keysByLeader(args[1]);
    if (keysByLeader.size() < 2) {
      throw new IllegalStateException("one store leads all Regions; run the benchmark again");
    }
    var hung = keysByLeader.pollFirstEntry();
    var pid =
        Stream.of(args)
            .filter(store -> store.startsWith(hung.getKey() + "="))
            .findFirst()
            .orElseThrow()
            .split("=", -1)[1];
    var otherKeys = keysByLeader.values().stream().flatMap(List::stream).toList();
    var lines = new ArrayList<String>();
    try (var client = CairnClient.connect(args[1]);
        var others = new Load(CALLERS, otherKeys, key -> Load.expectValue(client.raw().get(key)));
        var affected =
            new Load(CALLERS, hung.getValue(), key -> Load.expectValue(client.raw().get(key)))) {
      Thread.sleep(time);
      others.report();
      affected.report();
      Thread.sleep(time);
      lines.add("normal  other stores  " + others.report());
      lines.add("normal  that store    " + affected.report());
      if (new ProcessBuilder("kill", "-STOP", pid).start().waitFor() != 0) {
        throw new IllegalStateException("cannot stop process " + pid);
      }
      Thread.sleep(time);
      lines.add("hung    other stores  " + others.report());
      lines.add("hung    its Regions   " + affected.report());
      lines.add("circuit breakers      " + client.breakerStates());
    }
    Files.write(Path.of(args[0]), lines);
  }

  private static NavigableMap<String, List<byte[]>> keysByLeader(String pd) {
    var keys = new TreeMap<String, List<byte[]>>();
    try (var cluster = ClusterConnection.connect(List.of(pd), Duration.ofSeconds(10), 1)) {
      for (var key : Load.keys()) {
        var leader = cluster.regions().locate(ByteString.copyFrom(key)).join().address();
        keys.computeIfAbsent(leader, _ -> new ArrayList<>()).add(key);
      }
    }
    return keys;
  }
}
