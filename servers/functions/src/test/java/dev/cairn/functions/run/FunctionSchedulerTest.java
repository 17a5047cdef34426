package dev.cairn.functions.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.functions.StoreFunction;
import dev.cairn.functions.builtin.BuiltIns;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.cairnpb.FilteredPage;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.FunctionPair;
import kvproto.cairnpb.PutIfArgument;
import kvproto.cairnpb.ScanArgument;
import kvproto.cairnpb.UpdateArgument;
import kvproto.cairnpb.ValueTest;
import org.junit.jupiter.api.Test;

final class FunctionSchedulerTest {
  private static final StoreFunction ADD = BuiltIns.BY_NAME.get("add");
  private final TestRegion region = new TestRegion(RawFormat.V2);

  @Test
  void waitingCallsShareOneEntryAndAFailureAffectsNoOther() {
    var results =
        List.of(
            add("1", "x"),
            region.submit(
                context -> {
                  context.delete(Key.of("a"));
                  context.put(Key.of("b"), new byte[0], 0);
                  context.delete(Key.of("m"));
                  return ByteString.EMPTY;
                },
                FunctionCall.newBuilder()),
            add("1", "x"),
            add("5", "y"));
    region.drain();
    assertThat(results)
        .map(CompletableFuture::join)
        .containsExactly(
            "1", "failed: the key m is not among the keys and ranges of the call", "1", "6");
    assertThat(region.entries).hasSize(1);
    assertThat(region.get("b")).isNull();
  }

  @Test
  void aRequestIdBelongsToOneCall() {
    var _ = add("1", "x");
    region.drain();
    var repeat = add("1", "x");
    var other = add("2", "x");
    region.drain();
    assertThat(repeat).isCompletedWithValue("1");
    assertThat(other.join()).contains("already used");
    assertThat(region.get("a")).isEqualTo("1");
  }

  @Test
  void aDelayedCopyOfAnUnmetConditionWritesNothing() {
    var pair = FunctionPair.newBuilder().setKey(text("a")).setValue(text("ready"));
    var call =
        FunctionCall.newBuilder()
            .setRequestId(text("x"))
            .setArgument(
                PutIfArgument.newBuilder()
                    .addConditions(pair.build())
                    .addWrites(pair.clearValue())
                    .build()
                    .toByteString());
    for (int copy = 0; copy < 2; copy++) {
      var result = region.submit(BuiltIns.BY_NAME.get("put_if"), call);
      region.drain();
      assertThat(result).isCompletedWithValue("false");
      region.put("a", "ready");
    }
    assertThat(region.run(BuiltIns.BY_NAME.get("put_if"), call.getArgument())).isEqualTo("true");
    assertThat(region.get("a")).isNull();
  }

  @Test
  void plainWritesCannotStarveACall() {
    region.beforeApply =
        () ->
            region
                .scheduler
                .heldWrites()
                .submit(1, () -> region.put("a", region.entries.size() + "00"));
    assertThat(update("add", "1", 0)).isEqualTo("201");
    assertThat(region.get("a")).isEqualTo("300");
  }

  @Test
  void aKeyThatAppearsInARangeThatWasReadRepeatsTheCall() {
    region.put("e", "1");
    region.beforeApply = () -> region.put("c", "1");
    assertThat(
            region.run(
                context -> {
                  var first = context.seek(Key.of("a"));
                  context.delete(first);
                  return text(first.toString());
                },
                ByteString.EMPTY))
        .isEqualTo("c");
    assertThat(region.get("e")).isEqualTo("1");
  }

  @Test
  void seekSeesTheWritesOfTheCallAndEndsWithItsRange() {
    List.of("b", "d", "f", "m").forEach(key -> region.put(key, "1"));
    assertThat(
            region.run(
                context -> {
                  context.delete(Key.of("b"));
                  context.put(Key.of("c"), new byte[0], 0);
                  context.put(Key.of("d"), new byte[0], 0);
                  return text(
                      Stream.iterate(
                              context.seek(Key.of("a")),
                              Objects::nonNull,
                              key -> context.seek(key.next()))
                          .toList()
                          .toString());
                },
                ByteString.EMPTY))
        .isEqualTo("[c, d, f]");
  }

  @Test
  void aBatchThatExceedsAnEntryIsDivided() {
    region.receiptsMax = 1;
    var results = List.of(add("1", "x"), add("1", "y"), add("1", "z"));
    region.drain();
    assertThat(results).map(CompletableFuture::join).containsExactly("1", "2", "3");
  }

  @Test
  void aTtlThatStartsWithinASecondDoesNotEndEarly() {
    region.clock.advance(Duration.ofMillis(900));
    assertThat(update("add", "1", 1)).isEqualTo("1");
    region.clock.advance(Duration.ofMillis(999));
    assertThat(update("add", "1", 1)).isEqualTo("2");
  }

  @Test
  void anUpdateKeepsTheExpiry() {
    assertThat(update("add", "1", 10)).isEqualTo("1");
    region.clock.advance(Duration.ofSeconds(6));
    assertThat(update("add", "1", 10)).isEqualTo("2");
    region.clock.advance(Duration.ofSeconds(6));
    assertThat(update("add", "1", 10)).isEqualTo("1");
  }

  @Test
  void seekReportsTheExpiredPairsThatItPasses() {
    assertThat(update("add", "1", 10)).isEqualTo("1");
    region.put("b", "1");
    region.clock.advance(Duration.ofSeconds(11));
    assertThat(region.run(context -> text("" + context.seek(Key.of("a"))), ByteString.EMPTY))
        .isEqualTo("b");
    assertThat(region.expired).hasSize(1);
  }

  @Test
  void numbersAreCheckedAndNeverWrap() {
    assertThat(update("min", "5", 0)).isEqualTo("5");
    assertThat(update("min", "7", 0)).isEqualTo("5");
    assertThat(update("max", "7", 0)).isEqualTo("7");
    assertThat(update("add", "" + Long.MAX_VALUE, 0)).contains("overflows");
    assertThat(update("append", "x", 0)).isEqualTo("2");
    assertThat(update("add", "1", 0)).contains("the value of a is not a decimal");
    assertThat(region.get("a")).isEqualTo("7x");
  }

  @Test
  void aScanWithoutMatchesEndsItsPageAndWritesNoEntry() throws IOException {
    IntStream.range(10_000, 20_000).forEach(i -> region.put("b" + i, "v"));
    var page =
        FilteredPage.parseFrom(
            text(
                region.run(
                    BuiltIns.BY_NAME.get("scan"),
                    ScanArgument.newBuilder()
                        .setLimit(1)
                        .addTests(ValueTest.newBuilder().setContains(text("w")))
                        .build()
                        .toByteString())));
    assertThat(page).isEqualTo(FilteredPage.newBuilder().setResumeAfter(text("b18191")).build());
    assertThat(region.entries).isEmpty();
  }

  @Test
  void aScanFailsIfItsPageWouldExceedTheCallersLimit() {
    region.put("b", "v".repeat(100));
    var argument = ScanArgument.newBuilder().setLimit(9).setBytesMax(50).build();
    assertThat(region.run(BuiltIns.BY_NAME.get("scan"), argument.toByteString()))
        .contains("the page would exceed 50 bytes");
  }

  private CompletableFuture<String> add(String operand, String id) {
    return region.submit(
        ADD, FunctionCall.newBuilder().setRequestId(text(id)).setArgument(argument(operand, 0)));
  }

  private String update(String function, String operand, long ttl) {
    return region.run(BuiltIns.BY_NAME.get(function), argument(operand, ttl));
  }

  private static ByteString argument(String operand, long ttl) {
    return UpdateArgument.newBuilder()
        .setOperand(text(operand))
        .setTtlSeconds(ttl)
        .build()
        .toByteString();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
