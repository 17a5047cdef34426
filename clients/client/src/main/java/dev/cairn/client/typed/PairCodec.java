package dev.cairn.client.typed;

/// An ordered tuple of two elements. [Codecs] creates it.
public final class PairCodec<A, B> implements Codec<Pair<A, B>> {
  private final Codec<A> first;
  private final Codec<B> second;

  PairCodec(Codec<A> first, Codec<B> second) {
    this.first = first;
    this.second = second;
  }

  @Override
  public byte[] encode(Pair<A, B> tuple) {
    return Tuples.join(first.encode(tuple.first()), second.encode(tuple.second()));
  }

  @Override
  public Pair<A, B> decode(byte[] bytes) {
    var elements = Tuples.split(bytes, 2);
    return new Pair<>(first.decode(elements[0]), second.decode(elements[1]));
  }

  /// The tuples with this first element.
  public KeyPrefix<Pair<A, B>> startingWith(A a) {
    return new KeyPrefix<>(first.encode(a));
  }
}
