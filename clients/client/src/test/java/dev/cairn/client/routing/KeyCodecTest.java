package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeyCodecTest {
  private static final int BYTES_MAX = 20;

  /// Uses few distinct bytes, so that keys and bounds often collide.
  private static final byte[] BYTES = {0, 1, 'a', (byte) 0xF7, (byte) 0xF9, (byte) 0xFE, -1};

  private final Random random = new Random(7);

  private byte[] randomBytes(int maxLength) {
    var bytes = new byte[random.nextInt(maxLength + 1)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return bytes;
  }

  @Test
  void firstKeyFromAStoredKeyIsThatKey() {
    for (int i = 0; i < 10_000; i++) {
      var key = ByteString.copyFrom(randomBytes(BYTES_MAX));
      assertThat(KeyCodec.TXN.firstFrom(KeyCodec.TXN.toStored(key))).isEqualTo(key);
    }
  }

  @Test
  void noKeyIsSkippedAtAnUnencodedBound() {
    for (int i = 0; i < 50_000; i++) {
      var bound = Key.of(randomBytes(BYTES_MAX));
      var first = KeyCodec.TXN.firstFrom(bound);
      assertThat(KeyCodec.TXN.toStored(first))
          .as("first key from %s", bound)
          .isGreaterThanOrEqualTo(bound);
      var other = ByteString.copyFrom(near(first));
      if (KeyCodec.TXN.toStored(other).compareTo(bound) >= 0) {
        assertThat(Key.of(other.toByteArray()))
            .as("a key from %s", bound)
            .isGreaterThanOrEqualTo(Key.of(first.toByteArray()));
      }
    }
  }

  /// A key with a common prefix.
  private byte[] near(ByteString key) {
    byte[] head = Arrays.copyOf(key.toByteArray(), random.nextInt(key.size() + 1));
    byte[] tail = randomBytes(3);
    byte[] whole = Arrays.copyOf(head, head.length + tail.length);
    System.arraycopy(tail, 0, whole, head.length, tail.length);
    return whole;
  }
}
