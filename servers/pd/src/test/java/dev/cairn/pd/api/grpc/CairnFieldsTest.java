package dev.cairn.pd.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.pd.metadata.member.Greeting;
import dev.cairn.rpc.placement.FeedTotals;
import dev.cairn.rpc.placement.FormatFields;
import dev.cairn.rpc.placement.RequestTotals;
import dev.cairn.rpc.placement.StoreToken;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.StoreActivity;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.logbackuppb.GetLastFlushTSOfRegionResponse;
import kvproto.metapb.Store;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PutStoreResponse;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.StoreStats;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import org.junit.jupiter.api.Test;

/// Cairn's own protobuf fields give and read the bytes that release 0.3 wrote.
final class CairnFieldsTest {
  private static void assertBytes(Message.Builder builder, String hex)
      throws InvalidProtocolBufferException {
    var message = builder.build();
    assertThat(HexFormat.of().formatHex(message.toByteArray())).isEqualTo(hex);
    assertThat(message.getParserForType().parseFrom(HexFormat.of().parseHex(hex)))
        .isEqualTo(message);
  }

  @Test
  void levelsAndSettingsOfAMemberKeepTheirBytes() throws InvalidProtocolBufferException {
    var levels = "88b5180390b51802";
    var settings = "f8b6180080b718808040";
    assertBytes(
        GetMembersResponse.newBuilder().setCairnSupportedLevel(3).setCairnMarkedLevel(2), levels);
    assertBytes(Store.newBuilder().setCairnSupportedLevel(3).setCairnMarkedLevel(2), levels);
    assertBytes(StoreStats.newBuilder().setCairnSupportedLevel(3).setCairnMarkedLevel(2), levels);
    assertBytes(Store.newBuilder().setCairnRawFormat(0).setCairnMessageLimit(1 << 20), settings);
    assertBytes(
        StoreStats.newBuilder().setCairnRawFormat(0).setCairnMessageLimit(1 << 20), settings);
  }

  @Test
  void levelsOfTheClusterKeepTheirBytes() throws InvalidProtocolBufferException {
    var hex = "98b51802a0b51801a8b5180380b718808040";
    assertBytes(
        PutStoreResponse.newBuilder()
            .setCairnRequiredLevel(2)
            .setCairnActiveLevel(1)
            .setCairnTargetLevel(3)
            .setCairnMessageLimit(1 << 20),
        hex);
    assertBytes(
        StoreHeartbeatResponse.newBuilder()
            .setCairnRequiredLevel(2)
            .setCairnActiveLevel(1)
            .setCairnTargetLevel(3)
            .setCairnMessageLimit(1 << 20),
        hex);
  }

  @Test
  void absentFieldsMeanAnOlderRelease() {
    assertThat(FormatFields.member(0, 0))
        .isEqualTo(new MemberFormat(FormatLevel.LEVEL_1, FormatLevel.LEVEL_1));
    assertThat(FormatFields.target(0, 2)).isEqualTo(FormatLevel.LEVEL_2);
    assertThat(RequestTotals.of(StoreStats.getDefaultInstance())).isNull();
    assertThat(GreetingFields.greeting(GetMembersResponse.getDefaultInstance())).isNull();
  }

  @Test
  void totalsKeepTheirZerosAndAreNotPacked() throws InvalidProtocolBufferException {
    var requests =
        new RequestTotals(5, 0, 7, Collections.nCopies(23, 0L), Collections.nCopies(23, 1L));
    var feeds = new FeedTotals(1, 2, 0, 4);
    var stats =
        StoreStats.newBuilder().setCairnActivity(StoreActivity.newBuilder().setVersion("v"));
    requests.addTo(stats);
    feeds.addTo(stats);
    assertBytes(
        stats,
        "d8b51805e0b51800e8b51807"
            + "f0b51800".repeat(23)
            + "f8b51801".repeat(23)
            + "a8b61801a8b61802a8b61800a8b61804"
            + "cab718030a0176");
    assertThat(RequestTotals.of(stats.build())).isEqualTo(requests);
    assertThat(FeedTotals.of(stats.build())).isEqualTo(feeds);
  }

  @Test
  void aGreetingKeepsItsBytes() throws InvalidProtocolBufferException {
    var greeting = new Greeting(0, 2, List.of(3L, 4L), 5, 6, List.of("a:1"), true);
    var hex = "f0bb1800f8bb180280bc180380bc180488bc180590bc180698bc1801a2bc1803613a31";
    var request = GreetingFields.toRequest(greeting);
    var response = GreetingFields.toResponse(greeting).setCairnDuplicateAddress("b:1");
    assertBytes(request, hex);
    assertBytes(response, hex + "aabc1803623a31");
    assertThat(GreetingFields.greeting(request.build())).isEqualTo(greeting);
    assertThat(GreetingFields.greeting(response.build())).isEqualTo(greeting);
  }

  @Test
  void aTokenAndItsDigestKeepTheirBytes() throws InvalidProtocolBufferException {
    var request = LogTaskHeartbeatRequest.newBuilder().setStoreToken(ByteString.copyFromUtf8("t"));
    assertBytes(request, "cac1180174");
    assertBytes(
        GetLastFlushTSOfRegionResponse.newBuilder()
            .setCairnTokenDigest(StoreToken.in(request.build()).digest()),
        "d2c11820e3b98a4da31a127d4bde6e43033f66ba274cab0eb7eb1c70ec41402bf6273dd8");
  }

  @Test
  void clusterIdsAndQueriesBetweenStoresKeepTheirBytes() throws InvalidProtocolBufferException {
    assertBytes(BatchRaftMessage.newBuilder().setCairnClusterId(7), "a8bb1807");
    assertBytes(SnapshotChunk.newBuilder().setCairnClusterId(7), "a8bb1807");
    assertBytes(
        CheckTxnStatusRequest.newBuilder()
            .setCairnQueryCurrentTs(0)
            .setCairnQueryRollbackIfNotExist(true)
            .setCairnQueryForceSyncCommit(false),
        "88b5180090b5180198b51800");
    assertBytes(CheckSecondaryLocksRequest.newBuilder().setCairnQueryRegionId(9), "88b51809");
  }
}
