package dev.cairn.functions.builtin;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import java.util.function.Predicate;
import kvproto.cairnpb.FilteredPage;
import kvproto.cairnpb.ScanArgument;
import kvproto.cairnpb.ValueTest;
import org.jspecify.annotations.Nullable;

/// Reads one page of the pairs whose values pass some tests. The work is bounded, so a page may be
/// empty before the range ends.
final class FilteredScan implements CallContext.Visitor {
  private static final int PAGE_KEYS_MAX = 8_192;
  private static final long PAGE_BYTES_TARGET = 1L << 20;
  private static final int TESTS_MAX = 8;

  /// The search takes this many steps per byte at worst.
  private static final int SEARCH_BYTES_MAX = 256;

  private final FilteredPage.Builder page = FilteredPage.newBuilder();
  private final Predicate<byte[]> filter;
  private final int limit;
  private final long pageBytesMax;
  private long pageBytes;
  private int keys;
  private long bytes;

  private FilteredScan(Predicate<byte[]> filter, ScanArgument argument) {
    this.filter = filter;
    this.limit = argument.getLimit();
    this.pageBytesMax = Integer.toUnsignedLong(argument.getBytesMax());
  }

  static ByteString run(CallContext context) {
    var argument = Arguments.parse(ScanArgument.parser(), context);
    var _ = Arguments.onlyKey(context);
    if (argument.getLimit() <= 0 || argument.getTestsCount() > TESTS_MAX) {
      throw new FunctionException("it needs a positive limit and at most " + TESTS_MAX + " tests");
    }
    var scan =
        new FilteredScan(
            argument.getTestsList().stream()
                .map(FilteredScan::predicate)
                .reduce(_ -> true, Predicate::and),
            argument);
    context.scan(argument.getReverse(), scan);
    return scan.page.build().toByteString();
  }

  @Override
  public boolean visit(Key key, byte @Nullable [] value) {
    if (value != null && filter.test(value)) {
      pageBytes += (long) key.length() + value.length;
      if (pageBytesMax > 0 && pageBytes > pageBytesMax) {
        throw new FunctionException("the page would exceed " + pageBytesMax + " bytes");
      }
      page.addPairsBuilder()
          .setKey(ByteString.copyFrom(key.bytes()))
          .setValue(ByteString.copyFrom(value));
    }
    bytes += key.length() + (value == null ? 0L : value.length);
    if (++keys == PAGE_KEYS_MAX || bytes >= PAGE_BYTES_TARGET || page.getPairsCount() == limit) {
      page.setResumeAfter(ByteString.copyFrom(key.bytes()));
    }
    return !page.hasResumeAfter();
  }

  private static Predicate<byte[]> predicate(ValueTest test) {
    return switch (test.getKindCase()) {
      case EQUAL_TO -> value -> UnsafeByteOperations.unsafeWrap(value).equals(test.getEqualTo());
      case STARTS_WITH ->
          value -> UnsafeByteOperations.unsafeWrap(value).startsWith(test.getStartsWith());
      case CONTAINS -> contains(test.getContains().toByteArray());
      case AT_LEAST -> between(test.getAtLeast(), Long.MAX_VALUE);
      case AT_MOST -> between(Long.MIN_VALUE, test.getAtMost());
      case KIND_NOT_SET ->
          throw new FunctionException("a test is of a kind that this store does not know");
    };
  }

  private static Predicate<byte[]> contains(byte[] part) {
    if (part.length > SEARCH_BYTES_MAX) {
      throw new FunctionException(
          "it searches for at most " + SEARCH_BYTES_MAX + " bytes, not " + part.length);
    }
    return value -> Bytes.indexOf(value, part) >= 0;
  }

  private static Predicate<byte[]> between(long min, long max) {
    return value -> {
      var number = Arguments.decimal(value);
      return number != null && number >= min && number <= max;
    };
  }
}
