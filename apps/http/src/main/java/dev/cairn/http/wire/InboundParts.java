package dev.cairn.http.wire;

import dev.cairn.base.env.BriefLock;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Passes what Netty has decoded to the thread of a connection. It stops reading from the socket
/// while that thread is behind.
final class InboundParts extends SimpleChannelInboundHandler<HttpObject> {
  private static final int QUEUED_MAX = 8;

  /// In the order of their arrival.
  sealed interface Part {}

  record Head(HttpRequest request) implements Part {}

  record Content(ByteBuffer bytes, boolean isLast) implements Part {}

  record Malformed(Throwable cause) implements Part {}

  record Closed() implements Part {}

  private final Channel channel;
  private final BriefLock lock = new BriefLock();
  private final BlockingQueue<Part> parts = new LinkedTransferQueue<>();

  InboundParts(Channel channel) {
    this.channel = channel;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (part.decoderResult().isFailure()) {
      parts.add(new Malformed(part.decoderResult().cause()));
    } else if (part instanceof HttpRequest request) {
      parts.add(new Head(request));
    } else if (part instanceof HttpContent content) {
      parts.add(
          new Content(
              ByteBuffer.wrap(ByteBufUtil.getBytes(content.content())),
              part instanceof LastHttpContent));
    }
    lock.run(() -> {
      if (channel.config().isAutoRead() && parts.size() > QUEUED_MAX) {
        channel.config().setAutoRead(false);
      }
    });
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    parts.add(new Closed());
  }

  /// A reset or a failed handshake. Rejected certificates are logged where they are verified.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }

  /// Null after the timeout. Throws if the connection has closed, and [ApiException] if the part is
  /// not HTTP.
  @Nullable Part next(Duration timeout) throws IOException, InterruptedException {
    lock.run(() -> {
      if (parts.isEmpty()) {
        channel.config().setAutoRead(true);
      }
    });
    var part = parts.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (part instanceof Closed) {
      throw new EOFException("the caller has closed the connection");
    }
    if (part instanceof Malformed(var cause)) {
      throw new ApiException(ApiError.BAD_REQUEST, "invalid HTTP: " + cause.getMessage(), cause);
    }
    return part;
  }
}
