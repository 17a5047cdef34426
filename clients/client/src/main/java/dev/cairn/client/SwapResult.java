package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import java.util.Optional;
import kvproto.kvrpcpb.RawCASResponse;
import org.jspecify.annotations.Nullable;

/// The result of a compare-and-swap. Immutable.

public final class SwapResult {
  private final boolean swapped;
  private final @Nullable ByteString previous;

  SwapResult(RawCASResponse response) {
    this.swapped = response.getSucceed();
    this.previous = response.getPreviousNotExist() ? null : response.getPreviousValue();
  }

  /// Whether the key had the expected value, and now has the new one.
  public boolean swapped() {
    return swapped;
  }

  /// The value before the call; empty if the key did not exist.
  public Optional<byte[]> previous() {
    return Optional.ofNullable(previous).map(ByteString::toByteArray);
  }

  /// The same as text. Throws [IllegalStateException] if it is not UTF-8.
  public Optional<String> previousString() {
    return Optional.ofNullable(previous).map(value -> Bytes.text(value, "value"));
  }

  @Override
  public String toString() {
    return (swapped ? "swapped" : "not swapped")
        + ", previous value: "
        + previous().map(Printable::of).orElse("none");
  }
}
