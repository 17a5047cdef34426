package dev.cairn.it.dashboard;

import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A light load until it is closed: it writes one key and reads another.
final class SkewedLoad implements AutoCloseable {
  private static final String VALUE = "v".repeat(8192);
  private static final long PERIOD_MILLIS = 160;

  private final CairnClient client;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  SkewedLoad(String pdAddresses, String writtenKey, String readKey) {
    client = CairnClients.patient(pdAddresses).connect();
    client.raw().put(readKey, VALUE);
    var raw = client.raw().async();
    Runnable round =
        () -> {
          // A call that fails with a killed store does not end the load.
          raw.put(writtenKey, VALUE).handle((_, _) -> true).join();
          raw.get(readKey).handle((_, _) -> true).join();
        };
    var _ = thread.scheduleWithFixedDelay(round, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    thread.shutdownNow();
    client.close();
  }
}
