package dev.cairn.it.combined;

import dev.cairn.it.hosts.HostPlacement.Addressing;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/// The servers' settings. Those that may differ between servers are drawn for each one; a server
/// always gets the same ones for a seed.
record Settings(long seed) {
  private static final int TICK_MILLIS = 250;

  Addressing addressing(String server) {
    return pick(random(server + " address"), Addressing.IPV4, Addressing.IPV6);
  }

  /// The `KEY=VALUE` pair of every PD member.
  String pd() {
    return "schedule.split-merge-interval=" + pick(random("pd"), "1h", "1h", "20s");
  }

  /// The `KEY=VALUE` pairs of one store.
  List<String> store(String name) {
    var random = random(name);
    var settings =
        new ArrayList<>(
            List.of(
                "storage.api-version=2",
                "storage.enable-ttl=true",
                "backup.allow-plaintext=true",
                "disk.slow-threshold=2s",
                "disk.hang-threshold=3s",
                "raft-engine.target-file-size=" + pick(random, "1MiB", "16MiB"),
                "raftstore.hibernate-regions=" + random.nextBoolean(),
                "pessimistic-txn.in-memory=" + random.nextBoolean(),
                "pessimistic-txn.pipelined=" + random.nextBoolean(),
                "coprocessor.region-split-size=" + pick(random("stores"), "1MiB", "256MiB")));
    if (random.nextBoolean()) {
      // A follower that misses a few seconds needs a snapshot.
      settings.add("raftstore.raft-log-gc-threshold=20");
      settings.add("raftstore.raft-log-gc-size-limit=128KiB");
      settings.add("raftstore.flush-interval=10s");
    }
    if (random.nextInt(3) > 0) {
      int ticks = pick(random, 10, 16, 28);
      int leaseTicks = pick(random, 4, ticks - 2);
      settings.add("raftstore.raft-base-tick-interval=" + TICK_MILLIS + "ms");
      settings.add("raftstore.raft-election-timeout-ticks=" + ticks);
      settings.add("raftstore.raft-store-max-leader-lease=" + leaseTicks * TICK_MILLIS + "ms");
    }
    settings.add("rocksdb.min-blob-size=" + pick(random, "0B", "1KiB", "16KiB"));
    settings.add("server.grpc-compression-type=" + (name.endsWith("2") ? "gzip" : "none"));
    return settings;
  }

  /// The content of the master key file.
  String masterKey() {
    var key = new byte[32];
    random("master key").nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  /// A source of random numbers that depends only on the seed and `purpose`.
  SplittableRandom random(String purpose) {
    return new SplittableRandom(new SplittableRandom(seed).nextLong() + purpose.hashCode());
  }

  @SafeVarargs
  private static <T> T pick(SplittableRandom random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
