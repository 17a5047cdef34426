package dev.cairn.engine.raftlog.segment;

import dev.cairn.engine.cipher.FileCipher;
import dev.cairn.engine.cipher.RotatingKeys;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The same crashes on an encrypted log whose key rotates. Every write to the disk is also compared
/// with all earlier ones, including those that a crash or a truncation has removed.
@Tag("full")
final class EncryptedCrashTest extends CrashTest {
  private static final int WRITES_PER_KEY = 23;

  private final RotatingKeys keys = new RotatingKeys();
  private final Map<String, Map<Long, Byte>> ciphertextByHeader = new HashMap<>();
  private int writes;

  @Override
  SegmentRaftLog open(CrashingDisk disk, SegmentRaftLogConfig config) {
    disk.observeWrites(this::checkKeyStreamIsUsedOnce);
    return SegmentRaftLog.open(keys.encrypt(disk), DIRECTORY, config);
  }

  @Override
  long fullDiskBytes() {
    return super.fullDiskBytes() + 10 * FileCipher.HEADER_BYTES;
  }

  private void checkKeyStreamIsUsedOnce(byte[] file, long position, ByteBuffer written) {
    if (++writes % WRITES_PER_KEY == 0) {
      keys.rotate();
    }
    boolean isPreallocation = written.equals(ByteBuffer.allocate(written.remaining()));
    if (position == 0 || isPreallocation) {
      return;
    }
    var used =
        ciphertextByHeader.computeIfAbsent(
            HexFormat.of().formatHex(file, 0, 32), _ -> new HashMap<>());
    for (long at = position; written.hasRemaining(); at++) {
      byte now = written.get();
      var before = used.put(at, now);
      if (before != null && before != now) {
        throw new AssertionError("the key stream was used twice at offset " + at);
      }
    }
  }
}
