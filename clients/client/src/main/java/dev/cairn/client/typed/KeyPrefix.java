package dev.cairn.client.typed;

/// The leading elements of tuples, which select keys of a [TypedMap].
///
/// @param <K> the type of the whole tuples
@SuppressWarnings("UnusedTypeParameter") // ties a prefix to the maps that it fits
public final class KeyPrefix<K> {
  final byte[] bytes;

  KeyPrefix(byte[]... elements) {
    this.bytes = Tuples.join(elements);
  }
}
