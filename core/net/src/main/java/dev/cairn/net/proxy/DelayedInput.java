package dev.cairn.net.proxy;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Yields the bytes of a socket a fixed time after they have arrived. For one reading thread.
final class DelayedInput extends InputStream {
  private static final int CHUNK_BYTES = 256 << 10;

  /// An empty one ends the stream.
  private record Chunk(ByteBuffer bytes, long dueNanos) {}

  /// Only the flow control of the protocol bounds it, like the data on a long link.
  private final BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();

  private final Clock clock = SystemEnv.create().clock();
  private ByteBuffer current = ByteBuffer.allocate(0);

  private DelayedInput() {}

  /// Reads `source` until it ends or is closed.
  static InputStream start(InputStream source, Duration delay) {
    var input = new DelayedInput();
    Thread.ofPlatform().daemon().start(() -> input.receive(source, delay.toNanos()));
    return input;
  }

  private void receive(InputStream source, long delayNanos) {
    var buffer = new byte[CHUNK_BYTES];
    try {
      for (int length = source.read(buffer); length > 0; length = source.read(buffer)) {
        chunks.add(
            new Chunk(
                ByteBuffer.wrap(Arrays.copyOf(buffer, length)),
                clock.monotonicNanos() + delayNanos));
      }
    } catch (IOException _) {
      // The reader sees the end of the stream.
    }
    chunks.add(new Chunk(ByteBuffer.allocate(0), clock.monotonicNanos()));
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (!current.hasRemaining()) {
      try {
        var next = chunks.take();
        TimeUnit.NANOSECONDS.sleep(next.dueNanos - clock.monotonicNanos());
        current = next.bytes;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
    int count = Math.min(length, current.remaining());
    current.get(into, offset, count);
    return current.capacity() == 0 ? -1 : count;
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }
}
