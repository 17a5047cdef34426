package dev.cairn.it.access;

import static dev.cairn.it.access.RefusalForms.assertRefusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import dev.cairn.it.access.DeadWriters.Stage;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.RealCluster;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.Context;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.tikv.common.exception.KeyException;
import org.tikv.common.util.ConcreteBackOffer;
import org.tikv.shade.com.google.protobuf.ByteString;

/// The tests of how clients see refusals and the locks of dead writers. They share the cluster of
/// [RolesIT].
abstract class RefusalCases {
  private static final String DENIED = "permission denied for";

  /// A reader that backs off stays far below this in the 3 s for which it is watched.
  private static final int BLOCKED_REQUESTS_MAX = 150;

  abstract RolesFixture cluster();

  /// An empty request for each unary method that the store has.
  private List<Message> unaryRequests() {
    var routes = cluster().store.routes();
    return TikvGrpc.getServiceDescriptor().getMethods().stream()
        .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
        .filter(method -> routes.contains(method.getFullMethodName()))
        .map(method -> (MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller())
        .map(marshaller -> (Message) marshaller.getMessagePrototype())
        .toList();
  }

  /// An empty request for each command that reads or writes.
  private static List<Message> commands() {
    return Request.getDescriptor().getFields().stream()
        .filter(field -> !field.getName().matches("Empty|GetHealthFeedback|BroadcastTxnStatus"))
        .map(field -> (Message) Request.getDefaultInstance().getField(field))
        .toList();
  }

  private static Message unwrap(Response response) {
    assertThat(response.getAllFields()).hasSize(1);
    return (Message) response.getAllFields().values().iterator().next();
  }

  @ParameterizedTest
  @CsvSource({"stranger, false", "monitor, false", "monitor, true"})
  void everyClientSeesTheDenialOfEveryUnaryMethod(String name, boolean forwarded) {
    var requests = unaryRequests();
    assertThat(requests).hasSizeGreaterThan(40);
    for (var request : requests) {
      var type = request.getDescriptorForType().getName();
      if (name.equals("monitor") && type.matches("(GetHealthFeedback|StoreSafeTS)Request")) {
        continue;
      }
      try {
        assertRefusal(Calls.unary(cluster().storeChannel(name, forwarded), request), DENIED);
      } catch (StatusRuntimeException failed) {
        assertThat(failed.getStatus().getCode()).as(type).isEqualTo(Status.Code.PERMISSION_DENIED);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyClientSeesTheDenialOfEveryBatchCommand(boolean forwarded) {
    assertThat(Calls.batch(cluster().storeChannel("monitor", forwarded), commands()))
        .hasSameSizeAs(commands())
        .allSatisfy(response -> assertRefusal(unwrap(response), DENIED));
  }

  private static Message withUnknownApiVersion(Message request) {
    var field = request.getDescriptorForType().findFieldByName("context");
    var context = Context.newBuilder().setApiVersionValue(9).build();
    return request.toBuilder().setField(field, context).build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyClientSeesTheRefusalOfAnInvalidRequest(boolean forwarded) {
    var channel = cluster().storeChannel("admin", forwarded);
    var unsupported = "(GC|Import)Request";
    var commands =
        commands().stream()
            .filter(command -> !command.getDescriptorForType().getName().matches(unsupported))
            .map(RefusalCases::withUnknownApiVersion)
            .toList();
    var responses = new ArrayList<Message>();
    Calls.batch(channel, commands).forEach(response -> responses.add(unwrap(response)));
    commands.forEach(command -> responses.add(Calls.unary(channel, command)));
    var unaryOnly = "(RawCAS|RawChecksum|RawGetKeyTTL|MvccGetByKey)Request";
    unaryRequests().stream()
        .filter(request -> request.getDescriptorForType().getName().matches(unaryOnly))
        .forEach(request -> responses.add(Calls.unary(channel, withUnknownApiVersion(request))));
    assertThat(responses)
        .allSatisfy(response -> assertRefusal(response, "Api version|at least one range"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderChecksSecondaryLocksWithoutRollingAnyBack(boolean forwarded) {
    var writers = new DeadWriters(cluster());
    for (var stage : List.of(Stage.values()).subList(0, 4)) {
      var name = "check-" + forwarded + stage;
      var secondary = DeadWriters.key(name + "/b");
      var check =
          CheckSecondaryLocksRequest.newBuilder()
              .setContext(cluster().context(secondary))
              .setStartVersion(writers.leave(name, stage))
              .addKeys(secondary)
              .build();
      var before = writers.records(name);
      var channel = cluster().storeChannel("two", forwarded);
      var response = (CheckSecondaryLocksResponse) Calls.unary(channel, check);
      assertThat(Calls.batch(channel, List.of(check)).getFirst().getCheckSecondaryLocks())
          .isEqualTo(response);
      assertThat(writers.records(name)).isEqualTo(before);
      if (stage == Stage.ASYNC_HALF_LOCKED) {
        assertThat(response.getRegionError().getMessage()).contains("undecided");
      } else {
        assertThat(response).isEqualTo(Calls.unary(cluster().storeChannel("one", false), check));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"ASYNC_LOCKED, new", "ASYNC_HALF_COMMITTED, new", "ASYNC_HALF_ROLLED_BACK, old"})
  void aReadOnlyClientReadsTheOutcomeOfADeadAsyncCommit(Stage stage, String expected) {
    var writers = new DeadWriters(cluster());
    var name = "cairn-" + stage;
    writers.leave(name, stage);
    var before = writers.records(name);
    try (var client = cluster().client("reader", "one")) {
      assertThat(client.txn().snapshot().batchGet(name + "/a", name + "/b"))
          .isEqualTo(Map.of(name + "/a", expected, name + "/b", expected));
    }
    assertThat(writers.records(name)).isEqualTo(before);
  }

  @Test
  void cairnsClientReportsDeniedReadsOfSeveralKeys() {
    try (var client = cluster().client("monitor", "one")) {
      assertThatThrownBy(() -> client.raw().batchGet("raw", "other")).hasMessageContaining(DENIED);
      assertThatThrownBy(() -> client.txn().snapshot().batchGet("txn", "other"))
          .hasMessageContaining(DENIED);
    }
  }

  @Test
  @SuppressWarnings({"try", "InterruptedExceptionSwallowed"}) // TiSession.close throws Exception
  void clientJavaReportsDeniedReadsOfSeveralKeys() throws Exception {
    var key = ByteString.copyFromUtf8("txn");
    try (var session = cluster().officialTxnClient("monitor")) {
      long version = session.getTimestamp().getVersion();
      var store = session.getRegionStoreClientBuilder().build(key);
      var backOffer = ConcreteBackOffer.newCustomBackOff(1_000);
      assertThatThrownBy(() -> store.batchGet(backOffer, List.of(key), version))
          .isInstanceOfSatisfying(
              KeyException.class,
              thrown -> assertThat(thrown.getKeyErr().getAbort()).contains(DENIED));
      assertThatThrownBy(() -> store.scan(backOffer, key, version)).hasStackTraceContaining(DENIED);
    }
  }

  /// Runs operations of `src/test/go/reader.go` in the keyspace `one`, and returns their results.
  private Map<String, String> readWithGo(String name, List<String> operations) {

    var program = cluster().file("reader");
    if (!Files.exists(Path.of(program))) {
      var source = Path.of("src/test/go/reader.go").toAbsolutePath().toString();
      GoExamples.build(source, Path.of(cluster().file("")));
    }
    var pd = cluster().leader().address();
    var line = new ArrayList<>(List.of(program, pd, cluster().file(""), name, "one"));
    line.addAll(operations);
    try (var reader = ExternalProgram.start(line.toArray(String[]::new))) {
      return reader
          .awaitSuccess(RealCluster.DEADLINE)
          .lines()
          .map(output -> output.split(" -> ", 2))
          .filter(parts -> operations.contains(parts[0]))
          .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }
  }

  @Test
  void clientGoReportsEveryDeniedRead() {
    var operations =
        List.of(
            "get txn",
            "batch-get txn other",
            "scan a z",
            "raw-get raw",
            "raw-batch-get raw other",
            "raw-scan a z",
            "raw-checksum a z");
    assertThat(readWithGo("monitor", operations))
        .containsOnlyKeys(operations)
        .allSatisfy((_, result) -> assertThat(result).startsWith("error: ").contains(DENIED));
  }

  @Test
  void readOnlyClientGoReadsCommittedLocksAndBacksOffOnOthers() {
    var writers = new DeadWriters(cluster());
    var reads = new ArrayList<String>();
    var blocked = new ArrayList<String>();
    for (var stage : Stage.values()) {
      var name = "go-" + stage;
      writers.leave(name, stage);
      switch (stage) {
        case ASYNC_LOCKED, ASYNC_HALF_COMMITTED -> {
          reads.add("batch-get " + name + "/a " + name + "/b");
          reads.add("scan " + name + "/a " + name + "/c");
        }
        case ASYNC_HALF_ROLLED_BACK -> {}
        case PRIMARY_MISSING -> blocked.add("attempts " + name + "/b");
        default -> blocked.add("attempts " + name + "/a");
      }
    }
    var operations = new ArrayList<>(reads);
    operations.addAll(blocked);
    var rolledBack = "batch-get go-%1$s/a go-%1$s/b".formatted(Stage.ASYNC_HALF_ROLLED_BACK);
    operations.add(rolledBack);
    var results = readWithGo("reader", operations);
    assertThat(reads).allSatisfy(read -> assertThat(results).containsEntry(read, "[new new]"));
    assertThat(results).containsEntry(rolledBack, "[old old]");
    assertThat(blocked)
        .allSatisfy(read -> {
          assertThat(results.get(read)).as(read).containsOnlyDigits();
          assertThat(Integer.parseInt(results.get(read))).as(read).isLessThan(BLOCKED_REQUESTS_MAX);
        });
  }
}
