package dev.cairn.server.grpc.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.net.access.KeyspaceSet;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.Role;
import dev.cairn.server.grpc.GrpcTestServer;
import dev.cairn.server.grpc.access.RequestPolicy.Verdict;
import dev.cairn.server.handler.RpcTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.Context;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests are in protobuf's text format. In the keyspace ids, which are three characters, `001`
/// is the caller's own and `002` is the next one.
final class RequestPolicyTest {
  private static final RpcTable RPCS = GrpcTestServer.allRpcs();
  private static final KeyspaceSet OWN = new KeyspaceSet(false, Set.of(0x303031));
  private static final Role WRITER = new Role(Role.Kind.CLIENT, OWN, OWN);

  private static RequestPolicy policy(RawFormat format, LongFunction<Optional<Region>> ledRegions) {
    return new RequestPolicy(RPCS, StorePermissions.of(RPCS), format, ledRegions);
  }

  private static Verdict decide(RequestPolicy policy, String method, String text)
      throws TextFormat.ParseException {
    var route = StorePermissions.TIKV + method;
    var descriptor =
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(candidate -> candidate.getFullMethodName().equals(route))
            .findAny()
            .orElseThrow();
    Message.Builder request =
        ErrorResponses.prototype(descriptor.getRequestMarshaller()).newBuilderForType();
    TextFormat.merge(text, request);
    return policy.decide(WRITER, policy.permissions().required(route), request.build());
  }

  /// `?` is in turn the caller's keyspace and two others.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RawGet                | key:"r?k"
          RawGetKeyTTL          | key:"r?k"
          RawBatchGet           | keys:["r001k","r?k"]
          RawPut                | key:"r?k"
          RawBatchPut           | pairs{key:"r001k"} pairs{key:"r?k"}
          RawDelete             | key:"r?k"
          RawBatchDelete        | keys:["r001k","r?k"]
          RawCompareAndSwap     | key:"r?k"
          RawDeleteRange        | start_key:"r001" end_key:"r?z"
          RawScan               | start_key:"r?" end_key:"r002"
          RawScan               | start_key:"r002" end_key:"r?" reverse:true
          RawBatchScan          | ranges{start_key:"r001" end_key:"r002"} ranges{start_key:"r001" end_key:"r?z"}
          RawChecksum           | ranges{start_key:"r001" end_key:"r?z"}
          KvGet                 | key:"x?k"
          KvBatchGet            | keys:["x001k","x?k"]
          KvBufferBatchGet      | keys:["x001k","x?k"]
          MvccGetByKey          | key:"x?k"
          KvScan                | start_key:"x?"
          KvScan                | start_key:"x001" end_key:"x?z"
          KvScan                | start_key:"x001z" end_key:"x?" reverse:true
          Coprocessor           | ranges{start:"x001"} ranges{start:"x001" end:"x?z"}
          KvDeleteRange         | start_key:"x001" end_key:"x?z"
          KvScanLock            | start_key:"x001" end_key:"x?z"
          KvPrewrite            | mutations{key:"x001k"} mutations{key:"x?k"} primary_lock:"x001k"
          KvPrewrite            | mutations{key:"x001k"} primary_lock:"x?k"
          KvPrewrite            | mutations{key:"x001k"} primary_lock:"x001k" secondaries:"x?s"
          KvPessimisticLock     | mutations{key:"x?k"} primary_lock:"x001k"
          KvPessimisticLock     | mutations{key:"x001k"} primary_lock:"x?k"
          KvFlush               | mutations{key:"x?k"} primary_key:"x001k"
          KvFlush               | mutations{key:"x001k"} primary_key:"x?k"
          KvCommit              | keys:["x001k","x?k"]
          KvBatchRollback       | keys:["x001k","x?k"]
          KVPessimisticRollback | keys:["x001k","x?k"]
          KvCleanup             | key:"x?k"
          KvTxnHeartBeat        | primary_lock:"x?k"
          KvCheckTxnStatus      | primary_key:"x?k"
          KvCheckSecondaryLocks | keys:["x001k","x?k"]
          KvResolveLock         | keys:["x001k","x?k"]
          """)
  void everyKeyOfARequestMustBeInTheCallersKeyspace(String method, String request)
      throws Exception {
    var v2 = policy(RawFormat.V2, _ -> Optional.empty());
    assertThat(decide(v2, method, request.replace("?", "001"))).isInstanceOf(Verdict.Serve.class);
    assertThat(decide(v2, method, request.replace("?", "000"))).isInstanceOf(Verdict.Deny.class);
    assertThat(decide(v2, method, request.replace("?", "002"))).isInstanceOf(Verdict.Deny.class);
    var v1 = policy(RawFormat.V1, _ -> Optional.empty());
    assertThat(decide(v1, method, request.replace("?", "001"))).isInstanceOf(Verdict.Deny.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RawGet             | key:"r00"
          KvGet              | key:"t001k"
          RawScan            | start_key:"r001"
          RawScan            | start_key:"r001z" reverse:true
          RawDeleteRange     | start_key:"r001"
          KvScan             | end_key:"x001z"
          KvScan             | start_key:"x001z" reverse:true
          KvScanLock         | start_key:"x001"
          KvScanLock         | end_key:"x002"
          KvCommit           | start_version:1
          UnsafeDestroyRange | start_key:"x001" end_key:"x002"
          """)
  void requestsThatCouldReachBeyondTheKeyspaceAreDenied(String method, String request)
      throws Exception {
    var policy = policy(RawFormat.V2, _ -> Optional.empty());
    assertThat(decide(policy, method, request)).isInstanceOf(Verdict.Deny.class);
  }

  @ParameterizedTest
  @CsvSource({
    "x001,  x002,  5, Serve,   Serve",
    "x001a, x001b, 5, Serve,   Serve",
    "x001,  x002,  4, Retry,   Retry",
    "x001,  x002a, 5, Respond, Deny",
    "x001,  '',    5, Respond, Deny",
    "'',    x002,  5, Respond, Deny",
    "x002,  x003,  5, Respond, Deny"
  })
  void aRequestWithoutKeysNeedsItsWholeRegion(
      String start, String end, long version, String resolve, String rollback) throws Exception {
    var region =
        new Region(7, new KeyRange(stored(start), stored(end)), new Epoch(1, 5), List.of(), 0);
    var policy = policy(RawFormat.V2, _ -> Optional.of(region));
    var request = "context{region_id:7 region_epoch{version:" + version + "}}";
    assertThat(decide(policy, "KvResolveLock", request).getClass().getSimpleName())
        .isEqualTo(resolve);
    assertThat(decide(policy, "KVPessimisticRollback", request).getClass().getSimpleName())
        .isEqualTo(rollback);
  }

  @Test
  void aReadersCheckOfSecondaryLocksNamesNoRegionToAStoreThatDoesNotKnowQueries() {
    var check =
        CheckSecondaryLocksRequest.newBuilder()
            .setContext(Context.newBuilder().setRegionId(7))
            .addKeys(ByteString.copyFromUtf8("x001k"))
            .build();
    var reader = new Role(Role.Kind.CLIENT, OWN, new KeyspaceSet(false, Set.of()));
    var verdict =
        policy(RawFormat.V2, _ -> Optional.empty()).decide(reader, Permission.READ, check);
    var query = (CheckSecondaryLocksRequest) ((Verdict.Serve) verdict).request();
    assertThat(query.getKeysList()).isEqualTo(check.getKeysList());
    assertThat(query.getContext().getRegionId()).isZero();
  }

  private static Key stored(String key) {
    return key.isEmpty() ? Key.EMPTY : StoredKeys.of(ByteString.copyFromUtf8(key).toByteArray());
  }
}
