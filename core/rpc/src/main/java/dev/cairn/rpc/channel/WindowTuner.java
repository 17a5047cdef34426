package dev.cairn.rpc.channel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Sizes the receive window of one HTTP/2 connection and its streams by the bytes that arrive
/// during a ping. Each ping follows new data, so the peer does not count it against its keepalive
/// policy. Confined to the connection's event loop.
///
/// gRPC renews the connection's window even for data that is not read, so each stream could hold a
/// whole window. While they hold more than one together, streams get only the initial size.
final class WindowTuner extends Http2FrameListenerDecorator {
  static final int WINDOW_BYTES_MAX = 16 << 20;
  static final int REVIEW_SECONDS = 5;

  /// Netty renews a window when half of it is used, and the rate must have room to double.
  private static final int ROUND_TRIPS_PER_WINDOW = 4;

  private static final int PINGS_PER_WINDOW = 8;
  private static final long PING_PAYLOAD = 0x77696e646f77L;

  private final FlowWindows budget;
  private final ChannelHandlerContext context;
  private final Http2ConnectionHandler codec;
  private int window = FlowWindows.INITIAL_BYTES;
  private int streamWindow = FlowWindows.INITIAL_BYTES;
  private boolean isPinging;
  private boolean isReviewScheduled;

  /// Since the latest ping or its acknowledgement.
  private long receivedBytes;

  /// The largest window that was needed since the latest review.
  private int needed;

  WindowTuner(FlowWindows budget, ChannelHandlerContext context, Http2ConnectionHandler codec) {
    super(codec.decoder().frameListener());
    this.budget = budget;
    this.context = context;
    this.codec = codec;
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext source, int stream, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    receivedBytes += data.readableBytes();
    if (!isPinging && receivedBytes >= streamWindow / PINGS_PER_WINDOW) {
      isPinging = true;
      receivedBytes = 0;
      var unused = codec.encoder().writePing(context, false, PING_PAYLOAD, context.newPromise());
    }
    return super.onDataRead(source, stream, data, padding, isLast);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext source, long payload) throws Http2Exception {
    if (payload != PING_PAYLOAD) {
      super.onPingAckRead(source, payload);
      return;
    }
    needed =
        (int) Math.max(needed, Math.min(WINDOW_BYTES_MAX, ROUND_TRIPS_PER_WINDOW * receivedBytes));
    isPinging = false;
    receivedBytes = 0;
    if (needed > window) {
      resize(needed);
    } else {
      resizeStreams();
    }
  }

  /// Netty renews a stream's window only when data is consumed, and none can arrive if a smaller
  /// setting has used up the window.
  @Override
  public void onSettingsAckRead(ChannelHandlerContext source) throws Http2Exception {
    super.onSettingsAckRead(source);
    codec
        .connection()
        .forEachActiveStream(stream -> {
          codec.decoder().flowController().incrementWindowSize(stream, 0);
          return true;
        });
  }

  private void resize(int wanted) throws Http2Exception {
    int granted = budget.resize(context.channel(), wanted);
    if (granted != window) {
      codec
          .decoder()
          .flowController()
          .incrementWindowSize(codec.connection().connectionStream(), granted - window);
      window = granted;
    }
    resizeStreams();
    if (wanted > FlowWindows.INITIAL_BYTES && !isReviewScheduled) {
      isReviewScheduled = true;
      var unused = context.executor().schedule(this::review, REVIEW_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void resizeStreams() throws Http2Exception {
    int size =
        window > FlowWindows.INITIAL_BYTES && unreadBytes() <= window
            ? window
            : FlowWindows.INITIAL_BYTES;
    if (size != streamWindow) {
      var settings = new Http2Settings().initialWindowSize(size);
      var unused = codec.encoder().writeSettings(context, settings, context.newPromise());
      streamWindow = size;
    }
  }

  private long unreadBytes() throws Http2Exception {
    var bytes = new AtomicLong();
    codec
        .connection()
        .forEachActiveStream(stream -> {
          bytes.addAndGet(codec.decoder().flowController().unconsumedBytes(stream));
          return true;
        });
    return bytes.get();
  }

  private void review() {
    isReviewScheduled = false;
    if (!context.channel().isActive()) {
      return;
    }
    try {
      resize(budget.isScarce() ? needed : window);
      needed = 0;
      codec.flush(context);
    } catch (Http2Exception e) {
      codec.onError(context, true, e);
    }
  }
}
