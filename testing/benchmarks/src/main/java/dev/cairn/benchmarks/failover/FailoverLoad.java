package dev.cairn.benchmarks.failover;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.policy.ReadMode;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Calls each Region through a client with the default settings, and prints a line for each call in
/// the format of [CallLog]. It uses only the documented API, so that it runs with other builds.
/// Arguments: PD's addresses, and the number of Regions.
public final class FailoverLoad {
  static final String RAW_PUT = "raw-put";
  static final String TRANSACTION = "transaction";
  static final String FOLLOWER_READ = "follower-read";
  static final String STALE_READ = "stale-read";

  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration STALENESS = Duration.ofSeconds(10);

  private FailoverLoad() {}

  public static void main(String[] args) {
    var client = CairnClient.connect(args[0]);
    var txn = client.txn();
    for (int region = 0; region < Integer.parseInt(args[1]); region++) {
      var prefix = region + "/java/";
      repeat(RAW_PUT, region, () -> client.raw().put(prefix + "raw", "value"));
      repeat(TRANSACTION, region, () -> txn.execute(open -> open.put(prefix + "txn", "value")));
      repeat(
          FOLLOWER_READ,
          region,
          () -> txn.snapshot().withReadMode(ReadMode.FOLLOWER).get(prefix + "read"));
      repeat(STALE_READ, region, () -> txn.staleSnapshot(STALENESS).get(prefix + "read"));
    }
  }

  private static void repeat(String kind, int region, Runnable call) {
    Thread.ofPlatform()
        .start(() -> {
          while (true) {
            var outcome = "ok";
            try {
              call.run();
            } catch (CairnException failure) {
              outcome = failure.toString();
            }
            System.out.println(
                "call " + kind + " " + region + " " + System.currentTimeMillis() + " " + outcome);
            LockSupport.parkNanos(PAUSE.toNanos());
          }
        });
  }
}
