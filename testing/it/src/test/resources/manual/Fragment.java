// The imports and variables that the manual's Java fragments take for granted. Programs of the
// previous release use these imports too, so do not change them along with the client.
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.cairn.client.CairnClient;
import dev.cairn.client.Change;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.ConditionalWrite;
import dev.cairn.client.Functions;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.ValueFilter;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.lock.Holder;
import dev.cairn.client.lock.Lease;
import dev.cairn.client.lock.Locks;
import dev.cairn.client.saga.Barrier;
import dev.cairn.client.saga.Coordinator;
import dev.cairn.client.saga.RunStatus;
import dev.cairn.client.saga.Saga;
import dev.cairn.client.saga.StepContext;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.Pair;
import dev.cairn.client.typed.TypedMap;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.spring.CurrentTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.annotation.Transactional;

class Fragment {
  CairnClient client;

  // Transactions
  String guest = "ann";

  // Change feeds. The first checkpoint ends the loop, which would otherwise run forever.
  Checkpoints checkpoints = new Checkpoints();

  static class Saved extends RuntimeException {}

  static class Checkpoints {
    void save(long checkpoint) { throw new Saved(); }
    void save(long checkpoint, String source) { throw new Saved(); }
  }

  // Locks
  Locks locks;
  String report = "report";
  Archive archive = new Archive();
  Scheduler scheduler = new Scheduler();

  static class Archive {
    void upload(String report, long fencingToken) {}
  }

  static class Scheduler {
    void start(Lease lease) {}
    void stop() {}
  }

  // Sagas
  StepContext step;
  String key = "order-of-" + getClass().getPackageName();
  Payments payments = new Payments();

  static class Payments {
    String charge(String key) { return "receipt"; }
    void charge(String key, String order) {}
    void refund(String key) {}
  }

  long reserve(KvTransaction txn) { txn.put("reserved", "1"); return 1; }
  void reserve(KvTransaction txn, String order) { txn.put("reserved", order); }
  void release(KvTransaction txn, String order) { txn.delete("reserved"); }
  void charge(KvTransaction txn) { txn.put("payment", "charged"); }
  void settle(KvTransaction txn) { txn.put("payment", "settled"); }
  void refund(KvTransaction txn) { txn.put("payment", "refunded"); }

  // Spring Boot
  abstract static class Bean {
    static final TypedMap<String, Long> VISITS = TypedMap.of("visits/", Codecs.STRING, Codecs.LONG);
    CurrentTransaction current;

    // METHOD
  }

  public static void main(String[] arguments) throws Exception {
    try (var client = CairnClient.connect(arguments[0])) {
      var fragment = new Fragment();
      fragment.client = client;
      fragment.locks = Locks.of(client.txn(), "worker-1");
      fragment.run();
    } catch (Saved expected) {
    }
  }

  void run() throws Exception {
    // STATEMENTS
  }

  void runAsSagaStep() {
    var saga =
        Saga.named("fragment")
            .step("payment", first -> first.saveResult(Codecs.STRING, "receipt"), undo -> {})
            .step("fragment", second -> { step = second; runInStep(); }, undo -> {});
    var status = Coordinator.builder(client).register(saga).build().run(saga, "fragment", "");
    assertEquals("COMPLETED", status.state().name(), status.toString());
  }

  void runInStep() {
    // STEP
  }
}

// CLASS
