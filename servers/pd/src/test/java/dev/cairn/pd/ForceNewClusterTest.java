package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.pd.LocalMembers.Urls;
import dev.cairn.pd.config.PdConfig;
import java.nio.file.Path;
import java.util.List;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.GetMinTSRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `--force-new-cluster` on real PD members.
@Tag("full")
final class ForceNewClusterTest {
  @AutoClose private final LocalMembers members;

  ForceNewClusterTest(@TempDir Path dir) {
    members = new LocalMembers(dir);
  }

  private static PdConfig forcing(PdConfig config) {
    return config.with("join", "").with("force-new-cluster", "true");
  }

  private record Counters(long id, long physicalTime, long revision) {}

  /// Takes an id and a timestamp, and writes `key`, on the leader among `names`.
  private Counters advance(String key, String... names) {
    return await()
        .atMost(LocalMembers.TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> {
              var leader = List.of(names).stream().filter(one -> members.server(one).leads());
              return advanceOn(leader.findFirst().orElseThrow(), key);
            },
            _ -> true);
  }

  private Counters advanceOn(String name, String key) {
    var header = RequestHeader.newBuilder().setClusterId(members.server(name).clusterId());
    var pd = PDGrpc.newBlockingStub(members.channel(name));
    var id = pd.allocID(AllocIDRequest.newBuilder().setHeader(header).setCount(100_000).build());
    var time = pd.getMinTS(GetMinTSRequest.newBuilder().setHeader(header).build());
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return new Counters(
        id.getId(),
        time.getTimestamp().getPhysical(),
        KVGrpc.newBlockingStub(members.channel(name)).put(put).getHeader().getRevision());
  }

  private List<String> keys(String name) {
    var all = ByteString.copyFrom(new byte[1]);
    return KVGrpc.newBlockingStub(members.channel(name))
        .range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
        .getKvsList()
        .stream()
        .map(pair -> pair.getKey().toStringUtf8())
        .toList();
  }

  @Test
  void aLaggingSurvivorContinuesAndTheOldMembersAreStopped() {
    members.startThree();
    long cluster = members.server("a").clusterId();
    members.stop("a");
    advance("lost", "b", "c");
    var last = advance("lost", "b", "c");
    members.stop("c");
    var survivor = forcing(members.config("a"));
    assertThatThrownBy(() -> members.start(survivor))
        .hasMessageContainingAll("other members are running", "=b");
    members.stop("b");

    assertThat(members.start(survivor).clusterId()).isEqualTo(cluster);
    members.awaitMembers("a");
    var first = advance("new", "a");
    assertThat(first.id() - 100_000).isGreaterThan(last.id());
    assertThat(first.physicalTime()).isGreaterThan(last.physicalTime());
    assertThat(first.revision()).isGreaterThan(last.revision());

    members.start(members.config("d", Urls.free(), "", members.urls("a").client()));
    members.awaitMembers("a", "d");
    assertThatThrownBy(() -> members.start(members.config("b")))
        .matches(PdServer::wasRemoved, "a removal");
    assertThatThrownBy(() -> members.start(forcing(members.config("c"))))
        .matches(PdServer::wasRemoved, "a removal");

    // The flag is still set, and the other member cannot be reached.
    members.stop("a", "d");
    members.start(survivor);
    members.start(members.config("d"));
    members.awaitMembers("a", "d");
  }

  @Test
  void oldMembersThatFormedAClusterStopOnceTheSurvivorReachesThem() {
    members.startThree();
    members.stop("a", "b", "c");
    var moved = forcing(members.config("a", Urls.free(), "", ""));
    members.start(moved);
    members.stop("a");
    var old = List.of(members.start(members.config("b")), members.start(members.config("c")));
    members.start(moved);
    for (var server : old) {
      assertThat(server.failure().toCompletableFuture())
          .failsWithin(LocalMembers.TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("was removed from its cluster");
    }
    members.awaitMembers("a");
  }

  @Test
  void everyTokenIsDisabledBecauseItsRevocationMayBeLost() {
    var plain = members.config("a", Urls.free(), "", "");
    members.start(plain);
    advance("/cairn-tokens/abc", "a");
    members.stop("a");
    members.start(forcing(plain));
    advance("new", "a");
    assertThat(keys("a"))
        .contains("/cairn-disabled-tokens/abc")
        .doesNotContain("/cairn-tokens/abc");
  }

  @Test
  void theFlagAppliesOnceUntilAStartWithoutIt() {
    var plain = members.config("a", Urls.free(), "", "");
    assertThatThrownBy(() -> members.start(forcing(plain))).hasMessageContaining("has no data");
    members.start(plain);
    advance("kept", "a");
    members.stop("a");
    // No write in between: the raised revision must survive a restart on its own.
    members.start(forcing(plain));
    members.stop("a");
    members.start(forcing(plain));
    var once = advance("new", "a");
    assertThat(once.revision()).isBetween(1L << 30, (1L << 30) + 100);
    assertThat(keys("a")).contains("kept", "new");
    members.stop("a");

    members.start(plain);
    members.stop("a");
    members.start(forcing(plain));
    assertThat(advance("new", "a").revision()).isGreaterThan(1L << 31);
  }
}
