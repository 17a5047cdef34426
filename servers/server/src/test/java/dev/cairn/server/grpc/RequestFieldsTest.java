package dev.cairn.server.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.server.feature.backup.BackupService;
import dev.cairn.server.feature.backup.LogBackupService;
import dev.cairn.server.feature.importer.ImportService;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnInfo;
import org.junit.jupiter.api.Test;

/// Checks that `request-fields.tsv` classifies everything that a served request can carry, and that
/// unsupported values are refused.
final class RequestFieldsTest {
  private static final List<Class<?>> SERVICES =
      List.of(
          TikvService.class,
          DeadlockService.class,
          ImportService.class,
          DebugService.class,
          BackupService.class,
          LogBackupService.class);

  /// Only Cairn's own stores call these.
  private static final Set<String> RAFT_METHODS = Set.of("raft", "batchRaft", "snapshot");

  private static final Context CONTEXT = GrpcTestServer.context();

  @Test
  void everyFieldAndEnumValueIsClassified() throws IOException, ReflectiveOperationException {
    var table = table();
    var found = new TreeSet<String>();
    GrpcTestServer.allRpcs()
        .rows()
        .forEach(rpc -> collect(rpc.method().getInputType(), table, found));
    for (var service : SERVICES) {
      for (var method : service.getDeclaredMethods()) {
        boolean isRpc =
            Modifier.isPublic(method.getModifiers())
                && Arrays.asList(method.getParameterTypes()).contains(StreamObserver.class);
        if (isRpc && !RAFT_METHODS.contains(method.getName())) {
          var request =
              method.getGenericReturnType() instanceof ParameterizedType stream
                  ? (Class<?>) stream.getActualTypeArguments()[0]
                  : method.getParameterTypes()[0];
          collect((Descriptor) request.getMethod("getDescriptor").invoke(null), table, found);
        }
      }
    }
    assertThat(found.stream().filter(name -> !table.containsKey(name)))
        .as("not classified")
        .isEmpty();
    assertThat(table.keySet().stream().filter(name -> !found.contains(name)))
        .as("not served")
        .isEmpty();
  }

  private static Map<String, String> table() throws IOException {
    var table = new TreeMap<String, String>();
    try (var in =
        Objects.requireNonNull(
            RequestFieldsTest.class.getResourceAsStream("/request-fields.tsv"))) {
      for (var line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        if (!line.startsWith("#")) {
          assertThat(line)
              .matches("\\S+\t(honoured|refused|ignored\t.+|(honoured|refused|validated)\t.+)");
          var columns = line.split("\t", -1);
          table.put(columns[0], columns[1]);
        }
      }
    }
    return table;
  }

  /// Descends only into honoured fields.
  private static void collect(Descriptor message, Map<String, String> table, Set<String> found) {
    for (var field : message.getFields()) {
      if (!found.add(field.getFullName()) || !"honoured".equals(table.get(field.getFullName()))) {
        continue;
      }
      if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        collect(field.getMessageType(), table, found);
      } else if (field.getType() == FieldDescriptor.Type.ENUM) {
        var type = field.getEnumType();
        type.getValues().forEach(value -> found.add(type.getFullName() + "." + value.getName()));
        found.add(type.getFullName() + ".UNRECOGNIZED");
      }
    }
  }

  private static void assertRefused(Message response, String cause) {
    assertThat(response.toString()).contains(cause);
  }

  private static Mutation.Builder mutation(Op op) {
    return Mutation.newBuilder().setOp(op).setKey(GrpcTestServer.bytes("k"));
  }

  private static PrewriteRequest.Builder prewrite() {
    return PrewriteRequest.newBuilder()
        .setContext(CONTEXT)
        .setStartVersion(10)
        .setPrimaryLock(GrpcTestServer.bytes("k"));
  }

  private static PessimisticLockRequest.Builder lock() {
    return PessimisticLockRequest.newBuilder()
        .setContext(CONTEXT)
        .setStartVersion(10)
        .setForUpdateTs(10)
        .setPrimaryLock(GrpcTestServer.bytes("k"));
  }

  @Test
  void unknownEnumValuesAreRefused() {
    try (var store = new GrpcTestServer()) {
      var calls = store.client();
      var key = GrpcTestServer.bytes("k");
      assertRefused(
          calls.kvGet(
              GetRequest.newBuilder()
                  .setKey(key)
                  .setContext(CONTEXT.toBuilder().setIsolationLevelValue(9))
                  .build()),
          "unknown isolation_level 9");
      assertRefused(
          calls.rawPut(
              RawPutRequest.newBuilder()
                  .setKey(key)
                  .setContext(CONTEXT.toBuilder().setDiskFullOptValue(9))
                  .build()),
          "unknown disk_full_opt 9");
      assertRefused(
          calls.kvPrewrite(prewrite().setAssertionLevelValue(9).build()),
          "unknown assertion_level 9");
      assertRefused(
          calls.kvPrewrite(prewrite().addPessimisticActionsValue(9).build()),
          "9 in pessimistic_actions");
      assertRefused(
          calls.kvPrewrite(prewrite().addMutations(mutation(Op.Put).setOpValue(99)).build()),
          "unsupported mutation type");
      assertRefused(
          calls.kvFlush(
              FlushRequest.newBuilder()
                  .setContext(CONTEXT)
                  .addMutations(mutation(Op.Put).setAssertionValue(9))
                  .build()),
          "unknown assertion 9");
      assertRefused(
          calls.kvPessimisticLock(lock().setWakeUpModeValue(9).build()), "unknown wake_up_mode 9");
      assertRefused(
          calls.kvPessimisticLock(lock().addMutations(mutation(Op.Put).setOpValue(99)).build()),
          "mutation type 99");
      assertRefused(
          calls.kvCommit(
              CommitRequest.newBuilder().setContext(CONTEXT).setCommitRoleValue(9).build()),
          "unknown commit_role 9");
    }
  }

  @Test
  void unsupportedFieldsAreRefused() {
    try (var store = new GrpcTestServer()) {
      var calls = store.client();
      assertRefused(calls.kvPessimisticLock(lock().setForce(true).build()), "force is not");
      assertRefused(
          calls.kvPessimisticLock(lock().addMutations(mutation(Op.SharedLock)).build()),
          "mutation type SharedLock");
      var resolve = ResolveLockRequest.newBuilder().setContext(CONTEXT).build();
      List.<Message>of(
              calls.kvPrewrite(prewrite().addTxnFileChunks(1).build()),
              calls.kvCommit(
                  CommitRequest.newBuilder().setContext(CONTEXT).setIsTxnFile(true).build()),
              calls.kvBatchRollback(
                  BatchRollbackRequest.newBuilder().setContext(CONTEXT).setIsTxnFile(true).build()),
              calls.kvCheckTxnStatus(
                  CheckTxnStatusRequest.newBuilder()
                      .setContext(CONTEXT)
                      .setIsTxnFile(true)
                      .build()),
              calls.kvTxnHeartBeat(
                  TxnHeartBeatRequest.newBuilder().setContext(CONTEXT).setIsTxnFile(true).build()),
              calls.kvResolveLock(resolve.toBuilder().setIsTxnFile(true).build()),
              calls.kvResolveLock(
                  resolve.toBuilder().addTxnInfos(TxnInfo.newBuilder().setIsTxnFile(true)).build()))
          .forEach(response -> assertRefused(response, "file-based transactions"));
    }
  }
}
