package dev.cairn.benchmarks.harness;

import dev.cairn.tools.bench.RawWorkloadSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.TreeSet;

/// The keys that `cairn bench raw` uses.
public final class BenchKeys {
  public static final int KEY_BYTES = 16;

  private BenchKeys() {}

  private static byte[] key(int number) {
    return new RawWorkloadSpec(number + 1, KEY_BYTES, 0, 0).key(number);
  }

  /// The arguments of `cairn ctl split` that divide the keys evenly.
  public static String splitKeys(int keys, int regions) {
    var splits = new ArrayList<String>();
    for (long region = 1; region < regions; region++) {
      splits.add(new String(key((int) (region * keys / regions)), StandardCharsets.US_ASCII));
    }
    return String.join(" ", splits);
  }

  /// The number of Regions that hold at least one of the load's keys, according to PD.
  public static int regionsWithKeys(CairnCluster cluster, int keys) throws IOException {
    var hex = HexFormat.of().withUpperCase();
    var starts = new TreeSet<String>();
    for (var region : cluster.regions()) {
      starts.add(hex.formatHex(hex.parseHex(region.startKey())));
    }
    var used = new HashSet<String>();
    for (int number = 0; number < keys; number++) {
      used.add(starts.floor(hex.formatHex(key(number))));
    }
    return used.size();
  }
}
