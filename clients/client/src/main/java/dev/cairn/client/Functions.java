package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.AsyncCalls;
import dev.cairn.client.internal.raw.FunctionCommands;
import dev.cairn.client.internal.raw.RawOperation;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.UpdateArgument;
import kvproto.kvrpcpb.KeyRange;
import org.jspecify.annotations.Nullable;

/// Calls functions that run in the stores, on the keys of [RawKv]. Immutable and thread-safe.
///
/// A call is atomic, and all of its keys must lie in one Region. It is retried until the timeout of
/// the client, also after a lost response, and is applied at most once. If the function fails, the
/// call throws `RejectedException` and has written nothing. Numbers are stored as decimal text.
public final class Functions {
  private final FunctionCommands commands;
  private final KeyCodec codec;
  private final AsyncCalls calls;
  private final @Nullable ByteString requestId;
  private final long ttlSeconds;

  Functions(
      FunctionCommands commands,
      KeyCodec codec,
      AsyncCalls calls,
      @Nullable ByteString requestId,
      long ttlSeconds) {
    this.commands = commands;
    this.codec = codec;
    this.calls = calls;
    this.requestId = requestId;
    this.ttlSeconds = ttlSeconds;
  }

  /// A view whose calls have this id, of up to 64 bytes. For ten minutes, repeating a successful
  /// call with its id only returns the first result. Use it to retry after `UndeterminedException`.
  public Functions withRequestId(String id) {
    var bytes = Bytes.of(id, "id");
    if (bytes.isEmpty()) {
      throw new IllegalArgumentException("the request id is empty");
    }
    return new Functions(commands, codec, calls, bytes, ttlSeconds);
  }

  /// A view in which the keys that built-in functions create, and all that [#putIf] sets, expire
  /// after `ttl`. Updating a number or appending never changes the expiry of a key.
  public Functions withTtl(Duration ttl) {
    return new Functions(commands, codec, calls, requestId, RawRequests.seconds(ttl));
  }

  /// Adds to a number and returns the sum. A missing key counts as 0, and an overflow fails.
  public long add(byte[] key, long delta) {
    return await(update("add", Bytes.of(key, "key"), decimal(delta)));
  }

  /// Like [#add(byte[], long)], in UTF-8.
  public long add(String key, long delta) {
    return await(update("add", Bytes.of(key, "key"), decimal(delta)));
  }

  /// Adds without blocking.
  public CompletableFuture<Long> addAsync(byte[] key, long delta) {
    return start(update("add", Bytes.of(key, "key"), decimal(delta)));
  }

  /// Like [#addAsync(byte[], long)], in UTF-8.
  public CompletableFuture<Long> addAsync(String key, long delta) {
    return start(update("add", Bytes.of(key, "key"), decimal(delta)));
  }

  /// Sets a key to `value` unless it holds a smaller number, and returns what it holds then.
  public long min(byte[] key, long value) {
    return await(update("min", Bytes.of(key, "key"), decimal(value)));
  }

  /// Like [#min(byte[], long)], in UTF-8.
  public long min(String key, long value) {
    return await(update("min", Bytes.of(key, "key"), decimal(value)));
  }

  /// Sets a key to `value` unless it holds a greater number, and returns what it holds then.
  public long max(byte[] key, long value) {
    return await(update("max", Bytes.of(key, "key"), decimal(value)));
  }

  /// Like [#max(byte[], long)], in UTF-8.
  public long max(String key, long value) {
    return await(update("max", Bytes.of(key, "key"), decimal(value)));
  }

  /// Appends to a value and returns its new length in bytes. A missing key counts as empty.
  public long append(byte[] key, byte[] suffix) {
    return await(update("append", Bytes.of(key, "key"), Bytes.of(suffix, "suffix")));
  }

  /// Like [#append(byte[], byte[])], in UTF-8.
  public long append(String key, String suffix) {
    return await(update("append", Bytes.of(key, "key"), Bytes.of(suffix, "suffix")));
  }

  /// Applies all writes if all conditions hold, and returns whether they did.
  public boolean putIf(ConditionalWrite write) {
    var argument = write.argument.toBuilder().setTtlSeconds(ttlSeconds).build();
    return Boolean.parseBoolean(
        await(operation("put_if", write.keys(), once(argument.toByteString()))).toStringUtf8());
  }

  /// Like [RawKv#scan], across Regions, but the stores send only the pairs that pass `filter`.
  public Scan scan(Range range, ValueFilter filter) {
    var tests = Objects.requireNonNull(filter, "filter is null").tests;
    return new Scan(
        start ->
            (cursor, limit) -> {
              calls.checkOpen();
              return commands.scanPage(cursor, limit, tests);
            },
        codec,
        calls,
        range);
  }

  /// Calls a deployed function and returns its result.
  ///
  /// @param function its name, or `NAME@VERSION` to refuse any other version
  /// @param keys all that it may read and write; see [Range#key(byte[])]
  public byte[] call(String function, List<Range> keys, byte[] argument) {
    return await(operation(function, keys, once(Bytes.of(argument, "argument")))).toByteArray();
  }

  /// Like [#call(String, List, byte[])], for one key and in UTF-8.
  public String call(String function, String key, String argument) {
    return await(operation(function, List.of(Range.key(key)), once(Bytes.of(argument, "argument"))))
        .toStringUtf8();
  }

  /// Calls without blocking.
  public CompletableFuture<byte[]> callAsync(String function, List<Range> keys, byte[] argument) {
    return start(
        operation(function, keys, once(Bytes.of(argument, "argument")))
            .map(ByteString::toByteArray));
  }

  /// A call that fails if the function writes. It is faster, because it needs no log entry.
  public byte[] query(String function, List<Range> keys, byte[] argument) {
    return await(
            operation(
                function,
                keys,
                FunctionCall.newBuilder()
                    .setReadOnly(true)
                    .setArgument(Bytes.of(argument, "argument"))
                    .build()))
        .toByteArray();
  }

  private RawOperation<Long> update(String function, ByteString key, ByteString operand) {
    var argument =
        UpdateArgument.newBuilder().setOperand(operand).setTtlSeconds(ttlSeconds).build();
    return operation(function, List.of(Range.key(key)), once(argument.toByteString()))
        .map(result -> Long.valueOf(result.toStringUtf8()));
  }

  private FunctionCall once(ByteString argument) {
    return FunctionCall.newBuilder()
        .setArgument(argument)
        .setRequestId(requestId == null ? commands.newRequestId() : requestId)
        .build();
  }

  private RawOperation<ByteString> operation(
      String function, List<Range> keys, FunctionCall input) {
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a call needs at least one key");
    }
    return commands.call(
        Objects.requireNonNull(function, "function is null"),
        keys.stream().map(this::toWire).toList(),
        input);
  }

  private KeyRange toWire(Range range) {
    var cursor = range.cursor(codec, false);
    if (cursor.isDone()) {
      throw new IllegalArgumentException("the range " + range + " is empty");
    }
    return KeyRange.newBuilder().setStartKey(cursor.low()).setEndKey(cursor.high()).build();
  }

  private static ByteString decimal(long number) {
    return ByteString.copyFromUtf8(Long.toString(number));
  }

  private <T> T await(RawOperation<T> operation) {
    calls.checkOpen();
    return commands.executor().await(operation);
  }

  private <T> CompletableFuture<T> start(RawOperation<T> operation) {
    return calls.start(() -> commands.executor().start(operation));
  }
}
