package dev.cairn.client.typed;

/// An ordered tuple of three elements. [Codecs] creates it.
public final class TripleCodec<A, B, C> implements Codec<Triple<A, B, C>> {
  private final Codec<A> first;
  private final Codec<B> second;
  private final Codec<C> third;

  TripleCodec(Codec<A> first, Codec<B> second, Codec<C> third) {
    this.first = first;
    this.second = second;
    this.third = third;
  }

  @Override
  public byte[] encode(Triple<A, B, C> tuple) {
    return Tuples.join(
        first.encode(tuple.first()), second.encode(tuple.second()), third.encode(tuple.third()));
  }

  @Override
  public Triple<A, B, C> decode(byte[] bytes) {
    var elements = Tuples.split(bytes, 3);
    return new Triple<>(
        first.decode(elements[0]), second.decode(elements[1]), third.decode(elements[2]));
  }

  /// The tuples with this first element.
  public KeyPrefix<Triple<A, B, C>> startingWith(A a) {
    return new KeyPrefix<>(first.encode(a));
  }

  /// The tuples with these first two elements.
  public KeyPrefix<Triple<A, B, C>> startingWith(A a, B b) {
    return new KeyPrefix<>(first.encode(a), second.encode(b));
  }
}
