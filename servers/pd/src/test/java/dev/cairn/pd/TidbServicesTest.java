package dev.cairn.pd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.kvrpcpb.GetRequest;
import kvproto.meta_storagepb.DeleteRequest;
import kvproto.meta_storagepb.ErrorType;
import kvproto.meta_storagepb.Event;
import kvproto.meta_storagepb.MetaStorageGrpc;
import kvproto.meta_storagepb.PutRequest;
import kvproto.meta_storagepb.PutResponse;
import kvproto.meta_storagepb.WatchRequest;
import kvproto.meta_storagepb.WatchResponse;
import kvproto.pdpb.EventType;
import kvproto.pdpb.GlobalConfigItem;
import kvproto.pdpb.LoadGlobalConfigRequest;
import kvproto.pdpb.StoreGlobalConfigRequest;
import kvproto.pdpb.WatchGlobalConfigRequest;
import kvproto.resource_manager.Consumption;
import kvproto.resource_manager.DeleteResourceGroupRequest;
import kvproto.resource_manager.GetResourceGroupRequest;
import kvproto.resource_manager.GetResourceGroupResponse;
import kvproto.resource_manager.GroupMode;
import kvproto.resource_manager.KeyspaceIDValue;
import kvproto.resource_manager.ListResourceGroupsRequest;
import kvproto.resource_manager.PutResourceGroupRequest;
import kvproto.resource_manager.ResourceGroup;
import kvproto.resource_manager.ResourceManagerGrpc;
import kvproto.resource_manager.RunawayAction;
import kvproto.resource_manager.TokenBucketsRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The services that TiDB needs to start: MetaStorage, resource groups and global config.
final class TidbServicesTest extends PdServerFixture {
  private MetaStorageGrpc.MetaStorageBlockingStub storage;
  private ResourceManagerGrpc.ResourceManagerBlockingStub groups;

  @BeforeEach
  void connect() {
    storage = MetaStorageGrpc.newBlockingStub(channel);
    groups = ResourceManagerGrpc.newBlockingStub(channel);
  }

  private PutResponse put(String key, String value) {
    return storage.put(
        PutRequest.newBuilder()
            .setKey(copyFromUtf8(key))
            .setValue(copyFromUtf8(value))
            .setPrevKv(true)
            .build());
  }

  private Iterator<WatchResponse> watch(String start, String end, long revision) {
    return storage.watch(
        WatchRequest.newBuilder()
            .setKey(copyFromUtf8(start))
            .setRangeEnd(copyFromUtf8(end))
            .setStartRevision(revision)
            .setPrevKv(true)
            .build());
  }

  @Test
  void aWatchReportsPastAndNewChangesInItsRange() {
    long revision = put("a/1", "x").getHeader().getRevision();
    var changes = watch("a/", "a0", revision);
    assertThat(changes.next().getEvents(0).getKv().getValue().toStringUtf8()).isEqualTo("x");
    assertThat(put("b", "outside").hasPrevKv()).isFalse();
    assertThat(put("a/1", "y").getPrevKv().getValue().toStringUtf8()).isEqualTo("x");
    assertThat(changes.next().getEvents(0).getKv().getValue().toStringUtf8()).isEqualTo("y");
    var delete = DeleteRequest.newBuilder().setKey(copyFromUtf8("a/1")).build();
    assertThat(storage.delete(delete).getDeleted()).isEqualTo(1);
    var deletion = changes.next().getEvents(0);
    assertThat(deletion.getType()).isEqualTo(Event.EventType.DELETE);
    assertThat(deletion.getPrevKv().getValue().toStringUtf8()).isEqualTo("y");
  }

  @Test
  void aWatchFromACompactedRevisionEndsAndSaysWhereToResume() {
    long first = put("a", "1").getHeader().getRevision();
    long second = put("a", "2").getHeader().getRevision();
    var _ =
        KVGrpc.newBlockingStub(channel)
            .compact(CompactionRequest.newBuilder().setRevision(second).build());
    var changes = watch("a", "", first);
    var last = changes.next();
    assertThat(last.getHeader().getError().getType()).isEqualTo(ErrorType.DATA_COMPACTED);
    assertThat(last.getCompactRevision()).isEqualTo(second);
    assertThatThrownBy(changes::hasNext).hasMessageContaining("compacted");
    assertThatThrownBy(() -> watch("a", "a", 0).hasNext()).hasMessageContaining("range is empty");
  }

  private static PutResourceGroupRequest group(
      String name, Consumer<ResourceGroup.Builder> change) {
    var group = ResourceGroup.newBuilder().setName(name).setMode(GroupMode.RUMode).setPriority(8);
    group.getRUSettingsBuilder().getRUBuilder().getSettingsBuilder().setFillRate(Integer.MAX_VALUE);
    change.accept(group);
    return PutResourceGroupRequest.newBuilder().setGroup(group).build();
  }

  private GetResourceGroupResponse get(String name) {
    return groups.getResourceGroup(
        GetResourceGroupRequest.newBuilder().setResourceGroupName(name).build());
  }

  private List<String> names(int keyspace) {
    var request =
        ListResourceGroupsRequest.newBuilder()
            .setKeyspaceId(KeyspaceIDValue.newBuilder().setValue(keyspace));
    return groups.listResourceGroups(request.build()).getGroupsList().stream()
        .map(ResourceGroup::getName)
        .toList();
  }

  private String delete(String name) {
    var request = DeleteResourceGroupRequest.newBuilder().setResourceGroupName(name).build();
    return groups.deleteResourceGroup(request).getError().getMessage();
  }

  @Test
  void theDefaultGroupAlwaysExistsAndIsUnlimited() throws StatusException, InterruptedException {
    assertThat(delete("default")).contains("cannot delete");
    assertThat(get("default").getGroup().getRUSettings().getRU().getSettings().getBurstLimit())
        .isEqualTo(-1);
    var request = TokenBucketsRequest.newBuilder();
    request
        .addRequestsBuilder()
        .setResourceGroupName("default")
        .getRuItemsBuilder()
        .addRequestRUBuilder()
        .setValue(1e9);
    var stream = ResourceManagerGrpc.newBlockingV2Stub(channel).acquireTokenBuckets();
    for (int i = 0; i < 3; i++) {
      stream.write(request.build());
      var granted = stream.read().getResponses(0).getGrantedRUTokens(0);
      assertThat(granted.getGrantedTokens().getTokens()).isEqualTo(1e9);
      assertThat(granted.getTrickleTimeMs()).isZero();
    }
  }

  @Test
  void aLimitedGroupGetsItsRateAndReportsItsUse() throws StatusException, InterruptedException {
    var limited =
        group(
            "small",
            g -> g.getRUSettingsBuilder().getRUBuilder().getSettingsBuilder().setFillRate(100));
    assertThat(groups.addResourceGroup(limited).hasError()).isFalse();
    var request = TokenBucketsRequest.newBuilder().setTargetRequestPeriodMs(5000);
    request.addRequestsBuilder().setResourceGroupName("unknown");
    var small = request.addRequestsBuilder().setResourceGroupName("small");
    small.getRuItemsBuilder().addRequestRUBuilder().setValue(1e9);
    small.getConsumptionSinceLastRequestBuilder().setWRU(7).setRRU(Double.NaN);
    var stream = ResourceManagerGrpc.newBlockingV2Stub(channel).acquireTokenBuckets();
    stream.write(request.build());

    var granted = stream.read().getResponses(0).getGrantedRUTokens(0);
    assertThat(granted.getGrantedTokens().getTokens()).isEqualTo(500);
    assertThat(granted.getTrickleTimeMs()).isEqualTo(5000);
    var listed =
        groups.listResourceGroups(
            ListResourceGroupsRequest.newBuilder().setWithRuStats(true).build());
    assertThat(listed.getGroups(1).getRUStats())
        .isEqualTo(Consumption.newBuilder().setWRU(7).build());
  }

  @Test
  void acceptedGroupsSurviveARestartAndReachWatchers() throws InvalidProtocolBufferException {
    var killing =
        group("reports", g -> g.getRunawaySettingsBuilder().setAction(RunawayAction.Kill));
    assertThat(groups.modifyResourceGroup(killing).getError().getMessage())
        .contains("resource group does not exist");
    assertThat(groups.addResourceGroup(group("reports", _ -> {})).hasError()).isFalse();
    assertThat(groups.modifyResourceGroup(killing).hasError()).isFalse();
    var elsewhere = group("other", g -> g.getKeyspaceIdBuilder().setValue(7));
    assertThat(groups.addResourceGroup(elsewhere).hasError()).isFalse();
    stop();
    startPd();
    connect();
    assertThat(get("reports").getGroup()).isEqualTo(killing.getGroup());
    assertThat(names(-1)).containsExactly("default", "reports");
    assertThat(names(7)).containsExactly("default", "other");
    var added = watch("resource_group/settings", "resource_group/settingt", 1).next().getEvents(0);
    assertThat(ResourceGroup.parseFrom(added.getKv().getValue()).getName()).isEqualTo("reports");
    assertThat(delete("reports")).isEmpty();
    assertThat(get("reports").getError().getMessage()).contains("resource group does not exist");
  }

  @Test
  void limitsThatCairnDoesNotEnforceAreRefused() {
    assertRefused("RU_PER_SEC", ResourceGroup.Builder::clearRUSettings);
    assertRefused("PRIORITY", g -> g.setPriority(17));
    assertRefused(
        "UTILIZATION_LIMIT", g -> g.getBackgroundSettingsBuilder().setUtilizationLimit(30));
    assertRefused("RU mode", g -> g.setMode(GroupMode.RawMode));
    assertRefused("name", g -> g.setName(""));
    assertThat(names(-1)).containsExactly("default");
  }

  private void assertRefused(String cause, Consumer<ResourceGroup.Builder> change) {
    assertThat(groups.addResourceGroup(group("new", change)).getError().getMessage())
        .contains(cause);
    assertThat(groups.modifyResourceGroup(group("default", change)).getError().getMessage())
        .contains(cause);
  }

  @Test
  void anUnknownGrpcServiceIsUnimplemented() {
    var request = GetRequest.getDefaultInstance();
    assertThatThrownBy(() -> TikvGrpc.newBlockingStub(channel).kvGet(request))
        .hasMessageContaining("UNIMPLEMENTED: PD does not have");
  }

  @Test
  void globalConfigIsStoredLoadedAndWatched() {
    var item = GlobalConfigItem.newBuilder().setName("source_id").setValue("1");
    var store = StoreGlobalConfigRequest.newBuilder().addChanges(item);
    calls.storeGlobalConfig(store.build());
    var all = calls.loadGlobalConfig(LoadGlobalConfigRequest.getDefaultInstance());
    assertThat(all.getItemsList())
        .extracting(GlobalConfigItem::getName)
        .containsExactly("/global/config/source_id");
    var named =
        calls.loadGlobalConfig(
            LoadGlobalConfigRequest.newBuilder().addNames("source_id").addNames("none").build());
    assertThat(named.getItems(0).getPayload().toStringUtf8()).isEqualTo("1");
    assertThat(named.getItems(1).getError().getMessage()).isEqualTo("key none not found");
    calls.storeGlobalConfig(store.setChanges(0, item.setKind(EventType.DELETE)).build());
    var watch = WatchGlobalConfigRequest.newBuilder().setRevision(all.getRevision() + 1).build();
    assertThat(calls.watchGlobalConfig(watch).next().getChanges(0).getKind())
        .isEqualTo(EventType.DELETE);
    assertThatThrownBy(() -> calls.storeGlobalConfig(store.setConfigPath("/tidb/").build()))
        .hasMessageContaining("config_path must be");
  }
}
