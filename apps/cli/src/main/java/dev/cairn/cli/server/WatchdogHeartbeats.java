package dev.cairn.cli.server;

import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the launcher's watchdog (`watch_store` in the script `cairn`) that this JVM still runs.
///
/// The thread shares no lock, queue or file with the store, so neither overload nor a hung disk
/// stops it. It also runs during a graceful shutdown.
final class WatchdogHeartbeats {
  private static final Logger log = LoggerFactory.getLogger(WatchdogHeartbeats.class);

  /// The path of the watchdog's pipe.
  private static final String PROPERTY = "cairn.watchdog";

  /// Below the watchdog's timeout of 250 ms, after which it examines every thread.
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private WatchdogHeartbeats() {}

  /// Does nothing without a watchdog. The watchdog kills no store before its first heartbeat.
  static void start() {
    var pipe = System.getProperty(PROPERTY);
    if (pipe != null) {
      log.atInfo().log("the watchdog is on, and kills this store if it freezes");
      Thread.ofPlatform().daemon().name("watchdog").start(() -> send(pipe));
    }
  }

  private static void send(String pipe) {
    try (var out = new FileOutputStream(pipe)) {
      while (true) {
        out.write('\n');
        Thread.sleep(INTERVAL);
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log(
              "the watchdog has ended; until its next start, this store is not killed if it freezes");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
