package dev.cairn.it.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import kvproto.tikvpb.BatchCommandsEmptyRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;

/// Adds cases of `tikvpb.Tikv`. Each is sent as a call of its own. The first of each command of
/// `BatchCommands`, which shares its handler, is also sent there.
final class TikvCases {
  static final int NO_LIMIT = Integer.MAX_VALUE;

  static final ByteString ONE_BYTE = ByteString.copyFrom(new byte[1]);

  /// Nearly the most that one Raft entry holds.
  static final ByteString LARGEST_VALUE = ByteString.copyFrom(new byte[(8 << 20) - (64 << 10)]);

  private static final String SERVICE = "tikvpb.Tikv";
  private static final String BATCH = SERVICE + "/BatchCommands";

  /// A read is sent this many times in one batch, if its request is small enough.
  private static final int COPIES_MAX = 4;

  private static final int COPIED_BYTES_MAX = 64 << 10;

  private final Catalog catalog;
  private final GrpcCaller store;
  private final Catalog.Service service;
  private int unusedPrefix;

  TikvCases(Catalog catalog, GrpcCaller store) {
    this.catalog = catalog;
    this.store = store;
    this.service = catalog.service(store, SERVICE);
  }

  /// The route of each command of a batch.
  static List<String> commandRoutes() {
    return BatchCommandsRequest.Request.getDescriptor().getFields().stream()
        .map(TikvCases::route)
        .toList();
  }

  private static String route(FieldDescriptor command) {
    return BATCH + "/" + command.getName();
  }

  /// Short keys that no request has used.
  List<ByteString> newKeys(int count) {
    var prefix = "n/" + unusedPrefix++ + "/";
    return IntStream.range(1_000_000, 1_000_000 + count)
        .mapToObj(i -> ByteString.copyFromUtf8(prefix + i))
        .toList();
  }

  void read(String method, String label, Supplier<Message.Builder> request) {
    add(method, label, request, COPIES_MAX);
  }

  void write(String method, String label, Supplier<Message.Builder> request) {
    add(method, label, request, 1);
  }

  /// For a request that is not worth repeating in a batch.
  void callOnly(String method, String label, Supplier<Message.Builder> request) {
    service.add(method, label, request);
  }

  private void add(String method, String label, Supplier<Message.Builder> request, int copies) {
    service.add(method, label, request);
    command(method)
        .filter(command -> !catalog.routes().contains(route(command)))
        .ifPresent(command ->
            catalog.add(route(command), label, () -> batch(command, request.get(), copies)));
  }

  private static Optional<FieldDescriptor> command(String method) {
    var type = GrpcCaller.emptyRequest(SERVICE + "/" + method).getDescriptorForType();
    return BatchCommandsRequest.Request.getDescriptor().getFields().stream()
        .filter(field -> field.getMessageType().equals(type))
        .findAny();
  }

  private Outcome batch(FieldDescriptor command, Message.Builder request, int copiesMax) {
    var message = store.addressed(request);
    int copies = message.getSerializedSize() > COPIED_BYTES_MAX ? 1 : copiesMax;
    var batch = BatchCommandsRequest.newBuilder();
    for (int id = 1; id <= copies; id++) {
      batch
          .addRequestIds(id)
          .addRequests(BatchCommandsRequest.Request.newBuilder().setField(command, message));
    }
    var left = new AtomicInteger(copies);
    return store.call(
        BATCH,
        List.of(batch),
        response -> left.addAndGet(-((BatchCommandsResponse) response).getResponsesCount()) == 0);
  }

  /// The methods that read no stored pairs.
  void addOthers() {
    var empty = BatchCommandsRequest.Request.getDescriptor().findFieldByName("Empty");
    for (var route : List.of(BATCH, route(empty))) {
      catalog.add(
          route,
          "many commands",
          () -> batch(empty, BatchCommandsEmptyRequest.newBuilder(), 20_000));
    }
    service.addPlain(
        """
        RawGetKeyTTL GetLockWaitInfo GetStoreSafeTS GetHealthFeedback BroadcastTxnStatus Raft BatchRaft Snapshot
        """);
    service.addUnsupported(
        """
        KvImport KvGC RegisterLockObserver CheckLockObserver RemoveLockObserver PhysicalScanLock
        CoprocessorStream BatchCoprocessor DelegateCoprocessor TabletSnapshot ReadIndex
        DispatchMPPTask CancelMPPTask EstablishMPPConnection IsAlive ReportMPPTaskStatus CheckLeader
        Compact GetLockWaitHistory GetTiFlashSystemTable GetEstimateTiCICount tryAddLock
        tryMarkDelete EstablishDisaggTask CancelDisaggTask FetchDisaggPages GetDisaggConfig
        """);
    Catalog.words("KvImport KvGC KvFlashbackToVersion GetHealthFeedback BroadcastTxnStatus")
        .flatMap(method -> command(method).stream())
        .forEach(command ->
            catalog.addRefusable(
                route(command),
                "plain",
                () ->
                    batch(
                        command,
                        BatchCommandsRequest.Request.newBuilder().newBuilderForField(command),
                        1)));
  }
}
