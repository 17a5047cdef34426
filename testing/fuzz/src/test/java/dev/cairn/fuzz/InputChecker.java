package dev.cairn.fuzz;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Passes the fuzzer's inputs to the decoders of a target.
public final class InputChecker implements Consumer<byte[]> {
  private final List<Decoder> decoders;

  /// `target` is the name of a [FuzzTarget].
  public InputChecker(String target) {
    this.decoders = FuzzTarget.valueOf(target).decoders();
  }

  @Override
  public void accept(byte[] input) {
    if (input.length > 0) {
      decoderOf(decoders, input).check(payloadOf(input));
    }
  }

  static Decoder decoderOf(List<Decoder> decoders, byte[] input) {
    return decoders.get(Byte.toUnsignedInt(input[0]) % decoders.size());
  }

  static byte[] payloadOf(byte[] input) {
    return Arrays.copyOfRange(input, 1, input.length);
  }
}
