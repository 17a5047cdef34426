package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ConditionalWrite;
import dev.cairn.client.Functions;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.ValueFilter;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Functions on real processes, through the command line and the Java client.
final class FunctionsIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.withStoreProcesses(3);

  private static final Path ROOT = Path.of("../..").toAbsolutePath();
  private static CairnClient client;
  private static Functions functions;

  @TempDir Path directory;

  @BeforeAll
  static void connect() {
    CLUSTER.cluster().awaitReplicated();
    client = CLUSTER.cluster().cairnClient().requestTimeout(Duration.ofSeconds(3)).connect();
    functions = client.functions();
  }

  @AfterAll
  static void close() {
    client.close();
  }

  @Test
  void theExampleOfTheManualRuns() throws IOException {
    var page = Files.readString(ROOT.resolve("docs/develop/functions.md"));
    var steps = Pattern.compile("\\$ \\./cairn (.*)\n([^$`]*)").matcher(page).results().toList();
    assertThat(steps).hasSize(5);
    for (var step : steps) {
      var arguments =
          Stream.of(step.group(1).split(" "))
              .map(word -> word.endsWith(".wat") ? ROOT.resolve(word).toString() : word);
      assertThat(cairn(arguments.toArray(String[]::new)).checkedOutput())
          .contains(step.group(2).strip());
    }
    assertRejected(() -> functions.call("pop", "queue/1", ""), "function pop: the queue is empty");
    assertRejected(() -> functions.call("pop@1", "queue/1", ""), "this store has version");
    assertThat(cairn("function", "list").checkedOutput()).containsPattern("pop .* 3/3");
    client.raw().put("queue/3", "third");
    var once = functions.withRequestId("once");
    assertThat(once.call("pop", "queue/3", "")).isEqualTo("third");
    cairn("function", "delete", "pop").assertSuccess();
    RealCluster.awaiting("the deletion")
        .untilAsserted(
            () -> assertRejected(() -> functions.call("pop", "queue/1", ""), "no such function"));
    assertThat(once.call("pop", "queue/3", "")).isEqualTo("third");
  }

  @Test
  void aFailedFunctionWritesNothingAndTheStoresKeepServing() throws IOException {
    var reasons =
        Map.of(
            "(loop (br 0))",
            "time limit of 100 ms",
            "(loop (drop (memory.grow (i32.const 16))) (br 0))",
            "memory limit of 1MiB");
    for (var failure : reasons.entrySet()) {
      deploy("bad", failure.getKey()).assertSuccess();
      assertRejected(() -> functions.call("bad", "k", ""), failure.getValue());
      assertThat(client.raw().get("k")).isEmpty();
    }
    deploy("bad", "").assertSuccess();
    assertThat(deploy("bad", "(i32.add)").output()).contains("cannot deploy", "invalid module");
    assertThat(deploy("add", "").output()).contains("add is a built-in function");
    assertRejected(() -> functions.call("bad", "other", ""), "not among the keys");
    assertThat(functions.call("bad", "k", "")).isEmpty();
    assertThat(client.raw().get("k")).contains("k");
  }

  @Test
  void aScanCrossesRegionsButAWriteDoesNot() {
    var write =
        ConditionalWrite.create()
            .ifAbsent("stock/a")
            .put("stock/a", "1")
            .put("stock/b", "9")
            .put("stock/y", "2");
    assertThat(functions.withRequestId("first").putIf(write)).isTrue();
    assertThat(functions.putIf(write)).isFalse();
    cairn("ctl", "config", "set", "merge-schedule-limit", "0").assertSuccess();
    cairn("ctl", "split", "stock/m").assertSuccess();
    assertThat(functions.withRequestId("first").putIf(write)).isTrue();
    assertRejected(
        () -> functions.putIf(ConditionalWrite.create().delete("stock/a").delete("stock/y")),
        "must lie in one Region");
    var low = functions.scan(Range.prefix("stock/"), ValueFilter.atMost(5));
    assertThat(low).map(KeyValue::keyString).containsExactly("stock/a", "stock/y");
    assertThat(low.reverse()).map(KeyValue::keyString).containsExactly("stock/y", "stock/a");
  }

  @Test
  void aQuotaThrottlesOnlyItsFunction() {
    cairn("ctl", "quota", "set", "--function", "max", "3").assertSuccess();
    cairn("ctl", "quota", "set", "--function", "min", "3").assertSuccess();
    RealCluster.awaiting("throttling")
        .untilAsserted(() -> {
          for (int i = 0; i < 5; i++) {
            assertThat(functions.max("high", 7)).isEqualTo(7);
          }
          assertThat(cairn("ctl", "quota").checkedOutput())
              .containsPattern("max .* yes")
              .containsPattern("min +3 +0 +no");
        });
  }

  @Test
  void aCounterStaysExactThroughSplitsFreezesAndKills() {
    var cluster = CLUSTER.cluster();
    var key = ByteString.copyFromUtf8("count/5");
    var results = new ConcurrentLinkedQueue<Long>();
    results.add(functions.withRequestId("first").add("count/5", 1));
    try (var load = new Load()) {
      for (int i = 0; i < 8; i++) {
        load.add("writer-" + i, () -> results.add(functions.add("count/5", 1)));
      }
      load.start();
      for (var splitKey : List.of("count/5a", "count/5")) {
        awaitMore(results);
        cairn("ctl", "split", splitKey).assertSuccess();
        awaitMore(results);
        var frozen = cluster.awaitLeader(key).process();
        frozen.pause();
        awaitMore(results);
        frozen.resume();
        awaitMore(results);
        cluster.awaitLeader(key).process().kill();
        awaitMore(results);
        cluster.start();
      }
      load.stop();
      load.check();
    }
    assertThat(functions.withRequestId("first").add("count/5", 1)).isEqualTo(1);
    assertThat(results.stream().sorted().toList())
        .isEqualTo(LongStream.rangeClosed(1, results.size()).boxed().toList());
    assertThat(client.raw().get("count/5")).contains("" + results.size());
  }

  private static void awaitMore(Collection<Long> results) {
    int before = results.size();
    RealCluster.awaiting("more increments").until(() -> results.size() > before + 100);
  }

  /// Deploys a function that puts the key `k` and then runs `code`.
  private Command deploy(String name, String code) throws IOException {
    var file =
        Files.writeString(
            directory.resolve("function.wat"),
            """
            (module (import "cairn" "put" (func $put (param i32 i32 i32 i32 i32)))
              (memory 1) (data (i32.const 0) "k")
              (func (export "call")
                (call $put (i32.const 0) (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 0)) %s))
            """
                .formatted(code));
    return cairn("function", "deploy", "--memory-limit=1MiB", name, file.toString());
  }

  private static Command cairn(String... arguments) {
    return CLUSTER.cluster().caller().cairn(Duration.ofSeconds(60), arguments);
  }

  private static void assertRejected(Runnable call, String reason) {
    assertThatThrownBy(call::run).isInstanceOf(CairnException.class).hasMessageContaining(reason);
  }
}
