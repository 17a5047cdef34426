package dev.cairn.client.internal.raw;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.ReadAhead;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kvproto.cairnpb.CallReceipt;
import kvproto.cairnpb.FilteredPage;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.FunctionResult;
import kvproto.cairnpb.ScanArgument;
import kvproto.cairnpb.ValueTest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawCoprocessorResponse;
import org.jspecify.annotations.Nullable;

/// Builds the operations that call functions. Thread-safe.
public final class FunctionCommands {
  /// Stores remember a request id for twice as long.
  private static final Duration RETRY_TIME_MAX = Duration.ofMinutes(5);

  /// For the receipts of one key in one request.
  private static final int RECEIPT_BYTES_TARGET = 64 << 10;

  private final RawSender sender;
  private final Router router;
  private final KeyCodec codec;
  private final RawExecutor executor;
  private final Supplier<UUID> clientId = Suppliers.memoize(UUID::randomUUID);
  private final AtomicLong calls = new AtomicLong();

  /// Creates the commands of one client.
  public FunctionCommands(ClusterConnection cluster, KeyCodec codec, Duration timeout) {
    this.sender = new RawSender(cluster, codec);
    this.router = cluster.router();
    this.codec = codec;
    this.executor =
        new RawExecutor(
            cluster.router(),
            new RawOptions(
                Comparators.min(timeout, RETRY_TIME_MAX), cluster.router().attemptTimeout(), true));
  }

  /// Repeats a call after a lost response, so each must be read-only or have a request id.
  public RawExecutor executor() {
    return executor;
  }

  /// An id that no other call has.
  public ByteString newRequestId() {
    var id = clientId.get();
    return ByteString.copyFrom(
        ByteBuffer.allocate(3 * Long.BYTES)
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits())
            .putLong(calls.incrementAndGet())
            .flip());
  }

  /// Calls `NAME` or `NAME@VERSION` in the Region of the first range.
  public RawOperation<ByteString> call(String function, List<KeyRange> ranges, FunctionCall input) {
    var parts = function.split("@", 2);
    var request =
        RawCoprocessorRequest.newBuilder()
            .setCoprName(parts[0])
            .setCoprVersionReq(parts.length == 1 ? "*" : parts[1])
            .addAllRanges(ranges)
            .setData(input.toByteString());
    return new RawOperation<>(
        "function " + parts[0],
        call ->
            sender
                .send(
                    call,
                    RawRpc.function(!input.getReadOnly()),
                    ranges.get(0).getStartKey(),
                    context -> request.setContext(context).build())
                .thenApply(FunctionCommands::value));
  }

  /// Stores the receipts of another cluster's calls. The codec must have a fence token. Blocks.
  public void copyReceipts(List<CallReceipt> receipts) {
    // A batch has each key once, so a key with many receipts takes several rounds.
    for (var rest = receipts; !rest.isEmpty(); ) {
      var later = new ArrayList<CallReceipt>();
      var byKey = new HashMap<ByteString, ByteString>();
      for (var receipt : rest) {
        if (byKey.getOrDefault(receipt.getKey(), ByteString.EMPTY).size() < RECEIPT_BYTES_TARGET) {
          var encoded = FunctionCall.newBuilder().addCopiedReceipts(receipt).build().toByteString();
          byKey.merge(receipt.getKey(), encoded, ByteString::concat);
        } else {
          later.add(receipt);
        }
      }
      var pairs = new ArrayList<KvPair>();
      byKey.forEach((key, data) ->
          pairs.add(KvPair.newBuilder().setKey(codec.toWire(key)).setValue(data).build()));
      var batch = new RawBatch<>(sender, RawRpc.function(true), FunctionCommands::receiptsRequest);
      executor.await(
          new RawOperation<>("copy receipts", call -> batch.run(call, pairs, codec, router)));
      rest = later;
    }
  }

  /// Each value is an encoded [FunctionCall], and their concatenation has all their receipts.
  private static RawCoprocessorRequest receiptsRequest(
      Context.Builder context, List<KvPair> pairs) {
    var end = pairs.get(pairs.size() - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
    return RawCoprocessorRequest.newBuilder()
        .setContext(context)
        .addRanges(KeyRange.newBuilder().setStartKey(pairs.get(0).getKey()).setEndKey(end))
        .setData(ByteString.copyFrom(pairs.stream().map(KvPair::getValue).toList()))
        .build();
  }

  /// Reads one page of a filtered scan, and moves the cursor. Blocks.
  public List<KvPair> scanPage(ScanCursor cursor, int limit, List<ValueTest> tests) {
    var step = new RawScanStep(sender, router, (call, request) -> readPage(call, request, tests));
    return executor.await(step.operation("function scan", cursor, limit)).consume(cursor);
  }

  private CompletableFuture<ReadAhead.Page> readPage(
      RawCall call, ReadAhead.Request request, List<ValueTest> tests) {
    var cursor = request.start();
    var argument =
        ScanArgument.newBuilder()
            .addAllTests(tests)
            .setLimit(request.limit())
            .setBytesMax(request.speculativeBytes())
            .setReverse(cursor.isReverse())
            .build();
    var source =
        new PageRequest(
            cursor,
            FunctionCall.newBuilder()
                .setReadOnly(true)
                .setArgument(argument.toByteString())
                .build());
    return sender
        .send(call, RawRpc.function(false), source)
        .thenApply(served -> toPage(cursor, served));
  }

  private ReadAhead.Page toPage(ScanCursor start, RawSender.Served<RawCoprocessorResponse> served) {
    var page = parse(FilteredPage.parser(), value(served.response()));
    var pairs =
        page.getPairsList().stream()
            .map(pair ->
                KvPair.newBuilder()
                    .setKey(codec.toWire(pair.getKey()))
                    .setValue(pair.getValue())
                    .build())
            .toList();
    return new ReadAhead.Page(
        start,
        served.location(),
        pairs,
        page.hasResumeAfter() ? codec.toWire(page.getResumeAfter()) : null);
  }

  private record PageRequest(ScanCursor cursor, FunctionCall input)
      implements RawSender.RequestSource<RawCoprocessorRequest> {
    @Override
    public Key lookupKey() {
      return cursor.lookupKey();
    }

    @Override
    public @Nullable Key nextLookupKey(RegionLocation found) {
      return cursor.nextLookupKey(found);
    }

    @Override
    public RawCoprocessorRequest build(RegionLocation location, Context.Builder context) {
      return RawCoprocessorRequest.newBuilder()
          .setContext(context)
          .setCoprName("scan")
          .setData(input.toByteString())
          .addRanges(
              KeyRange.newBuilder()
                  .setStartKey(cursor.lowWithin(location))
                  .setEndKey(cursor.highWithin(location)))
          .build();
    }
  }

  private static ByteString value(RawCoprocessorResponse response) {
    return parse(FunctionResult.parser(), response.getData()).getValue();
  }

  private static <T> T parse(Parser<T> parser, ByteString bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new RejectedException("the store's response is not that of a Cairn function", e);
    }
  }
}
