package dev.cairn.it.access;

import static dev.cairn.it.access.RolesFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchGrpc;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.meta_storagepb.GetRequest;
import kvproto.meta_storagepb.MetaStorageGrpc;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The tests of who may read and watch the keys of PD's etcd API. They share the cluster of
/// [RolesIT].
abstract class EtcdRoleCases extends RefusalCases {
  private static final String DENIED = "permission denied for";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void etcdKeysNeedTheRoleOfTheRoutesThatShowThem(boolean forwarded) {
    var safePoint = "/tidb/store/gcworker/saved_safe_point";
    for (var open :
        List.of(
            safePoint + " ",
            "/tidb/ /tidb0",
            "/a /cairn/",
            "/cairn0 /d",
            "resource_group/controller ")) {
      assertThat(etcdReads("reader", forwarded, open)).as(open).containsOnly("OK");
    }
    for (var range :
        List.of(
            "/cairn/function/pop ",
            "/cairn/function/ /cairn/function0",
            "/cairn/quota/ /cairn/quota0",
            "/cairn/jobs/1 ",
            "/global/config/source_id ",
            "resource_group/settings/default ",
            "resource_group/keyspace/settings/1/default ",
            "/a /d",
            "\0 \0")) {
      assertThat(etcdReads("reader", forwarded, range))
          .as(range)
          .allMatch(
              result -> result.matches("PERMISSION_DENIED: " + DENIED + " 'reader'.*viewer role"));
      for (var name : List.of("viewer", "admin", "member")) {
        assertThat(etcdReads(name, forwarded, range)).as(range).containsOnly("OK");
      }
    }
    var pd = forwarded ? cluster().follower() : cluster().leader();
    var audited = auditLine("monitor", "etcdserverpb.KV/Range", "denied");
    // Repeated, because other tests may have used up this minute's audit lines for denials.
    await()
        .atMost(RolesFixture.TIMEOUT.multipliedBy(2))
        .untilAsserted(() -> {
          assertThat(etcdReads("monitor", forwarded, "\0 \0"))
              .allMatch(result -> result.contains(DENIED));
          assertThat(Files.readAllLines(pd.auditLog())).anyMatch(line -> line.matches(audited));
        });
  }

  @Test
  void aWatchEndsWhenItsCallerLosesTheRoleForIt()
      throws IOException, InterruptedException, StatusException {
    var watch =
        WatchGrpc.newBlockingV2Stub(cluster().pdChannel("demoted", true))
            .withDeadlineAfter(RolesFixture.TIMEOUT)
            .watch();
    var keys = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("/cairn/jobs/1"));
    watch.write(WatchRequest.newBuilder().setCreateRequest(keys).build());
    assertThat(watch.read().getCreated()).isTrue();

    var roles = Path.of(cluster().file("roles.toml"));
    var demoted = Files.readString(roles).replace("demoted = \"viewer\"", "demoted = {}");
    var next = Files.writeString(roles.resolveSibling("roles.next"), demoted);
    Files.move(next, roles, StandardCopyOption.ATOMIC_MOVE);

    assertThatThrownBy(watch::read).hasMessageStartingWith("UNAVAILABLE");
    assertThat(etcdReads("demoted", true, "/cairn/jobs/1 "))
        .allMatch(result -> result.contains(DENIED));
  }

  /// The outcomes of reading a range with both protocols. A space separates its key and its end.
  private List<String> etcdReads(String name, boolean forwarded, String range) {
    var channel = cluster().pdChannel(name, forwarded);
    var key = ByteString.copyFromUtf8(range.substring(0, range.indexOf(' ')));
    var end = ByteString.copyFromUtf8(range.substring(range.indexOf(' ') + 1));
    return Stream.<ThrowingCallable>of(
            () ->
                KVGrpc.newBlockingStub(channel)
                    .range(RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build()),
            () ->
                MetaStorageGrpc.newBlockingStub(channel)
                    .get(GetRequest.newBuilder().setKey(key).setRangeEnd(end).build()))
        .map(Assertions::catchThrowable)
        .map(failure -> failure == null ? "OK" : failure.getMessage())
        .toList();
  }

  static String auditLine(String name, String route, String result) {
    return "\\{'time':'.+Z','name':'%s','peer':'127.0.0.1:\\d+','route':'%s','result':'%s'}"
        .formatted(name, route, result)
        .replace('\'', '"');
  }
}
