package dev.cairn.it.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Test data sets, as maps sorted by unsigned key bytes.
public final class Corpus {
  private static final int KEY_BYTES_MAX = 40;
  private static final int VALUE_BYTES_MAX = 256;

  private Corpus() {}

  /// The words of an American English dictionary; each value is the reversed word.
  public static NavigableMap<ByteString, ByteString> words(String prefix) {
    var resource =
        Objects.requireNonNull(Corpus.class.getResourceAsStream("/words/american-english.gz"));
    var pairs = empty();
    try (var lines =
        new BufferedReader(new InputStreamReader(new GZIPInputStream(resource), UTF_8))) {
      for (var word = lines.readLine(); word != null; word = lines.readLine()) {
        var reversed = new StringBuilder(word).reverse().toString();
        pairs.put(ByteString.copyFromUtf8(prefix + word), ByteString.copyFromUtf8(reversed));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return pairs;
  }

  /// Random pairs: keys of 1 to 40 bytes after the prefix, values of 0 to 256 bytes.
  public static NavigableMap<ByteString, ByteString> random(String prefix, long seed, int count) {
    var random = new SplittableRandom(seed);
    var before = ByteString.copyFromUtf8(prefix);
    var pairs = empty();
    while (pairs.size() < count) {
      pairs.put(
          before.concat(bytes(random, 1 + random.nextInt(KEY_BYTES_MAX))),
          bytes(random, random.nextInt(VALUE_BYTES_MAX + 1)));
    }
    return pairs;
  }

  /// An empty map sorted by unsigned key bytes.
  public static NavigableMap<ByteString, ByteString> empty() {
    return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  }

  private static ByteString bytes(SplittableRandom random, int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
