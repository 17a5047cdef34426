package dev.cairn.benchmarks.throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Links;
import dev.cairn.benchmarks.harness.Load;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.client.CairnClient;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.TxnRequest;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The latency of single calls when every link has the same round-trip time.
@Command(
    name = "distance",
    description = "Gets, puts and transfers against etcd, with a delay on all links.")
public final class DistanceBenchmark extends Benchmark {
  @Option(
      names = "--etcd",
      required = true,
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      converter = Executable.class,
      description = "The etcd server.")
  private String etcd = "";

  @Option(
      names = "--round-trips",
      split = ",",
      converter = Positive.class,
      description = "Round-trip times, in ms.")
  private List<Integer> roundTrips = List.of(2, 30);

  @Option(names = "--callers", converter = Positive.class, description = "Concurrent callers.")
  private int callers = 4;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of each measurement and of its warm-up.")
  private int seconds = 5;

  @Override
  protected void run() throws IOException, InterruptedException {
    for (int millis : roundTrips) {
      System.out.printf("round trip of %d ms%n", millis);
      try (var links = new Links(Duration.ofMillis(millis))) {
        measureCairn(links);
        measureEtcd(links);
      }
    }
  }

  private void measureCairn(Links links) throws IOException, InterruptedException {
    try (var workspace = new Workspace()) {
      var cluster = new CairnCluster(workspace);
      cluster.use(links);
      cluster.startPd(1, "");
      cluster.startStores(3, "--set memory-usage-limit=2GiB", Map.of());
      cluster.awaitSettled();
      cluster.run("ctl split --txn b");
      try (var client =
          CairnClient.connect(cluster.query("leader", MembersResponse.Member.class).clientUrl())) {
        measure("Cairn put", key -> client.raw().put(key, key));
        measure(
            "Cairn get",
            key -> {
              var _ = client.raw().get(key);
            });
        measure(
            "Cairn transfer",
            key ->
                client
                    .txn()
                    .execute(txn ->
                        accounts(key)
                            .forEach(account -> txn.put(account, txn.get(account).orElse("1")))));
      }
    }
  }

  private void measureEtcd(Links links) throws IOException, InterruptedException {
    try (var workspace = new Workspace();
        var eventLoops = EventLoops.open("etcd", 1);
        var channels =
            new ChannelPool(eventLoops, SystemEnv.create().loops(), ChannelPool.Config.DEFAULT)) {
      var kv =
          KVGrpc.newBlockingStub(
              channels.channel(PeerClusters.startEtcd(workspace, etcd, links::inFrontOf)));
      measure(
          "etcd put",
          key -> {
            var _ = kv.put(put(ByteString.copyFromUtf8(key)));
          });
      measure(
          "etcd get",
          key -> {
            var _ =
                kv.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
          });
      measure(
          "etcd transfer",
          key -> {
            for (boolean isDone = false; !isDone; ) {
              isDone = tryTransfer(kv, key);
            }
          });
    }
  }

  /// As in etcd's STM, only the first read is linearizable, and the second uses its revision.
  private static boolean tryTransfer(KVGrpc.KVBlockingStub kv, String key) {
    var txn = TxnRequest.newBuilder();
    long revision = 0;
    for (var account : accounts(key)) {
      var name = ByteString.copyFromUtf8(account);
      var read =
          kv.range(
              RangeRequest.newBuilder()
                  .setKey(name)
                  .setRevision(revision)
                  .setSerializable(revision != 0)
                  .build());
      revision = read.getHeader().getRevision();
      txn.addCompareBuilder()
          .setKey(name)
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(read.getKvsCount() == 0 ? 0 : read.getKvs(0).getModRevision());
      txn.addSuccessBuilder().setRequestPut(put(name));
    }
    return kv.txn(txn.build()).getSucceeded();
  }

  private static PutRequest put(ByteString key) {
    return PutRequest.newBuilder().setKey(key).setValue(key).build();
  }

  private static List<String> accounts(String key) {
    return List.of("a" + key, "b" + key);
  }

  private void measure(String name, Consumer<String> call) throws InterruptedException {
    try (var load = new Load(callers, Load.keys(), key -> call.accept(new String(key, UTF_8)))) {
      sleepSeconds(seconds);
      var _ = load.report();
      sleepSeconds(seconds);
      System.out.printf("%-15s %s%n", name, load.report());
    }
  }
}
