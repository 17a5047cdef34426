package dev.cairn.it.combined;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/// Unique values of all sizes. A history holds only a value's name, such as `17*300`, from which
/// its content follows: the name, a bar, and that many letters.
final class Values {
  /// Too long to be stored in a write record.
  private static final int MEDIUM_BYTES = 300;

  private static final int LARGE_BYTES_MIN = 4 << 10;
  private static final AtomicLong SEQUENCE = new AtomicLong();

  private Values() {}

  /// The name of a new value. One in fifty has 4 to 256 KiB.
  static String next(SplittableRandom random) {
    int roll = random.nextInt(50);
    int letters = roll == 0 ? LARGE_BYTES_MIN << random.nextInt(7) : roll < 10 ? MEDIUM_BYTES : 0;
    return SEQUENCE.incrementAndGet() + "*" + letters;
  }

  static String content(String name) {
    int letters = Integer.parseInt(name.substring(name.indexOf('*') + 1));
    var random = new SplittableRandom(name.hashCode());
    var content = new StringBuilder(name).append('|');
    for (int i = 0; i < letters; i++) {
      content.append((char) ('a' + random.nextInt(26)));
    }
    return content.toString();
  }

  /// The name of a value that was read. Fails if the content is damaged.
  static String name(String content) {
    int bar = content.indexOf('|');
    if (bar < 0 || !content(content.substring(0, bar)).equals(content)) {
      throw new AssertionError(
          "a damaged value of %d bytes was read: %.80s".formatted(content.length(), content));
    }
    return content.substring(0, bar);
  }
}
